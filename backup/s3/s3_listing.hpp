#pragma once

// The listings of S3, which come in pages. Prefixes and names are whole keys here.

#include "backup/s3/s3_client.hpp"

namespace troupe::backup {

/// ListObjectsV2: ascending, and without the markers that some tools store for directories.
result<std::vector<stored_object>> list_s3_objects(s3_client& client, const std::string& prefix,
                                                   const std::string& after);

struct s3_open_upload {
  std::string key;
  std::string id;
};

/// ListMultipartUploads.
result<std::vector<s3_open_upload>> list_s3_uploads(s3_client& client, const std::string& prefix);

} // namespace troupe::backup
