#include "net/mcp/exchange.hpp"

#include "formats/json/json.hpp"
#include "formats/json/parts.hpp"
#include "net/http/problems.hpp"
#include "net/mcp/tool_list.hpp"

namespace troupe::net {

namespace {

/// Newest first.
constexpr std::array<std::string_view, 5> mcp_versions{"2026-07-28", "2025-11-25", "2025-06-18", "2025-03-26",
                                                       "2024-11-05"};

bool begins_with_initialize(std::string_view version) {
  return std::find(mcp_versions.begin() + 1, mcp_versions.end(), version) != mcp_versions.end();
}

const std::string& compact_tool_list() {
  static const auto list = compact_json(mcp_tool_list);
  return list;
}

bool is_read_only(std::string_view tool) {
  return json_member(json_member(tool, "annotations"), "readOnlyHint") == "true";
}

/// `caller`: the answer of /v1/whoami.
bool may_write_keys(std::string_view caller) {
  bool may = json_member(caller, "access_control") == "false";
  each_json_part(json_member(caller, "roles"), [&](auto&, std::string_view role) {
    may = may || json_member(role, "write") != "[]" || !json_member(role, "write_ranges").empty();
  });
  return may;
}

/// A header that is repeated matches nothing.
std::optional<std::string> mcp_header(std::string_view headers, const std::string& name) {
  const auto start = "\nmcp-" + name + ':';
  const auto at = headers.find(start);
  if (at == std::string_view::npos) return std::nullopt;
  const auto rest = headers.substr(at + start.size());
  if (rest.find(start) != std::string_view::npos) return "\n";
  return from_mcp_header(rest.substr(0, rest.find('\n'))).value_or("\n");
}

http_response mcp_response(unsigned status, std::string body) {
  return {status, "application/json", {}, std::move(body)};
}

} // namespace

parsed<http_request> mcp_exchange::begin(const http_request& request) {
  if (!options_.enabled) return problem(problems::no_such_route, "MCP is turned off by enabled in [mcp]");
  if (request.method != http_method::post)
    return problem(problems::method_not_allowed, "this path supports POST; there are no sessions or streams",
                   "Allow: POST\r\n");
  const auto message = read_mcp_message(request.body);
  if (!message) return mcp_response(400, message.error().detail);
  if (message->id.empty()) return http_response{202, {}, {}, {}};
  authorization_ = request.authorization;
  guard_ = request.guard;
  id_ = message->id;
  method_ = message->method;
  if (auto valid = check_version(*message, request.mcp_headers); !valid) return std::move(valid).response();

  if (method_ == "tools/call") return call_tool(*message);
  if (method_ == "ping" && !is_current_) return succeed([](json_writer&) {});
  if (method_ == "initialize" && !is_current_) {
    const auto wanted = json_string_member(message->params, "protocolVersion").value_or("");
    agreed_version_ = begins_with_initialize(wanted) ? wanted : mcp_versions[1];
  } else if (method_ != "tools/list" && method_ != "server/discover") {
    // Earlier clients take a 404 for the end of their session.
    return fail(is_current_ ? 404 : 200, mcp_error::unknown_method, "there is no method " + method_);
  }
  // So a wrong token shows when the client connects.
  http_request caller;
  caller.target = "/v1/whoami";
  caller.authorization = authorization_;
  caller.guard = guard_;
  return caller;
}

parsed<void> mcp_exchange::check_version(const mcp_message& message, std::string_view headers) {
  const auto version = mcp_header(headers, "protocol-version");
  const bool is_earlier = !version || begins_with_initialize(*version) || method_ == "initialize";
  if (is_earlier && !message.version && method_ != "server/discover") return {};
  is_current_ = true;
  const auto mismatch = [&](const std::string& header) {
    return fail(400, mcp_error::header_mismatch,
                "the header " + header + " is missing or differs from the body");
  };
  if (message.version && version != message.version) return mismatch("MCP-Protocol-Version");
  if (version && version != mcp_versions.front())
    return fail(400, mcp_error::unsupported_version, "this protocol version is not supported here",
                [&](json_writer& out) { out.add("supported", mcp_versions).add("requested", *version); });
  if (!message.version || !message.has_capabilities)
    return fail(400, mcp_error::invalid_params,
                "_meta must have io.modelcontextprotocol/protocolVersion and clientCapabilities");
  if (mcp_header(headers, "method") != method_) return mismatch("Mcp-Method");
  if (method_ == "tools/call" && mcp_header(headers, "name") != message.name) return mismatch("Mcp-Name");
  return {};
}

parsed<http_request> mcp_exchange::call_tool(const mcp_message& message) {
  const auto name = message.name.value_or("");
  std::string_view tool;
  each_json_part(compact_tool_list(), [&](auto&, std::string_view one) {
    if (tool.empty() && json_string_member(one, "name") == name) tool = one;
  });
  if (tool.empty()) return fail(200, mcp_error::invalid_params, "there is no tool \"" + name + '"');
  if (!options_.allow_writes && !is_read_only(tool))
    return fail(200, mcp_error::invalid_params, "the tool " + name + " needs allow_writes = true in [mcp]");
  auto arguments =
      tool_arguments::read(json_member(message.params, "arguments"), json_member(tool, "inputSchema"));
  if (!arguments) return tool_result(arguments.error());
  tool_.emplace(name, *std::move(arguments));
  return ask_for_tool();
}

parsed<http_request> mcp_exchange::ask_for_tool() const {
  auto request = tool_->request();
  if (!request) return tool_result(request.error());
  request->authorization = authorization_;
  request->guard = guard_;
  return *std::move(request);
}

parsed<http_request> mcp_exchange::resume(http_response&& answer) {
  // A model can do nothing about these, but its client can.
  if (answer.status == 401 || (answer.status != 200 && !tool_)) return std::move(answer);
  if (tool_) {
    const auto output = tool_->take(answer);
    return output ? tool_result(*output) : ask_for_tool();
  }
  return succeed([&](json_writer& out) {
    if (method_ == "tools/list")
      add_tools(out, answer.body.view());
    else
      out.add("capabilities", json_raw{R"({"tools":{}})"}).add("instructions", mcp_instructions);
    if (method_ == "server/discover") out.add("supportedVersions", mcp_versions);
    if (method_ == "initialize") add_server(out.add("protocolVersion", agreed_version_).member("serverInfo"));
    if (is_current_) out.add("ttlMs", 60'000).add("cacheScope", "private");
  });
}

void mcp_exchange::add_tools(json_writer& out, std::string_view caller) const {
  const bool writes = options_.allow_writes && may_write_keys(caller);
  out.member("tools").array([&] {
    each_json_part(compact_tool_list(), [&](auto&, std::string_view tool) {
      if (writes || is_read_only(tool)) out.add(json_raw{tool});
    });
  });
}

void mcp_exchange::add_server(json_writer& out) const {
  out.object([&] { out.add("name", "troupe").add("version", options_.version); });
}

http_response mcp_exchange::succeed(const json_members& members) const {
  return mcp_response(200, json_object([&](json_writer& out) {
                        out.add("jsonrpc", "2.0").add("id", json_raw{id_});
                        out.member("result").object([&] {
                          members(out);
                          if (!is_current_) return;
                          out.add("resultType", "complete").member("_meta");
                          out.object([&] { add_server(out.member("io.modelcontextprotocol/serverInfo")); });
                        });
                      }));
}

http_response mcp_exchange::tool_result(const result<std::string>& output) const {
  return succeed([&](json_writer& out) {
    out.member("content").array([&] {
      out.object([&] { out.add("type", "text").add("text", output ? *output : output.error().detail); });
    });
    output ? out.add("structuredContent", json_raw{*output}) : out.add("isError", true);
  });
}

http_response mcp_exchange::fail(unsigned status, mcp_error code, std::string_view why,
                                 const json_members& data) const {
  return mcp_response(status, mcp_error_text(id_, code, why, data));
}

} // namespace troupe::net
