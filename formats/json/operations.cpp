#include "formats/json/operations.hpp"

#include "base/ascii.hpp"
#include "command/json_patch_steps.hpp"
#include "command/limits.hpp"
#include "command/mistaken_patch.hpp"
#include "formats/json/documents.hpp"
#include "formats/json/ends.hpp"
#include "formats/json/media_types.hpp"
#include "formats/json/members.hpp"
#include "formats/json/text.hpp"
#include "formats/json/transaction.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace troupe::net {

namespace {

using kind = json_node::kind;

/// The vectors that a client sends with a value become an embedding that the same transaction stores.
result<put_embedding_operation> read_embedding(const json_node* vector, const json_node* further,
                                               std::string key, const std::string& where) {
  auto all = read_vectors(vector, further);
  if (!all) return wrong(where, all.error().detail);
  return put_embedding_operation{std::move(key), {}, {}, embedding_outcome::embedded, *std::move(all)};
}

bool is_word(const json_node* node, std::string_view word) {
  return node && node->tag == kind::string && node->text == word;
}

/// Appends an operation that was read, or returns why it could not be.
template <class Operation>
result<void> append(result<Operation>&& read, std::vector<operation>& into) {
  if (!read) return read.error();
  into.emplace_back(*std::move(read));
  return {};
}

/// A member that is true or false; false if it is missing.
result<bool> flag_in(const json_node* node, std::string_view name, const std::string& where) {
  if (node && node->tag != kind::boolean)
    return wrong(where, "\"" + std::string{name} + "\" must be true or false");
  return node && node->truth;
}

/// The members "prefix", "start" and "end", which come first in `found`.
template <std::size_t N>
result<range_to_delete> bounds_in(const std::array<json_node*, N>& found, const std::string& where) {
  range_to_delete range;
  const std::pair<json_node*, std::optional<std::string>*> bounds[]{
      {found[0], &range.prefix}, {found[1], &range.start}, {found[2], &range.end}};
  for (auto& [given, bound] : bounds) {
    if (!given) continue;
    *bound = read_json_bytes(*given);
    if (!*bound)
      return wrong(where,
                   "\"prefix\", \"start\" and \"end\" must be strings, or objects with only \"base64\"");
  }
  return range;
}

result<delete_range_operation> read_range_deletion(json_node& node, const std::string& where) {
  auto found =
      members(node, std::array<std::string_view, 5>{"prefix", "start", "end", "all", "previous"}, where);
  if (!found) return found.error();
  auto range = bounds_in(*found, where);
  if (!range) return range.error();
  const auto all = flag_in((*found)[3], "all", where);
  if (!all) return all.error();
  range->all = *all;
  const auto previous = flag_in((*found)[4], "previous", where);
  if (!previous) return previous.error();
  auto deletion = deletion_of(*std::move(range));
  if (!deletion) return wrong(where, deletion.error().detail);
  deletion->previous = *previous;
  return deletion;
}

result<range_operation> read_range_read(json_node& node, const std::string& where) {
  constexpr std::array<std::string_view, 7> names{"prefix",    "start",   "end",  "limit",
                                                  "keys_only", "reverse", "count"};
  auto found = members(node, names, where);
  if (!found) return found.error();
  const auto bounds = bounds_in(*found, where);
  if (!bounds) return bounds.error();
  range_operation range{bounds->start.value_or(""), bounds->end.value_or("")};
  if (!range.end.empty() && range.start > range.end) return wrong(where, "start comes after end");
  if (bounds->prefix) narrow_to_prefix(range.start, range.end, *bounds->prefix);
  if (const auto* limit = (*found)[3]) {
    const auto number =
        limit->tag == kind::number ? parse_u64(without_zero_fraction(limit->text)) : std::nullopt;
    if (!number) return wrong(where, "\"limit\" must be a whole number that is not negative");
    range.limit = static_cast<std::uint32_t>(std::min<std::uint64_t>(*number, UINT32_MAX));
  }
  std::size_t place = 4;
  for (bool* flag : {&range.keys_only, &range.reverse, &range.count}) {
    const auto given = flag_in((*found)[place], names[place], where);
    if (!given) return given.error();
    *flag = *given;
    ++place;
  }
  return range;
}

result<delete_operation> read_deletion(json_node& node, const std::string& where) {
  auto found = members(node, std::array<std::string_view, 2>{"key", "previous"}, where);
  if (!found) return found.error();
  auto key = read_key((*found)[0], where);
  if (!key) return key.error();
  const auto previous = flag_in((*found)[1], "previous", where);
  if (!previous) return previous.error();
  return delete_operation{*std::move(key), *previous};
}

/// An item of a bulk has no result, so read_put() does not know "previous".
result<void> read_put_in_txn(json_node& node, const std::string& where, const json_options& options,
                             std::vector<operation>& into) {
  result<bool> previous = false;
  if (const auto named = std::ranges::find(node.names, "previous"); named != node.names.end()) {
    const auto member = node.children.begin() + (named - node.names.begin());
    previous = flag_in(&*member, "previous", where);
    node.children.erase(member);
    node.names.erase(named);
  }
  if (!previous) return previous.error();
  const auto place = into.size();
  if (auto read = read_put(node, where, options, into); !read) return read;
  std::get<put_operation>(into[place]).previous = *previous;
  return {};
}

/// Appends a patch, and the new vectors that may come with it.
template <class Patch>
result<void> append_patch(std::string key, std::string_view patch, const json_node* vector,
                          const json_node* further, const std::string& where, std::vector<operation>& into) {
  // The node that is asked lowers the limit to its own.
  into.emplace_back(Patch{key, blob{patch}, limits::command_bytes_max});
  if (!vector && !further) return {};
  if (vector && vector->tag != kind::vector)
    return wrong(where,
                 "a patch keeps the vector by itself: leave \"vector\" out, or give an array of numbers");
  return append(read_embedding(vector, further, std::move(key), where), into);
}

constexpr std::array<std::string_view, 4> patch_members{"key", "value", "vector", "further_vectors"};

result<void> read_merge_patch(json_node& node, const std::string& where, const json_options& options,
                              std::vector<operation>& into) {
  auto found = members(node, patch_members, where);
  if (!found) return found.error();
  auto key = read_key((*found)[0], where);
  if (!key) return key.error();
  const auto* value = (*found)[1];
  if (!value) return wrong(where, "\"value\", the patch, is missing");
  std::string patch;
  if (value->type == media_type::text)
    append_json_string(patch, value->text);
  else
    patch = value->text;
  // Anything but an object would replace the whole value, where the caller may have meant a member "base64".
  if (value->type == media_type::bytes) {
    const auto valid = check_json(patch, options.json_depth_max);
    if (!valid && valid.error().code == errc::too_large)
      return wrong(where, "in \"base64\" " + valid.error().detail);
    if (!valid || !ascii::trimmed(patch).starts_with('{'))
      return wrong(where, "the bytes in \"base64\" are not a JSON object. To change only a member of that "
                          "name, send the whole patch as base64");
  }
  if (const auto mistake = problem_of_merge_patch(patch); !mistake.empty()) return wrong(where, mistake);
  return append_patch<merge_patch_operation>(*std::move(key), patch, (*found)[2], (*found)[3], where, into);
}

result<void> read_json_patch_in_txn(json_node& node, const std::string& where, const json_options& options,
                                    std::vector<operation>& into) {
  auto found = members(node, patch_members, where);
  if (!found) return found.error();
  auto key = read_key((*found)[0], where);
  if (!key) return key.error();
  const auto* value = (*found)[1];
  if (!value || value->type == media_type::text)
    return wrong(where, "\"value\" must be the patch, an array of operations");
  if (value->type == media_type::bytes)
    if (const auto valid = check_json(value->text, options.json_depth_max); !valid)
      return wrong(where, "in \"base64\" " + valid.error().detail);
  if (const auto steps = read_json_patch(value->text); !steps) return wrong(where, steps.error().detail);
  return append_patch<json_patch_operation>(*std::move(key), value->text, (*found)[2], (*found)[3], where,
                                            into);
}

result<void> read_nested(json_node& node, const std::string& where, const json_options& options,
                         std::vector<operation>& into) {
  return append(read_txn_at(node, where, options), into);
}

result<get_operation> read_get(json_node& node, const std::string& where) {
  auto named = members(node, std::array<std::string_view, 1>{"key"}, where);
  if (!named) return named.error();
  auto key = read_key((*named)[0], where);
  if (!key) return key.error();
  return get_operation{*std::move(key)};
}

/// Makes an operation_form::read of a function that returns one operation.
template <auto Read>
result<void> read_one(json_node& node, const std::string& where, const json_options&,
                      std::vector<operation>& into) {
  return append(Read(node, where), into);
}

/// {"NAME": ...} in a branch of a transaction.
struct operation_form {
  std::string_view name;
  result<void> (*read)(json_node&, const std::string& where, const json_options&,
                       std::vector<operation>& into);
};

constexpr std::array operation_forms{
    operation_form{"put", read_put_in_txn},
    operation_form{"delete", read_one<read_deletion>},
    operation_form{"get", read_one<read_get>},
    operation_form{"incr", read_one<read_increment>},
    operation_form{"delete_range", read_one<read_range_deletion>},
    operation_form{"touch", read_one<read_touch>},
    operation_form{"range", read_one<read_range_read>},
    operation_form{"patch", read_merge_patch},
    operation_form{"json_patch", read_json_patch_in_txn},
    operation_form{"txn", read_nested},
};

constexpr auto operation_names = [] {
  std::array<std::string_view, operation_forms.size()> names;
  std::ranges::transform(operation_forms, names.begin(), &operation_form::name);
  return names;
}();

/// "put", "delete", ... and "txn"
std::string operation_names_text() {
  std::string text;
  for (const auto& name : operation_names) {
    if (!text.empty()) text += &name == &operation_names.back() ? " and " : ", ";
    append_json_string(text, name);
  }
  return text;
}

/// An element of "results": {"NAME":{...}}, where fill() adds the inner members.
template <class Fill>
void add_named_result(json_writer& out, json_name name, Fill fill) {
  out.object([&] { out.member(name).object(fill); });
}

void add_result_of(json_writer& out, const put_result& put) {
  add_named_result(out, "put", [&] { add_previous(out.add("created", put.created), put.previous); });
}

/// Of a put: that of a stored embedding has written nothing.
void add_result_of(json_writer& out, const hidden_result& hidden) {
  if (hidden.written) add_named_result(out, "put", [] {});
}

void add_result_of(json_writer& out, const delete_result& gone) {
  add_named_result(out, "delete", [&] { add_previous(out.add("deleted", gone.deleted), gone.previous); });
}

void add_result_of(json_writer& out, const get_result& got) {
  if (!got.found) return out.object([&] { out.add("get", nullptr); });
  add_named_result(out, "get", [&] { add_item(out, *got.found, false); });
}

void add_result_of(json_writer& out, const increment_result& counted) {
  add_named_result(out, "incr", [&] { out.add("value", counted.value); });
}

void add_result_of(json_writer& out, const delete_range_result& range) {
  add_named_result(out, "delete_range",
                   [&] { add_previous(out.add("deleted", range.deleted), range.previous); });
}

void add_result_of(json_writer& out, const touch_result& touched) {
  add_named_result(out, "touch", [&] { out.add("found", touched.found); });
}

void add_result_of(json_writer& out, const merge_patch_result& patched) {
  add_named_result(out, "patch", [&] { out.add("created", patched.created); });
}

void add_result_of(json_writer& out, const json_patch_result&) {
  add_named_result(out, "json_patch", [] {});
}

// These match no operation that JSON can name.
void add_result_of(json_writer&, const put_embedding_result&) {}
void add_result_of(json_writer&, const lease_result&) {}

void add_range_result(json_writer& out, const range_result& range, const range_operation* asked) {
  add_named_result(out, "range", [&] {
    out.objects("items", range.items, [&](auto& item) { add_item(out, item, asked && asked->keys_only); });
    out.add("more", range.more);
    if (range.count) out.add("count", *range.count);
  });
}

void add_nested_result(json_writer& out, const transaction_result& nested, const transaction* asked) {
  add_named_result(out, "txn", [&] {
    add_results(out.add("succeeded", nested.succeeded), nested.succeeded, nested.results, asked);
  });
}

} // namespace

