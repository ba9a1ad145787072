#pragma once

// The keys that sign requests. They come from variables, from a file, or from a role if that is asked for.

#include "backup/s3/s3_location.hpp"
#include "formats/files/text_reader.hpp"

#include <string>

namespace troupe::backup {

struct s3_credentials {
  std::string key_id;
  std::string secret;
  std::string session_token = {};

  /// The beginning of a server's text as one line of UTF-8, with "***" for the credentials and for long
  /// pieces of them.
  std::string made_safe(std::string_view text) const;
  bool fit_into_headers() const;
};

/// A regular file of at most 1 MiB.
result<files::text_reader> open_secret_file(const std::string& path);

class s3_credential_source {
public:
  using reader = std::function<result<s3_credentials>()>;

  /// From the role, else credentials_file, else the variables with keys, else AWS_SHARED_CREDENTIALS_FILE.
  /// Errors are errc::invalid_argument, and quote nothing of a file.
  static result<s3_credential_source> open(const s3_options& options, const s3_location& bucket);

  /// Reads a file each time, which costs little beside a request, and renews a role when that is due. If that
  /// fails, as in the middle of a rotation, the credentials stay as they were, which may be empty.
  const s3_credentials& refreshed();
  /// The server has refused the credentials. Returns whether others can be asked for.
  bool renew() {
    due_ = {};
    return valid_.count() > 0;
  }
  /// Why the last reading has failed.
  const std::optional<error>& problem() const { return problem_; }

private:
  reader read_; ///< empty if the variables have the keys
  std::chrono::milliseconds valid_{0};
  std::chrono::steady_clock::time_point due_;
  s3_credentials current_;
  std::optional<error> problem_;
};

} // namespace troupe::backup
