#pragma once

// The state machine of a client: calls go in and requests come out, answers go in and results come out. It
// stamps writes with a session, sends requests again where that is safe, and knows for each call whether it
// can have been applied. Pure: time is an argument, connections are numbers, no CAF.
//
// A write keeps its stamp through all attempts, so it is applied at most once (Raft dissertation §6.3). A
// write fails as `unavailable` only if every attempt was refused as certainly not applied; otherwise it fails
// as `outcome_unknown`.

#include "client/call.hpp"
#include "client/lease_origins.hpp"
#include "client/session_log.hpp"
#include "command/limits.hpp"

#include <deque>
#include <map>
#include <optional>
#include <set>
#include <vector>

namespace troupe::client {

struct call_tracker_options {
  /// Most open calls; further calls fail as unavailable.
  std::size_t calls_max = 16'384;
  /// Most bytes of open writes; further writes fail as unavailable.
  std::size_t bytes_max = 256 * 1024 * 1024;
  /// Limits for requests that are sent and not answered, and their bytes. One request is sent even if it is
  /// larger.
  std::size_t window_requests = limits::session_results_max;
  std::size_t window_bytes = 32 * 1024 * 1024;
  /// Watches that wait at the node at once, in addition to the other requests; further ones fail as
  /// unavailable.
  std::size_t watches_max = 2'048;
  /// Limit for the bytes of writes in one batch. One write is sent even if it is larger.
  std::size_t batch_bytes = 2 * 1024 * 1024;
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

/// Tracks the open calls of one client. All times are milliseconds of one monotonic clock, never negative.
class call_tracker {
public:
  using call_id = std::uint64_t;
  using link_id = std::uint64_t; ///< a connection to a node; never 0, never reused

  explicit call_tracker(call_tracker_options options = {}) : options_(options) {}

  /// Accepts a call. drain_finished() returns its result exactly once, at most timeout_ms + grace_ms later if
  /// expire() is called often enough.
  call_id submit(call c, std::int64_t now_ms);

  /// Sends all further requests over this link. Requests already sent over other links stay there.
  void link_up(link_id link, std::int64_t now_ms);
  /// The link is closed. `why` is a message for users.
  void link_down(link_id link, const std::string& why);
  /// Sets the message for calls that end because there was no link.
  void set_last_error(std::string why) { last_error_ = std::move(why); }
  /// The last error, used as the message for calls that end without an answer.
  const std::string& last_error() const { return last_error_; }
  link_id link() const { return link_; }

  /// Returns the next batch of requests, to be sent over link() immediately; empty when there is nothing to
  /// send now.
  std::vector<request> next_batch(std::int64_t now_ms);
  /// What a batch of answers over link() says about its node; call it before receive(). `cluster` may be
  /// none. If it differs from cluster(), the session ends, writes that were sent fail, leases count as gone,
  /// and watches are answered as compacted.
  void node_answered(feature_level level, cluster_id cluster);
  /// The last one that a node has named.
  cluster_id cluster() const { return cluster_; }
  void receive(std::vector<answer> answers, std::int64_t now_ms);
  /// Ends calls and own requests whose deadline has passed.
  void expire(std::int64_t now_ms);

  struct finished_call {
    call_id id;
    call_result result;
  };
  std::vector<finished_call> drain_finished() { return std::exchange(finished_, {}); }

  /// Requests the cluster status from the current node with the next batch, before any call.
  void ask_status() { status_wanted_ = true; }
  /// Returns and clears the last status received.
  std::optional<cluster_status> drain_status() { return std::exchange(status_, std::nullopt); }
  /// Returns and clears whether the current node cannot serve requests or does not answer, so that the client
  /// should switch to another one.
  bool clear_node_failed() { return std::exchange(node_failed_, false); }

  /// Whether a request that another node could answer has waited on the current link for a quarter of its
  /// timeout, while no call was answered over that link.
  bool node_too_slow(std::int64_t now_ms) const;
  /// Moves the requests that any node can answer from this link to the current one. Requests that only the
  /// old node can answer, and slow ones, stay there.
  void move_calls(link_id from);
  /// Whether a call waits for an answer over this link.
  bool waits_on(link_id link) const;

