#include "config/backup_settings.hpp"

#include "config/draft.hpp"
#include "config/error_text.hpp"
#include "config/url.hpp"

namespace troupe::config {
namespace {

error bad_backup_setting(std::string why) {
  return {errc::invalid_argument, std::move(why)};
}

/// A password may hold any character, so the whole text counts.
bool may_hold_credentials(std::string_view url) {
  return url.find_first_of("@?") != std::string_view::npos;
}

error credentials_in_url() {
  return bad_backup_setting("must not contain '@' or '?'; credentials belong in a file or in the variables "
                            "AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY");
}

/// As a directory, it would silently keep the backups on the node's own disk.
bool is_mistyped(std::string_view text) {
  const auto first = text.substr(0, text.find('/'));
  return first.starts_with('~') || first.starts_with('$') || first.find(':') != std::string_view::npos ||
         text.starts_with("s3//");
}

result<std::string> parse_backup_target(std::string_view text) {
  auto path = parse_path(text);
  const auto url = split_url(text);
  if (!url && path && is_mistyped(text))
    return bad_backup_setting(
        in_quotes(text) + " is not \"s3://BUCKET/PREFIX\", and neither hosts, ~ nor "
                          "variables are understood; if it is the name of a directory, begin it with \"./\"");
  if (!url) return path;
  if (may_hold_credentials(text)) return credentials_in_url();
  if (!path) return path;
  if (url->scheme != "s3")
    return bad_backup_setting(in_quotes(text) +
                              " is neither a directory nor \"s3://BUCKET/PREFIX\"; the address of another "
                              "service with the protocol of S3 is given as its endpoint");
  if (url->authority.empty()) return bad_backup_setting(in_quotes(text) + " names no bucket");
  return "s3://" + std::string{url->authority} + std::string{url->rest};
}

result<std::string> parse_s3_endpoint(std::string_view text) {
  if (may_hold_credentials(text)) return credentials_in_url();
  const auto url = split_url(text);
  if (!url || (url->scheme != "http" && url->scheme != "https") || url->authority.empty())
    return bad_backup_setting(in_quotes(text) + " is not a URL such as \"https://s3.example.com:9000\"");
  return parse_path(text);
}

result<std::string> parse_s3_addressing(std::string_view text) {
  if (text == "path" || text == "host") return std::string{text};
  return bad_backup_setting(in_quotes(text) + " is neither \"path\" nor \"host\"");
}

result<std::string> parse_s3_role(std::string_view text) {
  if (text == "web_identity" || text == "instance") return std::string{text};
  return bad_backup_setting(in_quotes(text) + " is neither \"web_identity\" nor \"instance\"");
}

result<std::string> parse_s3_encryption(std::string_view text) {
  if (text == "AES256" || text == "aws:kms" || text == "aws:kms:dsse") return std::string{text};
  return bad_backup_setting(in_quotes(text) + " is not \"AES256\", \"aws:kms\" or \"aws:kms:dsse\"");
}

} // namespace

const std::array<backup_target_key, 10> backup_target_keys{{
    {"target", &backup_target::target, parse_backup_target},
    {"key_file", &backup_target::key_file, parse_path},
    {"s3_endpoint", &backup_target::s3_endpoint, parse_s3_endpoint},
    {"s3_region", &backup_target::s3_region, parse_name},
    {"s3_addressing", &backup_target::s3_addressing, parse_s3_addressing},
    {"s3_credentials_file", &backup_target::s3_credentials_file, parse_path},
    {"s3_ca_file", &backup_target::s3_ca_file, parse_path},
    {"s3_role", &backup_target::s3_role, parse_s3_role},
    {"s3_encryption", &backup_target::s3_encryption, parse_s3_encryption},
    {"s3_kms_key", &backup_target::s3_kms_key, parse_path},
}};

} // namespace troupe::config