result<std::string> read_key(json_node* node, const std::string& where) {
  if (!node) return wrong(where, "\"key\" is missing");
  auto key = read_json_bytes(*node);
  if (!key) return wrong(where, "\"key\" must be a string, or an object with only \"base64\"");
  if (key->empty()) return wrong(where, "\"key\" is empty");
  return *std::move(key);
}

result<void> read_put(json_node& node, const std::string& where, const json_options& options,
                      std::vector<operation>& into) {
  auto found = members(node,
                       std::array<std::string_view, 7>{"key", "value", "media_type", "vector",
                                                       "further_vectors", "ttl", "lease"},
                       where);
  if (!found) return found.error();
  auto [key_node, value, media, vector, further, ttl, lease] = *found;
  auto key = read_key(key_node, where);
  if (!key) return key.error();
  if (!value) return wrong(where, "\"value\" is missing");
  auto type = value->type;
  if (media) {
    if (media->tag != kind::string) return wrong(where, "\"media_type\" must be a string");
    const auto name = essence(media->text);
    const auto named = name == "application/json" ? media_type::json
                       : name == "text/plain"     ? media_type::text
                                                  : media_type::bytes;
    if (named == media_type::bytes && name != "application/octet-stream")
      return wrong(where, "\"media_type\" must be text/plain, application/json or application/octet-stream");
    if (type != media_type::bytes && type != named)
      return wrong(where, "\"media_type\" does not match the value; give other bytes as {\"base64\":...}");
    if (const auto valid = validate_value(named, value->text, options.json_depth_max); !valid)
      return wrong(where, valid.error().code == errc::too_large
                              ? "in \"base64\" " + valid.error().detail
                              : "the bytes in \"base64\" are not valid " + name);
    type = named;
  }
  auto end = end_in_body(ttl, lease, where);
  if (!end) return end.error();
  into.emplace_back(put_operation{.key = *key,
                                  .value = blob{value->text},
                                  .type = type,
                                  .end = *end,
                                  .keep_vector = is_word(vector, "keep"),
                                  .drop_vector = is_word(vector, "drop")});
  const bool is_new = vector && !is_word(vector, "keep") && !is_word(vector, "drop");
  if (!is_new && !further) return {};
  if (is_new && vector->tag != kind::vector)
    return wrong(where, "\"vector\" must be an array of numbers, {\"base64\": ...}, \"keep\" or \"drop\"");
  return append(read_embedding(vector, further, std::move(*key), where), into);
}

