#pragma once

// The keys that sign requests. They come from a file or from variables, never from a network service.

#include "backup/s3/s3_store.hpp"

#include <string>

namespace troupe::backup {

struct s3_credentials {
  std::string key_id;
  std::string secret;
  std::string session_token = {};

  /// The beginning of a server's text as one line of UTF-8, with "***" for the credentials and for long
  /// pieces of them.
  std::string made_safe(std::string_view text) const;
};

class s3_credential_source {
public:
  /// From credentials_file, else the variables with keys, else AWS_SHARED_CREDENTIALS_FILE.
  /// Errors are errc::invalid_argument, and quote nothing of a file.
  static result<s3_credential_source> open(const s3_options& options);

  /// Reads the file again, which costs little beside a request and misses no change. If that fails, as in
  /// the middle of a rotation, the credentials stay as they were.
  const s3_credentials& refreshed();
  /// Why the last reading has failed, or empty.
  const std::string& problem() const { return problem_; }

private:
  std::string file_; ///< empty if the variables have the keys
  std::string profile_;
  s3_credentials current_;
  std::string problem_;
};

} // namespace troupe::backup
