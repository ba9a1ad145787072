#include "formats/import/json_records.hpp"

#include "formats/import/json_paths.hpp"

#include <algorithm>
#include <array>

namespace troupe::importer {

namespace {

constexpr std::array<std::string_view, 14> dump_members{
    "key",     "value",           "media_type",    "vector",           "ttl",
    "lease",   "ttl_ms",          "exact",         "mod_revision",     "create_revision",
    "version", "further_vectors", "vector_source", "vector_superseded"};

bool is_foreign(const json_member& member) {
  return std::ranges::find(dump_members, member.name) == dump_members.end();
}

} // namespace

result<char> json_records::peek() {
  if (chunk_.empty()) {
    const auto chunk = from_.next_chunk();
    if (!chunk) return chunk.error();
    chunk_ = *chunk;
  }
  return chunk_.empty() ? '\0' : chunk_.front();
}

result<char> json_records::peek_token() {
  for (;; skip(1))
    if (auto c = peek(); !c || !is_json_space(*c)) return c;
}

void json_records::skip(std::size_t bytes) {
  at_ = net::position_after(chunk_.substr(0, bytes), at_);
  chunk_.remove_prefix(bytes);
}

error json_records::unexpected(char found) const {
  const char* why = "a record has to be an object, such as {\"id\":1}";
  if (found == '\0')
    why = "the file ends before the ] of its array";
  else if (found == '/' || found == '#')
    why = "JSON has no comments; remove it";
  else if (expected_ == expected::comma)
    why = "a comma or ] is missing after the record";
  else if (found == ']' && expected_ == expected::element)
    why = "a trailing comma precedes this ]; remove it";
  else if (found == ',' && expected_ == expected::top_level)
    why = "a comma between records; remove it, or put [ and ] around all records";
  return refusal(net::describe_position("", 0, at_) + ": " + why);
}

result<bool> json_records::find_object() {
  for (;; skip(1)) {
    if (expected_ == expected::top_level && !path_.empty())
      if (auto found = find_array(); !found || !*found) return found;
    const auto c = peek_token();
    if (!c) return c.error();
    const bool top_level = expected_ == expected::top_level;
    if (*c == '{' && expected_ != expected::comma) {
      if (!top_level) expected_ = expected::comma;
      return true;
    }
    if (*c == '\0' && top_level) return false;
    // The pages of an API, saved into one file, are several arrays.
    if (*c == '[' && top_level) {
      had_array_ = true;
      expected_ = expected::first_element;
    } else if (*c == ',' && expected_ == expected::comma) {
      expected_ = expected::element;
    } else if (*c == ']' && !top_level && expected_ != expected::element) {
      expected_ = expected::top_level;
    } else {
      return unexpected(*c);
    }
  }
}

/// Stops early where the object cannot be valid, and leaves it to the parser to say why.
result<void> json_records::copy_object() {
  text_.clear();
  compact_.clear();
  json_nesting nesting;
  for (bool ended = false; !ended;) {
    const auto more = peek();
    if (!more) return more.error();
    if (*more == '\0') break;
    std::size_t used = 0;
    std::size_t after_space = 0;
    while (used < chunk_.size() && !ended) {
      const char c = chunk_[used++];
      if (!nesting.in_string && is_json_space(c)) {
        compact_.append(chunk_.data() + after_space, used - 1 - after_space);
        after_space = used;
      }
      nesting.pass(c);
      ended = nesting.depth == 0 || nesting.depth > depth_max_ + 1 || (nesting.in_string && c == '\n');
    }
    compact_ += chunk_.substr(after_space, used - after_space);
    text_ += chunk_.substr(0, used);
    skip(used);
    if (text_.size() <= bytes_max_) continue;
    const auto inner = count_ == 1 && !had_array_ ? largest_array_in(compact_) : "";
    return refusal(
        to_string(where()) + ": the record has more than " + std::to_string(bytes_max_) +
        " bytes, or lacks its closing }" +
        (inner.empty() ? "" : ". If its array holds the records, add " + flag_with("--records", inner)));
  }
  return {};
}

std::vector<json_member> members_of(std::string_view object, std::vector<json_member> room) {
  room.clear();
  json_cursor in{object};
  in.elements([&] {
    auto name = unescaped(in.name());
    room.push_back({std::move(name), in.value()});
    return true;
  });
  return room;
}

result<bool> json_records::next() {
  if (auto found = find_object(); !found || !*found) return found;
  ++count_;
  start_ = at_;
  if (auto copied = copy_object(); !copied) return copied.error();
  if (auto valid = net::check_json(text_, depth_max_, start_); !valid) {
    if (at_.line == start_.line) return valid.error();
    return refusal("the record of " + to_string(place{start_.line}) + ": " + valid.error().detail);
  }
  members_ = members_of(compact(), std::move(members_));
  return true;
}

line_shape shape_of(const std::vector<json_member>& members) {
  const auto has = [&](std::string_view name) {
    return std::ranges::any_of(members, [name](const json_member& one) { return one.name == name; });
  };
  if (members.size() == 1 && has("delete")) return line_shape::dump;
  if (std::ranges::none_of(members, is_foreign))
    return has("key") || has("value") ? line_shape::dump : line_shape::record;
  const bool has_id =
      std::ranges::any_of(members, [](const json_member& one) { return same_name(one.name, "id"); });
  return has("key") && has("value") && !has_id ? line_shape::ambiguous : line_shape::record;
}

std::string_view foreign_member(const std::vector<json_member>& members) {
  const auto found = std::ranges::find_if(members, is_foreign);
  return found == members.end() ? std::string_view{} : found->name;
}

} // namespace troupe::importer
