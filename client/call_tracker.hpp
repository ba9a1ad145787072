#pragma once

// The state machine of a client: calls go in and requests come out, answers go in and results come out. It
// stamps writes with a session, sends requests again where that is safe, and knows for each call whether it
// can have been applied. Pure: time is an argument, connections are numbers, no CAF.
//
// A write keeps its stamp through all attempts, so it is applied at most once (Raft dissertation §6.3). A
// write fails as `unavailable` only if every attempt was refused as certainly not applied; otherwise it fails
// as `outcome_unknown`.

#include "client/failure_reason.hpp"
#include "client/linked_node.hpp"
#include "client/open_calls.hpp"
#include "client/session_log.hpp"

#include <optional>
#include <vector>

namespace troupe::client {

/// Tracks the open calls of one client. All times are milliseconds of one monotonic clock, never negative.
class call_tracker {
public:
  explicit call_tracker(call_tracker_options options = {}) : options_(options), calls_(options) {}

  /// Accepts a call. drain_finished() returns its result exactly once, at most timeout_ms + grace_ms later if
  /// expire() is called often enough.
  call_id submit(call c, std::int64_t now_ms);

  /// Sends all further requests over this link. Requests already sent over other links stay there.
  void link_up(link_id link, std::int64_t now_ms);
  /// The link is closed. `why` is a message for users.
  void link_down(link_id link, const std::string& why);
  /// Sets the message for calls that end because there was no link.
  void set_last_error(std::string why) { reason_.set(std::move(why)); }
  /// The last error, used as the message for calls that end without an answer.
  const std::string& last_error() const { return reason_.text(); }
  /// The level at which requests are encoded: the node's, or the oldest one until it has answered.
  feature_level level() const { return std::max(node_.level(), client_level_oldest); }
  link_id link() const { return link_; }

  /// Returns the next batch of requests, to be sent over link() immediately; empty when there is nothing to
  /// send now.
  std::vector<request> next_batch(std::int64_t now_ms);
  /// What a batch of answers over link() says about its node; call it before receive(). `cluster` may be
  /// none. If it differs from cluster(), the session ends, writes that were sent fail, leases count as gone,
  /// and watches are answered as compacted.
  void node_answered(feature_level level, cluster_id cluster);
  /// The node of link() is below client_level_oldest. All calls fail, since waiting would not help.
  void node_is_too_old(const std::string& why);
  /// The last one that a node has named.
  cluster_id cluster() const { return node_.cluster(); }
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
  bool waits_on(link_id link) const {
    return calls_.any_attempt([link](auto& c) { return c.link == link; });
  }

  /// Ends all calls. If a session is open, the next batch contains the request to close it.
  void close(std::int64_t now_ms);
  /// Whether nothing is left to wait for.
  bool idle() const { return calls_.empty() && !closing_ && !close_request_; }
  /// Whether expire() and next_batch() have to be called again soon.
  bool busy() const { return !idle() || status_request_ || open_request_; }

private:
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
  bool prepare(open_call& c);
  request request_of(const open_call& c, std::int64_t now_ms);
  bool transmit(const std::set<call_id>& waiting, std::vector<request>& out, std::size_t& bytes,
                std::int64_t now_ms);
  bool receive_own(answer& a, std::int64_t now_ms);
  void opened(const answer& a, std::int64_t now_ms);
  void on_result(open_call& c, command_result& r, std::int64_t now_ms);
  void on_refusal(open_call& c, refusal& r, std::int64_t now_ms);
  void retry(open_call& c, std::int64_t now_ms);
  void give_up(open_call& c, const std::string& why);
  void fail(open_call& c, failure_kind kind, std::string detail);
  void finish(open_call& c, call_result result);
  void pause(std::int64_t until_ms) { paused_until_ms_ = std::max(paused_until_ms_, until_ms); }
  void pause_if_without_cluster(const answer& to_status, std::int64_t now_ms);
  void node_belongs_to(cluster_id cluster);

  call_tracker_options options_;
  session_log session_;
  open_calls calls_;
  linked_node node_;
  link_id link_ = 0;             ///< 0: none
  std::int64_t answered_ms_ = 0; ///< when link_ came up or last answered a call
  std::int64_t paused_until_ms_ = 0;
  own_request open_request_;
  own_request status_request_;
  own_request close_request_;
  bool status_wanted_ = false;
  bool closing_ = false; ///< the session still has to be closed
  bool node_failed_ = false;
  std::optional<cluster_status> status_;
  failure_reason reason_;
  std::vector<finished_call> finished_;
  std::uint64_t last_call_ = 0;
  std::uint64_t last_request_ = 0;
};

} // namespace troupe::client
