#include "net/mcp/tool_call.hpp"

#include "command/check_search.hpp"
#include "command/limits.hpp"
#include "formats/json/json.hpp"
#include "formats/json/parts.hpp"
#include "formats/json/writer.hpp"
#include "net/http/target.hpp"

namespace troupe::net {

namespace {

constexpr std::string_view filter_advice =
    "\n"
    R"(A filter looks like: price<20 brand="Acme Ltd" (size=S OR size=M) -tags=sale. )"
    "The tool collections lists the fields.";

void copy_members(json_writer& out, std::string_view from, std::initializer_list<std::string> names) {
  for (const auto& name : names)
    if (const auto value = json_member(from, name); !value.empty() && value != "null")
      out.add(name, json_raw{value});
}

/// An item or a hit, with at most so many bytes of its value. Returns where the rest of the value begins.
std::optional<std::size_t> add_entry(json_writer& out, std::string_view entry, std::size_t offset,
                                     std::size_t bytes_max) {
  copy_members(out, entry, {"key", "score", "ttl_ms", "lease"});
  out.add("revision", json_raw{json_member(entry, "mod_revision")});
  const auto value = json_member(entry, "value");
  if (value.empty()) return std::nullopt;
  const auto text = json_as_text(value);
  if (offset == 0 && text.size() <= bytes_max) return out.add("value", json_raw{value}), std::nullopt;
  const auto begin = cut_utf8(text, offset).size();
  const auto part = cut_utf8(std::string_view{text}.substr(begin), bytes_max);
  out.add("value_part", part).add("value_bytes", text.size());
  return begin + part.size() < text.size() ? std::optional{begin + part.size()} : std::nullopt;
}

/// `is_selection`: the value has only some fields, so its offsets are not those of `get`.
void add_listed_entry(json_writer& out, std::string_view entry, bool is_selection = false) {
  const auto rest = add_entry(out, entry, 0, tool_call::row_value_bytes_max);
  if (!rest) return;
  out.add("next_offset", is_selection ? 0 : *rest);
  const auto highlights = json_member(entry, "highlights");
  if (highlights.size() <= 2) return;
  // The match may lie beyond the part.
  std::size_t count = 0;
  out.member("snippets").array([&] {
    each_json_part(highlights, [&](auto&, std::string_view one) {
      if (count++ < 3) out.add(json_raw{json_member(one, "text")});
    });
  });
}

/// The rows of arrays, for as long as they fit on one page.
class tool_page {
public:
  /// fill(out, row) adds the members of a row.
  template <class Fill>
  void add(json_writer& out, json_name name, std::string_view rows, Fill fill, std::uint64_t skipped = 0) {
    out.member(name).array([&] {
      each_json_part(rows, [&](auto&, std::string_view row) {
        if (skipped > 0) return void(--skipped);
        if (is_cut) return;
        const auto text = json_object([&](json_writer& inner) { fill(inner, row); });
        bytes_ += text.size();
        is_cut = count > 0 && bytes_ > tool_call::page_bytes_max;
        if (!is_cut) out.add(json_raw{text}), ++count;
      });
    });
  }

