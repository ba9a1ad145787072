#pragma once

// An object_store in a bucket of S3, or of a service with its protocol.

#include "backup/object_store.hpp"

#include <chrono>
#include <functional>
#include <optional>

namespace troupe::backup {

struct s3_limits {
  std::chrono::milliseconds connect_timeout{10'000}; ///< for the name, TCP and TLS together
  /// An attempt fails if no byte moves for so long. There is no limit for a whole request.
  std::chrono::milliseconds stall_timeout{30'000};
  int attempts = 4; ///< of each request
  /// The pause before the second attempt is random up to this. The bound doubles with each attempt.
  std::chrono::milliseconds first_pause{500};
  /// The least size of the parts of an upload. What fits into one is a single PUT. S3 wants at least 5 MiB.
  std::size_t part_bytes = std::size_t{8} << 20;
  /// AWS offers the next credentials of a role at least five minutes before the last expire.
  std::chrono::milliseconds role_renewal{240'000};
};

/// Empty members are taken from the usual AWS_* variables, or have their default.
struct s3_options {
  std::string url; ///< "s3://BUCKET" or "s3://BUCKET/PREFIX"
  std::string endpoint = {};
  std::string region = {};
  /// "path": ENDPOINT/BUCKET/NAME. "host": BUCKET.ENDPOINT/NAME. Empty: "path" with an endpoint or with a
  /// dot, an underscore or a capital in the bucket's name, otherwise "host".
  std::string addressing = {};
  std::string credentials_file = {}; ///< in the format of ~/.aws/credentials; read again when it changes
  std::string ca_file = {};
  std::string role = {};       ///< "web_identity" or "instance". Empty: no service is asked for credentials
  std::string encryption = {}; ///< by the server: "AES256", "aws:kms" or "aws:kms:dsse"
  std::string kms_key = {};
  /// Looks up an environment variable.
  std::function<std::optional<std::string>(const std::string& name)> variable = {};
  /// Asked several times a second during a call, which fails at once if it returns true. May be empty.
  std::function<bool()> cancelled = {};
  s3_limits limits = {};
  /// For tests: replaces the wait between two attempts.
  std::function<void(std::chrono::milliseconds)> pause = {};
};

/// Sends no request. errc::invalid_argument, with the setting or variable, if the options cannot work.
result<std::unique_ptr<object_store>> open_s3_store(const s3_options& options);

} // namespace troupe::backup
