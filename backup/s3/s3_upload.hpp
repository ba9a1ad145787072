#pragma once

// Uploads of unknown length: one PUT for what fits into a part, otherwise a multipart upload.

#include "backup/s3/s3_client.hpp"

#include <algorithm>

namespace troupe::backup {

inline constexpr std::size_t s3_parts_max = 10'000;

/// All parts but the last have one size, which some services require. A tenth of the parts is spare.
constexpr std::size_t s3_part_bytes(std::size_t least, std::uint64_t bytes_expected) {
  return std::max<std::size_t>(least, bytes_expected / (s3_parts_max / 10 * 9));
}

/// Sends nothing yet. The upload holds one part in memory, and must not outlive `client`.
std::unique_ptr<object_upload> make_s3_upload(s3_client& client, std::string key, std::size_t part_bytes);

/// No error if the upload has ended already.
result<void> abort_s3_upload(s3_client& client, const std::string& key, const std::string& id, int attempts);

} // namespace troupe::backup