  std::uint64_t count = 0;
  bool is_cut = false;

private:
  std::size_t bytes_ = 0;
};

void add_next_offset(json_writer& out, std::uint64_t offset) {
  out.add("next_offset", offset).add("more", "call again with offset " + std::to_string(offset));
}

/// `caller`: the answer of /v1/whoami.
std::string permissions_text(std::string_view caller) {
  std::string text;
  each_json_part(json_member(caller, "roles"), [&](auto&, std::string_view role) {
    text += "\nThe token may use these prefixes: " + json_object([&](json_writer& out) {
              copy_members(out, role, {"read", "write", "read_ranges", "write_ranges"});
            });
  });
  return std::string{cut_utf8(text, 4 * tool_call::row_value_bytes_max)};
}

/// The detail of a problem, in the terms of the tools.
std::string cause_in(std::string_view problem) {
  auto text = json_string_member(problem, "detail").value_or("");
  const auto part = json_string_member(problem, "part");
  if (part == "q" && text.starts_with("q:")) text.replace(0, 1, "query");
  // The route's own remedy follows a colon, and a tool cannot pass a vector.
  return part == "vector" ? text.substr(0, text.find(": pass ")) : text;
}

bool is_index_behind(std::string_view problem) {
  return json_string_member(problem, "type") == "urn:troupe:problem:index-behind";
}

http_request request_to(http_method method, const http_target& target, std::string_view type = {},
                        std::string body = {}) {
  http_request out;
  out.method = method;
  out.target = target.canonical();
  out.accept = "application/json";
  out.length_known = !type.empty();
  if (out.length_known) out.content_type = type;
  out.body = std::move(body);
  return out;
}

} // namespace

tool_call::tool_call(std::string name, tool_arguments arguments)
    : name_(std::move(name)), arguments_(std::move(arguments)) {
  // Such a query has no meaning to rank by, so it must not wait for vectors.
  if (is_blank_or_star(arguments_.text("query").value_or(""))) return;
  tries_hybrid_ = !arguments_.text("mode") && !arguments_.text("sort");
  mode_ = arguments_.text("mode").value_or(tries_hybrid_ ? "hybrid" : "text");
}

result<http_request> tool_call::request() const {
  if (!denial_.empty()) return request_to(http_method::get, {{"v1", "whoami"}, {}});
  if (name_ == "search") return search_request();
  if (name_ == "collections")
    return request_to(http_method::get, {{"v1", "collections"}, {{"filter_fields", "true"}}});
  if (name_ != "list") return key_request();
  http_target target{{"v1", "kv"}, {{"limit", std::to_string(limit_)}}};
  for (const auto* name : {"prefix", "delimiter", "keys_only", "cursor"})
    if (const auto text = arguments_.text(name)) target.parameters.emplace_back(name, *text);
  return request_to(http_method::get, target);
}

http_request tool_call::search_request() const {
  auto body = json_object([&](json_writer& out) {
    out.add("q", arguments_.text("query").value_or("")).add("syntax", "plain").add("mode", mode_);
    const std::uint64_t end = limits::search_results_max;
    out.add("limit", offset_ < end ? std::min(limit_, end - offset_) : limit_).add("offset", offset_);
    if (mode_ != "text") out.add("vectors", "wait");
    if (tries_hybrid_) out.add("text_fallback", true);
    for (const std::string name : {"filter", "collection", "prefix", "sort", "select", "facets"})
      if (const auto value = arguments_.json(name); !value.empty()) out.add(name, json_raw{value});
  });
  return request_to(http_method::post, {{"v1", "search"}, {}}, "application/json", std::move(body));
}

result<http_request> tool_call::key_request() const {
  http_target target{{"v1", "kv"}, {{"key", arguments_.text("key").value_or("")}}};
  if (const auto ttl = arguments_.text("ttl")) target.parameters.emplace_back("ttl", *ttl);
  auto out = request_to(name_ == "get" ? http_method::get : http_method::del, target);
  if (name_ == "patch")
    out = request_to(http_method::patch, target, "application/json", std::string{arguments_.json("patch")});
  if (name_ == "put") {
    // Text, JSON or bytes, as in every other body.
    auto read = read_json(std::string{R"({"value":)"}.append(arguments_.json("value")) + '}', json_depth_any);
    if (!read) return read.error();
    auto& value = read->children.front();
    out = request_to(http_method::put, target, content_type_of(value.type), std::move(value.text));
  }
  if (const auto revision = arguments_.number("if_revision"); revision == 0U)
    out.if_none_match = "*";
  else if (revision)
    out.if_match = '"' + std::to_string(*revision) + '"';
  return out;
}

std::optional<result<std::string>> tool_call::take(const http_response& answer) {
  const auto body = answer.body.view();
  if (!denial_.empty()) return error{errc::invalid_argument, denial_ + permissions_text(body)};
  if (answer.status == 403) {
    denial_ = failure_of(answer).detail;
    return std::nullopt;
  }
  if (answer.status >= 300) {
    // Words alone do not help against an outage.
    const bool may_help = answer.status < 500 || is_index_behind(body);
    if (!std::exchange(tries_hybrid_, false) || !may_help) return failure_of(answer);
    mode_ = "text";
    fallback_ = "only words were searched: " + cause_in(body);
    return std::nullopt;
  }
  if (name_ == "search") return search_output(body);
  if (name_ == "get") return get_output(body);
  if (name_ == "list") return list_output(body);
  return name_ == "collections" ? collections_output(body) : std::string{body};
}

error tool_call::failure_of(const http_response& answer) const {
  const auto body = answer.body.view();
  auto text = cause_in(body);
  const auto part = json_string_member(body, "part");
  if (part == "vector") text += "; use the mode text";
  if (mode_ != "text" && is_index_behind(body))
    text += "; the embedding model may be busy or unavailable, so retry later or use the mode text";
  if (part == "filter" && !json_member(body, "position").empty()) text += filter_advice;
  if (answer.status == 410) text = "the cursor is too old; list again without it";
  if (answer.status == 412)
    text = arguments_.number("if_revision") == 0U
               ? "the key exists; nothing was written"
               : "the key no longer has that revision, so nothing was written; get it again";
  return {errc::invalid_argument, text};
}

result<std::string> tool_call::search_output(std::string_view answer) const {
  const auto total = parse_u64(json_member(answer, "total")).value_or(0);
  std::vector<std::string> warnings;
  if (!fallback_.empty()) warnings.push_back(fallback_);
  each_json_part(json_member(answer, "warnings"),
                 [&](auto&, std::string_view warning) { warnings.push_back(unescaped(warning)); });
  const auto is_mistake = [](const std::string& one) {
    return one.starts_with("filter:") && !one.starts_with("filter: " + std::string{unmatched_comparison});
  };
  if (total == 0 && std::ranges::any_of(warnings, is_mistake)) {
    std::string text = "nothing was found";
    for (const auto& one : warnings)
      text += "; " + one;
    return error{errc::invalid_argument, text.append(filter_advice)};
  }
  if (json_member(answer, "facets").size() > page_bytes_max)
    return error{errc::too_large, "the facets are too large; ask for fewer"};
  return json_object([&](json_writer& out) {
    tool_page page;
    page.add(out, "hits", json_member(answer, "hits"), [&](json_writer& row, std::string_view hit) {
      add_listed_entry(row, hit, !arguments_.json("select").empty());
    });
    out.add("total", total).add("mode", json_member(answer, "text_fallback").empty() ? mode_ : "text");
    copy_members(out, answer, {"facets", "facet_stats", "corrections"});
    if (!warnings.empty()) out.add("warnings", warnings);
    const auto next = offset_ + page.count;
    if (page.count == 0 || next >= total) return;
    if (next < limits::search_results_max) return add_next_offset(out, next);
    out.add("more", "a search goes no further; narrow it, or use list");
  });
}

result<std::string> tool_call::get_output(std::string_view answer) const {
  if (offset_ > 0)
    if (const auto size = json_as_text(json_member(answer, "value")).size(); offset_ >= size)
      return error{errc::invalid_argument, "offset is beyond the value's " + std::to_string(size) + " bytes"};
  return json_object([&](json_writer& out) {
    if (const auto rest = add_entry(out, answer, offset_, part_bytes_max)) add_next_offset(out, *rest);
  });
}

std::optional<std::string> tool_call::list_output(std::string_view answer) {
  tool_page page;
  auto text = json_object([&](json_writer& out) {
    page.add(out, "items", json_member(answer, "items"),
             [](json_writer& row, std::string_view item) { add_listed_entry(row, item); });
    if (const auto directories = json_member(answer, "directories"); !directories.empty())
      page.add(out, "directories", directories, [](json_writer& row, std::string_view one) {
        copy_members(row, one, {"prefix", "count"});
      });
    if (const auto cursor = json_string_member(answer, "cursor"))
      out.add("cursor", *cursor).add("more", "call again with this cursor");
  });
  if (!page.is_cut) return text;
  // Only the route can make the cursor of a shorter page.
  limit_ = std::min(page.count, limit_ - 1);
  return std::nullopt;
}

std::string tool_call::collections_output(std::string_view answer) const {
  return json_object([&](json_writer& out) {
    const auto fill = [](json_writer& row, std::string_view one) {
      copy_members(row, one, {"name", "prefix", "index", "documents", "vectors", "filter_fields"});
    };
    tool_page page;
    page.add(out, "collections", json_member(answer, "collections"), fill, offset_);
    if (offset_ == 0) copy_members(out, answer, {"other_keys"});
    if (page.is_cut) add_next_offset(out, offset_ + page.count);
  });
}

} // namespace troupe::net
