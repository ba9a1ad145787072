#pragma once

#include "command/search.hpp"
#include "net/http/message.hpp"

namespace troupe::net::api {

/// The problem document for a search without hits to show. Precondition: the code of `result` is not ok.
http_response render_search_refused(const search_result& result);

} // namespace troupe::net::api
