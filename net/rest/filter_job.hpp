#pragma once

// Runs POST /v1/search/delete and /v1/search/patch. It blocks, so it needs a thread of its own.

#include "command/filter_change.hpp"
#include "net/rest/import_job.hpp"

namespace troupe::net {

/// A parsed request to delete or patch the keys that match a filter.
struct filter_call {
  filter_change change;
  /// This long after the start of the job, no further batch begins, and the response has a cursor to continue
  /// with. The first batch always runs. 0: no limit.
  std::uint32_t timeout_ms = 0;
  /// A checksum of the selection and the patch. Cursors carry it, so that they are refused for another
  /// change.
  std::uint32_t check = 0;
};

/// Applies the change batch by batch, and returns 200 with the counts, and with a cursor if the time ran out.
/// Once something is changed, a batch that gets 503 is tried up to ten times. After a failure it returns that
/// failure's response if nothing can have changed, and otherwise the problem change-incomplete with the
/// progress.
http_response run_filter_change(filter_call call, const api_options& options, import_host& host);

} // namespace troupe::net
