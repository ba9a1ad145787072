#pragma once

// The requests of one operation of the blocking client, such as taking a lock, under the caller's deadline.

#include "client/client.hpp"
#include "client/request_calls.hpp"

#include <chrono>
#include <cstdint>
#include <utility>

namespace troupe::client {

/// Belongs to one thread, and must not outlive its client.
class bounded_calls {
public:
  /// A request gets this long even if the deadline is nearer, so that a caller who will not wait still gets
  /// an answer.
  static constexpr std::int64_t request_min_ms = 1'000;

  /// `until_ms`: a time of client/clock.hpp. The timeout of the client applies, too.
  explicit bounded_calls(client& store, std::int64_t until_ms = INT64_MAX)
      : store_(store), until_ms_(until_ms) {}

  /// Takes the requests of the store actor, and returns their answers.
  template <class Done, class Request>
  result<Done> ask(Request what) {
    auto asked = call_of(std::move(what));
    if (!asked) return asked.error();
    return done_of<Done>(perform(*std::move(asked)));
  }
  /// As client::hold_lease().
  result<held_lease> hold_lease(std::chrono::milliseconds ttl);

  /// The cluster that the client talked to at the end of the last request; none if no node has named it.
  cluster_id cluster() const { return cluster_; }
  /// Whether the client has ever reached a cluster, so that its addresses are right.
  bool reached() const { return answered_ || cluster_; }

private:
  call_result perform(call what);

  client& store_;
  std::int64_t until_ms_;
  cluster_id cluster_;
  bool answered_ = false;
};

/// The time at which a wait that begins now is over; INT64_MAX: never.
std::int64_t deadline_after(std::optional<std::chrono::milliseconds> wait);

} // namespace troupe::client
