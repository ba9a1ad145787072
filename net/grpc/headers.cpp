#include "net/grpc/headers.hpp"

#include "base/ascii.hpp"
#include "net/secrets/secrets.hpp"

#include <boost/url/encode.hpp>
#include <boost/url/grammar/lut_chars.hpp>

#include <algorithm>
#include <charconv>

namespace troupe::net {

namespace {

/// Not "application/grpc-web".
bool is_grpc_type(std::string_view type) {
  constexpr std::string_view grpc = "application/grpc";
  if (!type.starts_with(grpc)) return false;
  return type.size() == grpc.size() || type[grpc.size()] == '+' || type[grpc.size()] == ';';
}

/// With or without the scheme of HTTP. As there, what no node has drawn may be meant for a proxy.
credentials credentials_in(std::string_view value) {
  constexpr std::string_view scheme = "Bearer ";
  if (value.size() > scheme.size() && ascii::equal_ignoring_case(value.substr(0, scheme.size()), scheme))
    value.remove_prefix(scheme.size());
  return credentials_of_header(value);
}

} // namespace

std::optional<std::uint32_t> parse_grpc_timeout(std::string_view text) {
  if (text.size() < 2 || text.size() > 9) return std::nullopt;
  std::uint64_t number = 0;
  const auto* unit = &text.back();
  if (std::from_chars(&text.front(), unit, number).ptr != unit) return std::nullopt;
  std::uint64_t ms = 0;
  switch (*unit) {
  case 'H': ms = number * 3'600'000; break;
  case 'M': ms = number * 60'000; break;
  case 'S': ms = number * 1'000; break;
  case 'm': ms = number; break;
  case 'u': ms = (number + 999) / 1'000; break;
  case 'n': ms = (number + 999'999) / 1'000'000; break;
  default: return std::nullopt;
  }
  return ms > UINT32_MAX ? 0 : std::max(static_cast<std::uint32_t>(ms), 1u);
}

std::string encode_grpc_message(std::string_view text) {
  if (text.size() > grpc_message_bytes_max) {
    auto end = grpc_message_bytes_max;
    while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xC0) == 0x80)
      --end;
    text = text.substr(0, end);
  }
  static constexpr boost::urls::grammar::lut_chars plain{
      [](char c) { return c >= ' ' && c <= '~' && c != '%'; }};
  auto out = boost::urls::encode(text, plain);
  // A value of HTTP/2 may not begin or end with a space.
  if (out.ends_with(' ')) out.replace(out.size() - 1, 1, "%20");
  if (out.starts_with(' ')) out.replace(0, 1, "%20");
  return out;
}

void grpc_request_head::add(std::string_view name, std::string_view value,
                            std::span<const rpc_method> methods) {
  if (name == ":path") {
    method = static_cast<std::size_t>(std::ranges::find(methods, value, &rpc_method::path) - methods.begin());
    if (method == methods.size()) unknown_path = value.substr(0, 1'024);
  } else if (name == ":method") {
    is_post = value == "POST";
    is_get = value == "GET";
    is_head = value == "HEAD";
  } else if (name == "content-type") {
    is_grpc = is_grpc_type(value);
  } else if (name == "grpc-timeout") {
    const auto timeout = parse_grpc_timeout(value);
    metadata.timeout_ms = timeout.value_or(0);
    bad_timeout = !timeout;
  } else if (name == "grpc-encoding") {
    inflatable = value == "gzip" || value == "deflate";
  } else if (name == "hasleader") {
    metadata.requires_leader = value == "true";
  } else if (!value.empty() && (name == "token" || (name == "authorization" && !metadata.from.token))) {
    metadata.from = credentials_in(value);
  }
}

} // namespace troupe::net
