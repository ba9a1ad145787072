#pragma once

// Where the requests of a store go, from its options and the AWS_* variables.

#include "backup/s3/s3_store.hpp"

#include <string>

namespace troupe::backup {

struct s3_location {
  std::string scheme;      ///< "http" or "https"
  std::string host;        ///< as in the Host header
  std::string bucket_path; ///< encoded, without a final '/'; empty if the bucket is the root of the host
  std::string bucket;
  std::string prefix; ///< not encoded; empty, or ends with '/'
  std::string region;
  std::string ca_file; ///< empty for the system's authorities

  /// The encoded path of a key, or of the bucket if the key is empty.
  std::string path_of(std::string_view key) const;
};

/// Errors quote neither the URL nor the endpoint, since a password may be anywhere in a malformed one.
result<s3_location> locate_bucket(const s3_options& options);

/// Another service, at the first of `variables` that is set. Its path is in bucket_path.
result<s3_location> locate_service(const s3_options& options, std::initializer_list<const char*> variables,
                                   const std::string& usual);
std::string aws_endpoint(const std::string& service, const std::string& region);

/// Without white space around it. Empty if it is not set.
std::string aws_variable(const s3_options& options, const std::string& name);

} // namespace troupe::backup
