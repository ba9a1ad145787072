#include "backup/s3/s3_location.hpp"

#include "backup/s3/s3_text.hpp"
#include "base/ascii.hpp"
#include "base/utf8.hpp"
#include "config/url.hpp"
#include "formats/files/byte_source.hpp"

#include <algorithm>

namespace troupe::backup {

namespace {

struct s3_setting {
  std::string value;
  std::string source; ///< the option or the variable

  error refused(const std::string& why) const { return {errc::invalid_argument, source + ": " + why}; }
};

s3_setting first_given(const s3_options& options, s3_setting own,
                       std::initializer_list<const char*> variables) {
  if (!own.value.empty()) return own;
  for (const auto* name : variables)
    if (auto value = aws_variable(options, name); !value.empty()) return {std::move(value), name};
  return own;
}

/// "/a//b" becomes "a/b/". Nothing if a part is "." or "..", which some servers resolve and others do not.
std::optional<std::string> as_key_prefix(std::string_view path) {
  std::string out;
  while (!path.empty()) {
    const auto part = path.substr(0, path.find('/'));
    if (part == "." || part == "..") return std::nullopt;
    if (!part.empty()) out.append(part).append("/");
    path.remove_prefix(std::min(part.size() + 1, path.size()));
  }
  return out;
}

/// As for AWS's own tools, the prefix is literal: '%', '?' and '#' mean nothing in it.
result<void> take_bucket_url(const s3_setting& url, s3_location& into) {
  const auto parts = config::split_url(url.value);
  if (!parts || parts->scheme != "s3" || parts->authority.empty() ||
      !(parts->rest.empty() || parts->rest.starts_with('/')))
    return url.refused("write s3://BUCKET or s3://BUCKET/PREFIX");
  if (!is_made_of(parts->authority, ".-_") || !is_made_of(parts->authority.substr(0, 1), ""))
    return url.refused(
        "the name of a bucket begins with a letter or digit, and may also have '.', '-' and '_'");
  const auto is_control = [](unsigned char c) { return c < ' ' || c == 0x7f; };
  if (!is_utf8(parts->rest) || std::ranges::any_of(parts->rest, is_control))
    return url.refused("the prefix must be UTF-8 without control characters");
  const auto prefix = as_key_prefix(parts->rest);
  if (!prefix) return url.refused("no part of the prefix may be '.' or '..'");
  into.bucket = parts->authority;
  into.prefix = *prefix;
  return {};
}

bool is_host_and_port(std::string_view authority) {
  auto host = authority;
  if (const auto colon = host.rfind(':'); colon != std::string_view::npos && !host.ends_with(']')) {
    const auto port = whole_number(host.substr(colon + 1)).value_or(0);
    if (port == 0 || port > 65'535) return false;
    host = host.substr(0, colon);
  }
  if (host.size() > 2 && host.starts_with('[') && host.ends_with(']'))
    return is_made_of(host.substr(1, host.size() - 2), ":.");
  return !host.empty() && is_made_of(host, ".-_");
}

result<void> take_endpoint(s3_setting endpoint, const std::string& usual, s3_location& into) {
  if (endpoint.value.empty()) endpoint.value = usual;
  if (endpoint.value.find('@') != std::string::npos)
    return endpoint.refused("must not have a user or password; put the keys into a credentials file");
  const auto parts = config::split_url(endpoint.value);
  const auto path = parts ? as_key_prefix(parts->rest) : std::nullopt;
  if (!parts || !path || (parts->scheme != "http" && parts->scheme != "https") ||
      !is_host_and_port(parts->authority) || !is_made_of(*path, "/-._~"))
    return endpoint.refused("write https://HOST or http://HOST, with a port and a path if needed");
  into.scheme = parts->scheme;
  into.host = parts->authority;
  // A proxy may drop the default port from the Host header, which is signed.
  if (into.host.ends_with(into.scheme == "https" ? ":443" : ":80")) into.host.resize(into.host.rfind(':'));
  into.bucket_path = "/" + *path;
  into.bucket_path.pop_back();
  return {};
}

result<void> take_addressing(const s3_setting& addressing, bool has_endpoint, s3_location& into) {
  if (!addressing.value.empty() && addressing.value != "path" && addressing.value != "host")
    return addressing.refused("write path or host");
  // AWS's certificates cover one label, and host names have no capitals.
  const bool is_label = std::ranges::none_of(
      into.bucket, [](char c) { return c == '.' || c == '_' || c != ascii::to_lower(c); });
  if (addressing.value == "path" || (addressing.value.empty() && (has_endpoint || !is_label))) {
    into.bucket_path += "/" + into.bucket;
    return {};
  }
  if (into.host.starts_with('[') || into.host.find_first_not_of("0123456789.:") == std::string::npos)
    return addressing.refused("host needs an endpoint with a name, not an IP address");
  into.host = into.bucket + "." + into.host;
  return {};
}

result<s3_location> with_authorities(const s3_options& options, const std::string& ca_file, s3_location out) {
  const auto authorities = first_given(options, {ca_file, "s3_ca_file"}, {"AWS_CA_BUNDLE"});
  if (authorities.value.empty() || out.scheme != "https") return out;
  if (const auto file = files::byte_source::open(authorities.value); !file)
    return authorities.refused(file.error().detail);
  out.ca_file = authorities.value;
  return out;
}

} // namespace

std::string s3_location::path_of(std::string_view key) const {
  return key.empty() && !bucket_path.empty() ? bucket_path : bucket_path + "/" + uri_encoded(key, "/");
}

std::string aws_variable(const s3_options& options, const std::string& name) {
  if (!options.variable) return {};
  return std::string{ascii::trimmed(options.variable(name).value_or(""))};
}

result<s3_location> locate_bucket(const s3_options& options) {
  s3_location out;
  if (auto taken = take_bucket_url({options.url, "target"}, out); !taken) return taken.error();

  const auto region =
      first_given(options, {options.region, "s3_region"}, {"AWS_REGION", "AWS_DEFAULT_REGION"});
  if (!is_made_of(region.value, "-_.")) return region.refused("write a name such as eu-west-1");
  out.region = region.value.empty() ? "us-east-1" : region.value;

  const auto endpoint =
      first_given(options, {options.endpoint, "s3_endpoint"}, {"AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"});
  if (auto taken = take_endpoint(endpoint, aws_endpoint("s3", out.region), out); !taken) return taken.error();
  if (auto taken = take_addressing({options.addressing, "s3_addressing"}, !endpoint.value.empty(), out);
      !taken)
    return taken.error();
  return with_authorities(options, options.ca_file, std::move(out));
}

result<s3_location> locate_service(const s3_options& options, std::initializer_list<const char*> variables,
                                   const std::string& usual) {
  s3_location out;
  const auto endpoint = first_given(options, {}, variables);
  if (auto taken = take_endpoint(endpoint, usual, out); !taken) return taken.error();
  // The CA of a private S3 server does not vouch for AWS.
  return with_authorities(options, endpoint.value.empty() ? "" : options.ca_file, std::move(out));
}

std::string aws_endpoint(const std::string& service, const std::string& region) {
  return "https://" + service + "." + region +
         (region.starts_with("cn-") ? ".amazonaws.com.cn" : ".amazonaws.com");
}

} // namespace troupe::backup
