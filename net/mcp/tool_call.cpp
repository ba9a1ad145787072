#include "net/mcp/tool_call.hpp"

#include "formats/json/json.hpp"
#include "formats/json/parts.hpp"
#include "formats/json/writer.hpp"
#include "net/http/target.hpp"
#include "net/mcp/tool_page.hpp"

namespace troupe::net {

namespace {

/// `caller`: the answer of /v1/whoami.
std::string permissions_text(std::string_view caller) {
  std::string text;
  each_json_part(json_member(caller, "roles"), [&](auto&, std::string_view role) {
    text += "\nThe token may use these prefixes: " + json_object([&](json_writer& out) {
              copy_members(out, role, {"read", "write", "read_ranges", "write_ranges"});
            });
  });
  return std::string{cut_utf8(text, 4 * tool_page::row_value_bytes_max)};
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
  if (name_ == "search") search_.emplace(arguments_);
}

result<http_request> tool_call::request() const {
  if (!denial_.empty()) return request_to(http_method::get, {{"v1", "whoami"}, {}});
  if (search_)
    return request_to(http_method::post, {{"v1", "search"}, {}}, "application/json", search_->body());
  if (name_ == "collections")
    return request_to(http_method::get, {{"v1", "collections"}, {{"filter_fields", "true"}}});
  if (name_ != "list") return key_request();
  http_target target{{"v1", "kv"}, {{"limit", std::to_string(limit_)}}};
  for (const auto* name : {"prefix", "delimiter", "keys_only", "cursor"})
    if (const auto text = arguments_.text(name)) target.parameters.emplace_back(name, *text);
  return request_to(http_method::get, target);
}

result<http_request> tool_call::key_request() const {
  http_target target{{"v1", "kv"}, {{"key", arguments_.text("key").value_or("")}}};
  if (const auto ttl = arguments_.text("ttl")) target.parameters.emplace_back("ttl", *ttl);
  auto out = request_to(name_ == "get" ? http_method::get : http_method::del, target);
  if (name_ == "patch") {
    const auto patch = arguments_.json("patch");
    const auto* type = patch.starts_with('[') ? "application/json-patch+json" : "application/json";
    out = request_to(http_method::patch, target, type, std::string{patch});
  }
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
  if (search_) return answer.status >= 300 ? search_->take_problem(answer.status, body) : search_->take(body);
  if (answer.status >= 300) return failure_of(answer);
  if (name_ == "get") return get_output(body);
  if (name_ == "list") return list_output(body);
  return name_ == "collections" ? collections_output(body) : std::string{body};
}

error tool_call::failure_of(const http_response& answer) const {
  auto text = cause_in(answer.body.view());
  if (answer.status == 410) text = "the cursor is too old; list again without it";
  if (answer.status == 412)
    text = arguments_.number("if_revision") == 0U
               ? "the key exists; nothing was written"
               : "the key no longer has that revision, so nothing was written; get it again";
  return {errc::invalid_argument, text};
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
    add_cursor(out, answer);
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
