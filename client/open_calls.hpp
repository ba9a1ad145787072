#pragma once

// The calls of a client that have no result yet, within its limits. Each has a deadline, and either waits to
// be sent or has one attempt that waits for its answer. Pure.

#include "client/call.hpp"
#include "command/limits.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <vector>

namespace troupe::client {

using call_id = std::uint64_t;
using link_id = std::uint64_t; ///< a connection to a node; never 0, never reused

struct call_tracker_options {
  /// Most open calls; further calls fail as unavailable.
  std::size_t calls_max = 16'384;
  /// Most bytes of open writes and searches; further ones fail as unavailable.
  std::size_t bytes_max = std::size_t{256} << 20;
  /// Limits for requests that are sent and not answered, and their bytes. One request is sent even if it is
  /// larger.
  std::size_t window_requests = limits::session_results_max;
  std::size_t window_bytes = std::size_t{32} << 20;
  /// Watches that wait at the node at once, in addition to the other requests; further ones fail as
  /// unavailable.
  std::size_t watches_max = 2'048;
  /// Limit for the bytes of writes and searches in one batch. One is sent even if it is larger.
  std::size_t batch_bytes = std::size_t{2} << 20;
  /// How long after a request's deadline the client still waits for the node's answer.
  std::int64_t grace_ms = 200;
  /// Timeout of the tracker's own requests: opening or closing a session, and reading the status.
  std::int64_t own_timeout_ms = 3'000;
  /// A session that has been idle for this long is replaced by a new one.
  std::int64_t session_idle_ms = limits::session_idle_ms / 2;
  /// A node counts as slow only when the writes in flight could have been replicated at this speed. Sending
  /// them again to another node would add to the load of a slow network.
  std::size_t slow_bytes_per_ms = 250;
};

struct open_call {
  call_id id = 0;
  call_body body;
  std::optional<write_request> command; ///< `body` of a write, stamped and encoded
  std::int64_t deadline_ms = 0;
  std::size_t bytes = 0;
  bool writes = false;
  bool watches = false;
  std::int64_t wait_ms = 0;         ///< of a watch
  bool embed = false;               ///< of a write
  bool bound_to_node = false;       ///< continues a search whose results one node keeps, so no other
                                    ///< node can answer it
  bool sent = false;                ///< has been sent at least once
  std::int64_t node_timeout_ms = 0; ///< how long to wait for one node before trying another; 0: until the
                                    ///< deadline
  cluster_id cluster;               ///< of a watch
  std::optional<session_stamp> stamp;
  unsigned unresolved_attempts = 0; ///< attempts of a change that were sent and not refused as certainly
                                    ///< not applied
  std::uint64_t request = 0; ///< request id of the attempt that waits for its answer; 0: the call waits to
                             ///< be sent
  link_id link = 0;          ///< of that attempt
  std::int64_t sent_ms = 0;  ///< of that attempt
  std::string first_overload; ///< the detail of that refusal

  /// Whether the outcome is unknown when no answer arrives.
  bool changes_something() const {
    return writes || std::holds_alternative<member_request>(body) ||
           std::holds_alternative<transfer_request>(body);
  }
};

class open_calls {
public:
  explicit open_calls(const call_tracker_options& options) : options_(options) {}

  /// The call waits to be sent. Returns why it is refused instead.
  std::optional<failure> add(call_id id, call c, std::int64_t now_ms);
  void remove(open_call& c);
  bool fits_window(const open_call& c) const;
  void begin_attempt(open_call& c, std::uint64_t request, link_id link, std::int64_t now_ms);
  /// Forgets the attempt, if there is one.
  void send_again(open_call& c);
  /// A call that is to be given up, or null. One with an attempt gets the grace period.
  open_call* next_expired(std::int64_t now_ms);

  open_call& at(call_id id) { return calls_.at(id); }
  const open_call& at(call_id id) const { return calls_.at(id); }
  /// Null if the attempt was forgotten.
  open_call* of_request(std::uint64_t request);
  /// Oldest first. Stamped writes always precede those without a stamp.
  const std::set<call_id>& waiting_writes() const { return waiting_writes_; }
  const std::set<call_id>& waiting_others() const { return waiting_others_; }
  /// Calls use(open_call&), which may remove that call.
  void each(auto use) {
    for (auto next = calls_.begin(); next != calls_.end();)
      use(next++->second);
  }
  bool any_attempt(auto matches) const {
    return std::ranges::any_of(requests_, [&](auto& sent) { return matches(at(sent.second)); });
  }
  bool empty() const { return calls_.empty(); }
  bool has_watches() const { return watches_ > 0; }
  /// How long the writes in flight may hold up an answer.
  std::int64_t transfer_ms() const {
    return static_cast<std::int64_t>(window_bytes_ / options_.slow_bytes_per_ms);
  }

private:
  std::set<call_id>& queue_of(const open_call& c) { return c.writes ? waiting_writes_ : waiting_others_; }
  void forget_attempt(open_call& c);

  call_tracker_options options_;
  std::map<call_id, open_call> calls_;
  std::set<call_id> waiting_writes_;
  std::set<call_id> waiting_others_;
  std::set<std::pair<std::int64_t, call_id>> deadlines_;
  std::map<std::uint64_t, call_id> requests_; ///< call by request id, for attempts without an answer
  std::size_t bytes_ = 0;                     ///< of calls_
  std::size_t window_bytes_ = 0;              ///< of requests_
  std::size_t watches_ = 0;                   ///< in calls_
  std::size_t sent_watches_ = 0;              ///< in requests_
};

} // namespace troupe::client
