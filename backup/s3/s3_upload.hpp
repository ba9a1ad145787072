#pragma once

// Uploads of unknown length: one PUT for what fits into a part, otherwise a multipart upload.

#include "backup/s3/s3_client.hpp"

namespace troupe::backup {

inline constexpr std::size_t s3_parts_max = 10'000;

/// The size of the part that has `earlier` parts before it. It grows by `first` every 400 parts: from 8 MiB
/// to 200 MiB, which makes 0.99 TiB in all.
constexpr std::size_t s3_part_bytes(std::size_t first, std::size_t earlier) {
  return first * (1 + earlier / 400);
}

/// Sends nothing yet. The upload holds one part in memory, and must not outlive `client`.
std::unique_ptr<object_upload> make_s3_upload(s3_client& client, std::string key);

/// No error if the upload has ended already.
result<void> abort_s3_upload(s3_client& client, const std::string& key, const std::string& id, int attempts);

} // namespace troupe::backup
