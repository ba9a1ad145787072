#pragma once

// Runs POST /v1/search/delete and /v1/search/patch. It blocks, so it needs a thread of its own.

#include "command/filter_change.hpp"
#include "net/rest/import_job.hpp"

namespace troupe::net {

struct filter_call {
  filter_change change;
  std::uint32_t timeout_ms = 0; ///< no batch but the first begins later; 0: it goes on to the end
  std::uint32_t check = 0;      ///< in its cursors, which fit no other change
};

http_response run_filter_change(filter_call call, const api_options& options, import_host& host);

} // namespace troupe::net
