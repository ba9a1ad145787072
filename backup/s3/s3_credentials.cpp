#include "backup/s3/s3_credentials.hpp"

#include "backup/s3/s3_roles.hpp"
#include "backup/s3/s3_text.hpp"
#include "base/ascii.hpp"
#include "base/utf8.hpp"

#include <algorithm>
#include <filesystem>

namespace troupe::backup {

namespace {

constexpr std::size_t credentials_file_bytes_max = std::size_t{1} << 20;
constexpr std::size_t server_text_bytes_max = 300;
/// So many bytes in a row of a credential are hidden, since a server may shorten what it repeats.
constexpr std::size_t telling_piece_bytes = 8;

/// A comment begins a line or follows a blank, since a secret may have '#' and ';'.
std::string_view without_ini_comment(std::string_view line) {
  for (auto at = line.find_first_of("#;"); at != std::string_view::npos;
       at = line.find_first_of("#;", at + 1))
    if (at == 0 || line[at - 1] == ' ' || line[at - 1] == '\t') return line.substr(0, at);
  return line;
}

result<s3_credentials> read_aws_profile(files::text_reader& text, const std::string& profile) {
  const auto refused = [&](const std::string& why) {
    return error{errc::invalid_argument, text.name() + ": " + why};
  };
  s3_credentials keys;
  bool inside = false;
  bool found = false;
  for (;;) {
    const auto next = text.next_line();
    if (!next) return next.error();
    if (!next->has_value()) break;
    const auto line = ascii::trimmed(without_ini_comment(next->value_or("")));
    if (line.empty()) continue;
    if (line.starts_with('[') && line.ends_with(']')) {
      const auto section = ascii::trimmed(line.substr(1, line.size() - 2));
      inside = section == profile || section == "profile " + profile;
      found = found || inside;
      continue;
    }
    const auto mark = line.find_first_of("=:");
    if (mark == std::string_view::npos)
      return refused("line " + std::to_string(text.lines()) + " is neither [PROFILE] nor NAME = VALUE");
    if (!inside) continue;
    const auto name = ascii::trimmed(line.substr(0, mark));
    const auto value = ascii::trimmed(line.substr(mark + 1));
    if (ascii::equal_ignoring_case(name, "aws_access_key_id")) keys.key_id = value;
    if (ascii::equal_ignoring_case(name, "aws_secret_access_key")) keys.secret = value;
    if (ascii::equal_ignoring_case(name, "aws_session_token")) keys.session_token = value;
  }
  if (!found) return refused("has no profile [" + profile + "]");
  if (keys.key_id.empty()) return refused("[" + profile + "] has no aws_access_key_id");
  if (keys.secret.empty()) return refused("[" + profile + "] has no aws_secret_access_key");
  if (keys.key_id.starts_with('"') || keys.key_id.starts_with('\''))
    return refused("write the values of [" + profile + "] without quotes");
  if (!keys.fit_into_headers())
    return refused("the key id and the session token of [" + profile + "] must be ASCII without blanks");
  return keys;
}

result<s3_credentials> read_credentials_file(const std::string& path, const std::string& profile) {
  auto text = open_secret_file(path);
  if (!text) return text.error();
  return read_aws_profile(*text, profile);
}

result<s3_credentials> read_credential_variables(const s3_options& options) {
  s3_credentials keys{aws_variable(options, "AWS_ACCESS_KEY_ID"),
                      aws_variable(options, "AWS_SECRET_ACCESS_KEY"),
                      aws_variable(options, "AWS_SESSION_TOKEN")};
  if (keys.key_id.empty() != keys.secret.empty())
    return error{errc::invalid_argument, "set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or neither"};
  if (!keys.fit_into_headers())
    return error{errc::invalid_argument,
                 "AWS_ACCESS_KEY_ID and AWS_SESSION_TOKEN must be ASCII without blanks"};
  return keys;
}

void mark_pieces_of(std::string_view credential, std::string_view text, std::vector<bool>& marks) {
  const auto piece = std::min(credential.size(), telling_piece_bytes);
  for (std::size_t at = 0; piece > 0 && at + piece <= text.size(); ++at)
    if (credential.find(text.substr(at, piece)) != std::string_view::npos)
      std::fill_n(marks.begin() + static_cast<std::ptrdiff_t>(at), piece, true);
}

} // namespace

result<files::text_reader> open_secret_file(const std::string& path) {
  // A pipe would block, and could be read only once.
  std::error_code unknown;
  if (std::filesystem::is_other(path, unknown))
    return error{errc::invalid_argument, path + ": is not a regular file"};
  auto bytes = files::byte_source::open(path);
  if (!bytes) return bytes.error();
  if (bytes->size() > credentials_file_bytes_max) return bytes->too_large(credentials_file_bytes_max);
  return files::text_reader::open(std::move(*bytes), {.has_encoding_option = false});
}

bool s3_credentials::fit_into_headers() const {
  return std::ranges::all_of(key_id + session_token, [](char c) { return c > ' ' && c < 0x7f; });
}

std::string s3_credentials::made_safe(std::string_view text) const {
  // Looks beyond the cut, so that the beginning of a credential is recognised there.
  text = text.substr(0, server_text_bytes_max + telling_piece_bytes);
  std::vector<bool> hidden(text.size());
  for (const auto* credential : {&key_id, &secret, &session_token}) {
    mark_pieces_of(*credential, text, hidden);
    mark_pieces_of(uri_encoded(*credential), text, hidden);
  }
  std::string out;
  for (std::size_t at = 0; at < std::min(text.size(), server_text_bytes_max);) {
    const auto c = decode_utf8(text, at);
    const bool printable = c.valid && c.value >= ' ' && (c.value < 0x7f || c.value > 0x9f);
    if (!hidden[at])
      out += printable ? text.substr(at, c.size) : " ";
    else if (!out.ends_with("***"))
      out += "***";
    at += c.size;
  }
  return out;
}

result<s3_credential_source> s3_credential_source::open(const s3_options& options,
                                                        const s3_location& bucket) {
  s3_credential_source made;
  if (!options.role.empty()) {
    auto role = open_s3_role(options, bucket);
    if (!role) return role.error();
    made.read_ = std::move(*role);
    made.valid_ = options.limits.role_renewal;
    return made;
  }
  std::string setting = "s3_credentials_file";
  auto file = options.credentials_file;
  if (file.empty()) {
    auto keys = read_credential_variables(options);
    if (!keys) return keys.error();
    made.current_ = std::move(*keys);
    if (!made.current_.key_id.empty()) return made;
    setting = "AWS_SHARED_CREDENTIALS_FILE";
    file = aws_variable(options, setting);
  }
  if (file.empty())
    return error{errc::invalid_argument,
                 "no credentials for S3: set s3_credentials_file, or AWS_ACCESS_KEY_ID and "
                 "AWS_SECRET_ACCESS_KEY, or AWS_SHARED_CREDENTIALS_FILE, or s3_role"};
  const auto profile = aws_variable(options, "AWS_PROFILE");
  made.read_ = std::bind_front(read_credentials_file, file, profile.empty() ? "default" : profile);
  made.refreshed();
  if (made.problem_) return error{errc::invalid_argument, setting + ": " + made.problem_->detail};
  return made;
}

const s3_credentials& s3_credential_source::refreshed() {
  const auto now = std::chrono::steady_clock::now();
  if (!read_ || now < due_) return current_;
  auto keys = read_();
  problem_ = keys ? std::nullopt : std::optional{keys.error()};
  if (keys) current_ = std::move(*keys);
  if (!current_.key_id.empty()) due_ = now + valid_;
  return current_;
}

} // namespace troupe::backup
