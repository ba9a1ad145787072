#include "formats/json/mcp_message.hpp"

#include "base/json_cursor.hpp"
#include "formats/json/json.hpp"
#include "formats/json/parts.hpp"

namespace troupe::net {

namespace {

constexpr std::string_view encoded_header_start = "=?base64?";
constexpr std::string_view encoded_header_end = "?=";
constexpr std::size_t mcp_name_bytes_max = 256; ///< of what answers and headers repeat

bool is_encoded_header(std::string_view value) {
  return value.starts_with(encoded_header_start) &&
         value.substr(encoded_header_start.size()).ends_with(encoded_header_end);
}

/// JavaScript writes half a surrogate pair where it has cut an emoji. The id of such a request can be read,
/// and its client waits for an answer with that id. Empty: there is none.
std::string_view id_of_refused(std::string_view text) {
  json_cursor in{text};
  std::string_view id;
  in.blanks();
  if (!in.sees('{')) return {};
  in.elements([&] {
    const bool is_id = in.name() == R"("id")";
    if (const auto value = in.value(); is_id) id = value;
    return true;
  });
  const bool is_valid = id.size() <= mcp_name_bytes_max && (id.starts_with('"') || is_json_number(id));
  return in.finish() && is_valid && check_json(id, 1) ? id : std::string_view{};
}

} // namespace

result<mcp_message> read_mcp_message(std::string_view text) {
  const auto invalid = [](const std::string& why, mcp_error code = mcp_error::invalid_request) {
    return error{errc::invalid_argument, mcp_error_text({}, code, why)};
  };
  text = without_byte_order_mark(text);
  if (const auto valid = check_json(text, json_depth_any); !valid)
    return error{errc::invalid_argument,
                 mcp_error_text(id_of_refused(text), mcp_error::parse, valid.error().detail)};
  mcp_message out;
  std::string_view version;
  std::string_view method;
  bool is_response = false;
  each_json_part(text, [&](const std::string& name, std::string_view value) {
    if (name == "jsonrpc") version = value;
    if (name == "method") method = value;
    if (name == "id") out.id = value;
    if (name == "params") out.params = value;
    if (name == "result" || name == "error") is_response = true;
  });
  if (!version.starts_with('"') || unescaped(version) != "2.0")
    return invalid(R"(a message is one object with "jsonrpc":"2.0"; batches are not supported)");
  if (!method.starts_with('"')) {
    if (is_response) return mcp_message{};
    return invalid("method must be a string");
  }
  out.method = unescaped(method);
  if (!out.id.empty() && !out.id.starts_with('"') && !is_json_number(out.id))
    return invalid("id must be a string or a number");
  if (!out.params.empty() && !out.params.starts_with('{') && out.params != "null")
    return invalid("params must be an object");
  out.name = json_string_member(out.params, "name");
  const auto meta = json_member(out.params, "_meta");
  out.version = json_string_member(meta, "io.modelcontextprotocol/protocolVersion");
  out.has_capabilities = json_member(meta, "io.modelcontextprotocol/clientCapabilities").starts_with('{');
  if (std::max({out.id.size(), out.method.size(), out.name.value_or("").size(),
                out.version.value_or("").size()}) > mcp_name_bytes_max)
    return invalid("id, method, name and version have at most " + std::to_string(mcp_name_bytes_max) +
                   " bytes");
  return out;
}

std::string mcp_error_text(std::string_view id, mcp_error code, std::string_view message,
                           const json_members& data) {
  return json_object([&](json_writer& out) {
    out.add("jsonrpc", "2.0");
    if (!id.empty()) out.add("id", json_raw{id});
    out.member("error").object([&] {
      out.add("code", static_cast<int>(code)).add("message", message);
      if (data) out.member("data").object([&] { data(out); });
    });
  });
}

std::string to_mcp_header(std::string_view text) {
  const auto is_visible = [](char c) { return c > ' ' && c <= '~'; };
  if (!text.empty() && std::ranges::all_of(text, is_visible) && !is_encoded_header(text))
    return std::string{text};
  return std::string{encoded_header_start}.append(to_base64(text)).append(encoded_header_end);
}

std::optional<std::string> from_mcp_header(std::string_view value) {
  if (!is_encoded_header(value)) return std::string{value};
  value.remove_prefix(encoded_header_start.size());
  value.remove_suffix(encoded_header_end.size());
  return from_base64(value);
}

} // namespace troupe::net
