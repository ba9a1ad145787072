#pragma once

// Temporary credentials from a service: STS for a web identity, or EC2's metadata service (IMDSv2).

#include "backup/s3/s3_credentials.hpp"

namespace troupe::backup {

/// For options.role. Sends no request. errc::invalid_argument, with the variable, if it cannot work.
result<s3_credential_source::reader> open_s3_role(const s3_options& options, const s3_location& bucket);

} // namespace troupe::backup