result<increment_operation> read_increment(json_node& node, const std::string& where) {
  auto found = members(node, std::array<std::string_view, 4>{"key", "by", "ttl", "lease"}, where);
  if (!found) return found.error();
  auto [key_node, by, ttl, lease] = *found;
  auto key = read_key(key_node, where);
  if (!key) return key.error();
  auto end = end_in_body(ttl, lease, where, key_end::kept());
  if (!end) return end.error();
  increment_operation add{std::move(*key), 1, *end};
  if (!by) return add;
  const auto number =
      by->tag == kind::number ? counter_number(without_zero_fraction(by->text)) : std::nullopt;
  if (!number) return wrong(where, "\"by\" must be a whole number of 64 bits");
  add.by = *number;
  return add;
}

result<touch_operation> read_touch(json_node& node, const std::string& where) {
  auto found = members(node, std::array<std::string_view, 3>{"key", "ttl", "lease"}, where);
  if (!found) return found.error();
  auto [key_node, ttl, lease] = *found;
  auto key = read_key(key_node, where);
  if (!key) return key.error();
  if (!ttl && !lease)
    return wrong(where, R"(a touch needs "ttl" or "lease"; to remove the expiry, give "ttl": "never")");
  auto end = !lease && is_word(ttl, "never") ? key_end{} : end_in_body(ttl, lease, where);
  if (!end) return end.error();
  return touch_operation{std::move(*key), *end};
}

