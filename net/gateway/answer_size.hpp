#pragma once

// How much memory the response to an answer will take, before it is made.

#include "net/api/answer_renderer.hpp"

#include <cstddef>

namespace troupe::net {

/// Bytes of the keys and values in an answer.
std::size_t bytes_of(const watch_result& result);
/// Bytes of the keys and values in the answer to a read, a search or a watch.
std::size_t bytes_read(const answer_body& body);

} // namespace troupe::net
