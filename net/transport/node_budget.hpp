#pragma once

#include "config/limit_settings.hpp"
#include "net/transport/loop_turns.hpp"
#include "net/transport/memory_budget.hpp"

#include <memory>
#include <string>

namespace troupe::net {

/// Bytes that any number of connections send without a copy.
using shared_bytes = std::shared_ptr<const std::string>;

/// The limits on what clients may take of a node, and how much they have taken. All ports but that for
/// monitoring share one, so that a further protocol adds nothing to the limits. It must be owned by a shared
/// pointer. For the thread of the event loop.
struct node_budget : std::enable_shared_from_this<node_budget> {
  memory_budget memory{0, config::default_limits.requests_in_flight_bytes};
  std::size_t in_flight_max = config::default_limits.requests_in_flight; ///< requests without an answer
  std::size_t connections_max = config::default_limits.connections;
  std::size_t connections = 0; ///< open
  loop_turns turns = {};

  /// Adds the bytes to `memory.used`, even beyond the limit, until the last copy of the result is destroyed.
  std::shared_ptr<const void> charge(std::size_t bytes) {
    memory.used += bytes;
    return {this, [self = shared_from_this(), bytes](const void*) { self->memory.used -= bytes; }};
  }
  /// Makes the string shareable. Its size is added to `memory.used` once, even beyond the limit, until the
  /// last copy of the result is destroyed.
  shared_bytes share(std::string&& bytes) {
    memory.used += bytes.size();
    return {new std::string{std::move(bytes)}, [self = shared_from_this()](const std::string* shared) {
              self->memory.used -= shared->size();
              delete shared;
            }};
  }
};

} // namespace troupe::net
