#pragma once

// [backup]: the continuous backup.

#include "base/result.hpp"

#include <array>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::config {

/// Where an archive is, and what opens it. Empty members are not given.
struct backup_target {
  std::string target; ///< a directory, or "s3://BUCKET/PREFIX"
  std::string key_file;
  std::string s3_endpoint;
  std::string s3_region;
  std::string s3_addressing;
  std::string s3_credentials_file;
  std::string s3_ca_file;
  std::string s3_role;
  std::string s3_encryption;
  std::string s3_kms_key;
  std::vector<std::string> more_key_files; ///< no setting: commands take several keys

  bool is_s3() const { return target.starts_with("s3://"); }
  friend bool operator==(const backup_target&, const backup_target&) = default;
};

struct backup_settings {
  backup_target to; ///< without a target there is no continuous backup
  std::chrono::milliseconds every = std::chrono::hours{6};
  std::chrono::milliseconds log_every = std::chrono::seconds{10};
  std::chrono::milliseconds keep = std::chrono::days{7};
  std::uint64_t backlog_bytes = std::uint64_t{1} << 30;

  friend bool operator==(const backup_settings&, const backup_settings&) = default;
};

/// A member of backup_target, by its key in [backup]. No error shows a password of the text.
struct backup_target_key {
  std::string_view name;
  std::string backup_target::*member;
  result<std::string> (*parse)(std::string_view text);
};
extern const std::array<backup_target_key, 10> backup_target_keys;

} // namespace troupe::config