  /// Ends all calls. If a session is open, the next batch contains the request to close it.
  void close(std::int64_t now_ms);
  /// Whether nothing is left to wait for.
  bool idle() const { return calls_.empty() && !closing_ && !close_request_; }
  /// Whether expire() and next_batch() have to be called again soon.
  bool busy() const { return !idle() || status_request_ || open_request_; }

private:
  struct open_call {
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
  };
  using call_map = std::map<call_id, open_call>;

  /// A request of the tracker itself, not of a caller.
  struct own_request {
    std::uint64_t id = 0;
    link_id link = 0;
    std::int64_t sent_ms = 0;
    std::int64_t deadline_ms = 0;
    explicit operator bool() const { return id != 0; }
  };

  request begin_own(own_request& own, decltype(request::body) body, std::int64_t now_ms);
  void add_own_requests(std::vector<request>& out, std::int64_t now_ms);
  static bool changes_something(const open_call& c);
  bool prepare(open_call& c);
  request request_of(const open_call& c, std::int64_t now_ms);
  bool transmit(std::set<call_id>& waiting, std::vector<request>& out, std::size_t& bytes,
                std::int64_t now_ms);
  bool receive_own(answer& a, std::int64_t now_ms);
  void opened(const answer& a, std::int64_t now_ms);
  void on_result(call_map::iterator place, command_result& r, std::int64_t now_ms);
  void on_refusal(call_map::iterator place, refusal& r, std::int64_t now_ms);
  void retry(call_map::iterator place, std::int64_t now_ms);
  void forget_attempt(open_call& c);
  void give_up(call_map::iterator place, const std::string& why);
  void fail(call_map::iterator place, failure_kind kind, std::string detail);
  void finish(call_map::iterator place, call_result result);
  void pause(std::int64_t until_ms) { paused_until_ms_ = std::max(paused_until_ms_, until_ms); }
  std::int64_t transfer_ms() const;

  // call_clusters.cpp
  /// Whether the node of the current link has yet to say if it is of the same cluster as the one before.
  bool awaits_cluster() const { return cluster_ && !node_checked_; }
  bool is_of_former_cluster(const open_call& c) const { return c.cluster && c.cluster != cluster_; }
  void learn_cluster(const answer& to_status, std::int64_t now_ms);
  void node_belongs_to(cluster_id cluster);
  /// Whether the call cannot be sent before more is known about the node.
  bool must_wait(const open_call& c) const;
  /// The result of a call that must not be sent, because of the leases that it names.
  std::optional<call_result> result_for_former_leases(const open_call& c) const;
  /// The result of a call that the node would drop without an answer.
  std::optional<call_result> result_for_old_node(const open_call& c) const;
  /// Leaves out of a request what the node or its cluster would not understand.
  void fit_to_node(const open_call& c, request& r) const;
  void report_replaced_cluster(const open_call& c, answer& a) const;

  call_tracker_options options_;
  session_log session_;
  lease_origins leases_;
  cluster_id cluster_;
  call_map calls_;
  /// Calls to be sent, oldest first. Stamped writes always precede those without a stamp.
  std::set<call_id> waiting_writes_;
  std::set<call_id> waiting_others_;
  std::set<std::pair<std::int64_t, call_id>> deadlines_;
  std::map<std::uint64_t, call_id> requests_; ///< call by request id, for attempts without an answer
  std::size_t bytes_ = 0;                     ///< of writes in calls_
  std::size_t window_bytes_ = 0;              ///< of writes in requests_
  std::size_t watches_ = 0;                   ///< in calls_
  std::size_t sent_watches_ = 0;              ///< in requests_

  link_id link_ = 0;             ///< 0: none
  std::int64_t answered_ms_ = 0; ///< when link_ came up or last answered a call
  feature_level node_level_ = 0; ///< that the node of link_ knows; 0: it has not answered yet
  bool node_checked_ = false;    ///< the node of link_ has named its cluster, or cannot
  std::int64_t paused_until_ms_ = 0;
  own_request open_request_;
  own_request status_request_;
  own_request close_request_;
  bool status_wanted_ = false;
  bool closing_ = false; ///< the session still has to be closed
  bool node_failed_ = false;
  std::optional<cluster_status> status_;
  std::string last_error_ = "no node has been reached yet";
  std::vector<finished_call> finished_;
  std::uint64_t last_call_ = 0;
  std::uint64_t last_request_ = 0;
};

} // namespace troupe::client