result<void> read_operation(json_node& node, const std::string& where, const json_options& options,
                            std::vector<operation>& into) {
  if (auto found = members(node, operation_names, where); !found) return found.error();
  if (node.children.size() != 1) return wrong(where, "must have exactly one of " + operation_names_text());
  const auto& name = node.names.front();
  const auto& form = *std::ranges::find(operation_forms, std::string_view{name}, &operation_form::name);
  return form.read(node.children.front(), where + "." + name, options, into);
}

void add_results(json_writer& out, bool succeeded, const std::vector<operation_result>& results,
                 const transaction* asked) {
  const auto* branch = !asked ? nullptr : succeeded ? &asked->success : &asked->failure;
  out.member("results").array([&] {
    for (std::size_t i = 0; i < results.size(); ++i) {
      const operation* op = branch && i < branch->size() ? &(*branch)[i] : nullptr;
      const auto add_one = [&]<class Result>(const Result& what) {
        if constexpr (std::same_as<Result, range_result>)
          add_range_result(out, what, std::get_if<range_operation>(op));
        else if constexpr (std::same_as<Result, transaction_result>)
          add_nested_result(out, what, std::get_if<transaction>(op));
        else
          add_result_of(out, what);
      };
      std::visit(add_one, results[i]);
    }
  });
}

} // namespace troupe::net
