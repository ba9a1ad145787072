#pragma once

// Watch/Watch: one stream with any number of watches. Its requests are carried out one after the other.
// watch_stream.cpp creates, feeds and ends the watches; watch_progress.cpp answers progress requests;
// watch_history.cpp deals with compaction.

#include "net/etcd/handler.hpp"
#include "net/etcd/translation/watch_events.hpp"

#include <map>

namespace troupe::net::etcd {

class watch_stream final : public handler {
public:
  using request_type = pb::WatchRequest;
  /// How long a watch with `progress_notify` goes without events before the client is told its revision. etcd
  /// waits ten minutes. But a client resumes from the last revision that it was told, and by default troupe
  /// keeps five minutes of history.
  static constexpr std::chrono::seconds notify_interval{5};

  watch_stream(etcd_context& context, rpc_call& call) : handler(context, call) { end_without_leader(); }
  /// Calls stop_feeding() for each watch. The client is sent nothing.
  ~watch_stream() override;

  /// Begins a create, cancel or progress request, and pauses reading until request_done(). A message that is
  /// none of these is ignored. One that parse() refuses ends the stream.
  void on_message(std::string_view bytes) override;
  /// Notes that the client sends no more requests. Its watches go on; the call is finished once none is left
  /// and no request is in progress.
  void on_half_close() override;
  /// Resumes the feeds of the stalled watches, and calls go_on().
  void on_writable() override;

private:
  /// The watch id in a response that refuses a watch, or that is for all watches.
  static constexpr std::int64_t no_watch = -1;

  /// Passes the updates of one watch of the front end, its feed, to on_update() and on_end().
  class sink;
  struct watch {
    std::int64_t id = 0; ///< as the client knows it
    watch_request wanted;
    event_kinds kinds;
    bool notify = false;                   ///< the client has set `progress_notify`
    bool fragment = false;                 ///< the client accepts large responses in fragments
    bool is_before_all = false;            ///< its first revision is negative, which etcd treats as compacted
    bool from_empty_store = false;         ///< it begins at etcd's first revision
    watch_id feed = 0;                     ///< the watch of the front end that supplies its events
    revision_t created;                    ///< the newest revision when the watch was created
    revision_t complete;                   ///< the client has all events up to this revision
    bool stalled = false;                  ///< its feed is not resumed until the client has read more
    std::optional<watch_update> held = {}; ///< events after `progress_`, kept until end_progress()
    request_id reading = 0;                ///< the open request of read_for(); 0: none
    /// Since when its updates have had only events that `kinds` filters out.
    std::optional<frontend::clock::time_point> filtered_since = {};

    /// Notes an update whose events are all filtered out, and returns whether all updates have been so for
    /// notify_interval.
    bool only_filtered_lately();
    /// Returns whether the watch still waits for a first revision in the future, so that `complete` is beyond
    /// `newest` and may not exist yet. The client must not be told such a revision.
    bool is_ahead_of(revision_t newest) const {
      return complete + 1 == wanted.from && complete > std::max(newest, created);
    }
  };

  /// Submits a linearizable read, and calls `then` with the answer. Makes it a stale read if no leader is
  /// known, or repeats it as one after an outage or a second without an answer. `asked` must hold a
  /// read_request. `then` may get a refusal.
  void read_newest(request asked, const std::function<void(answer_body&)>& then);
  /// Begins a create request: reads the range's history, which checks the permission, and goes on with
  /// begin(). A caller who is not authenticated or not permitted has the watch refused; other failures end
  /// the stream.
  void create(const pb::WatchCreateRequest& asked);
  /// Completes a create request: confirms the watch to the client and starts it, or ends it as compacted. A
  /// watch with the id 0 gets the next free one. Refuses an empty range, keys that are too long, and an id
  /// that is in use.
  void begin(watch&& next, const query_result& history);
  /// Starts the feed of the watch, for the events after `complete`. Cancels the watch if the node has too
  /// many, which destroys `one`.
  void follow(watch& one);
  /// Answers a create request with a response that has both `created` and `canceled`, the revision `now` and
  /// `reason` as `cancel_reason`, and completes the request. The stream stays open.
  void refuse_creation(revision_t now, const std::string& reason);
  /// Ends a watch at the client's request. An unknown id gets no response.
  void cancel(std::int64_t id);
  /// Marks the client's current request as complete, and calls go_on().
  void request_done();
  /// Lets the next request in, unless one is in progress or the call is congested. Finishes the call instead
  /// if the client has closed its side and no watch is left.
  void go_on();

  /// Sends the events of an update, or a progress notification if one is due, and resumes the feed. An update
  /// that goes beyond `progress_` is passed to hold_back() instead.
  void on_update(watch& one, watch_update&& update);
  /// Handles the end of a feed, or the refusal of a read for the watch. After a compaction it calls
  /// check_history(). Events that cannot be sent (a watch_result with a `detail`) end the watch as compacted,
  /// and a lost permission cancels it. Any other refusal ends the whole stream. `why` must hold a
  /// watch_result or a refusal. `one` may be destroyed when this returns.
  void on_end(watch& one, const answer_body& why);
  /// Asks the feed for its next update. While the call is congested, marks the watch as stalled instead, and
  /// on_writable() tries again.
  void resume(watch& one);
  /// Sends `events`, a result of encode_events() that must not be null, in a response with the revision
  /// `one.complete`; sends nothing if it is empty. If the watch has `fragment`, it is split into responses
  /// with at most `request_bytes_max` of events each, as by fragment_events().
  void send_events(const watch& one, shared_bytes events);
  /// Cancels the feed and the open read of a watch, and takes it out of the metric. Call it once for each
  /// watch.
  void stop_feeding(const watch& one);
  /// Removes the watch, which must exist, and sends `last` as its final response. References to the watch are
  /// invalid afterwards. Then calls go_on(), which may finish the call.
  void end(std::int64_t id, const pb::WatchResponse& last);
  /// Returns a response with only the watch id and a header for `revision`. Raises `announced_` to that
  /// revision.
  pb::WatchResponse response_for(std::int64_t id, revision_t revision);

  /// Returns a read of the watched range that checks the permission and reports the newest and the compacted
  /// revision. If `from` is compacted, it also asks for query_result::compacted_writes.
  request history_request(const watch_request& wanted, revision_t from, consistency mode) const;
  /// Submits a read for one watch, which runs beside the client's requests, and calls then(watch&, Result&)
  /// with the answer, whose `code` it has to check. A refusal goes to on_end() instead. Neither is called if
  /// the watch ends before.
  template <class Result, class Then>
  void read_for(watch& one, request&& asked, Then then);
  /// Reads how much history this node has for the watch, and goes on with follow_if_possible(). `one` may be
  /// destroyed when this returns.
  void check_history(watch& one);
  /// Continues the watch after `complete` if it can be shown to miss no event, and otherwise ends it as
  /// compacted, which destroys `one`. If only the previous values of its next revision are gone, those events
  /// are sent without them. If the events are gone too, it can go on when no client has compacted beyond that
  /// revision and the range has not been written from it on. It can also go on, unless it wants previous
  /// values, when that revision's puts are the only such writes: they are then read from the keys and
  /// sent as events, if they fit in one page.
  void follow_if_possible(watch& one, const query_result& history);
  /// Sends the events of `at`, which must be the revision after `one.complete`, without previous values, and
  /// then starts the feed. A client has compacted to this revision, so the values that it replaced are gone.
  void send_without_previous(watch& one, revision_t at);
  /// Ends the watch with etcd's response for a compacted revision. `first_kept` is sent as
  /// `compact_revision`: a watch from there on would succeed. `reason` is sent as `cancel_reason`, and may be
  /// empty.
  void end_compacted(std::int64_t id, revision_t first_kept, const std::string& reason);

  /// Returns a request for the watch's events after `complete`, which the node answers at once, also without
  /// a leader.
  request peek_of(const watch& one) const;
  /// Begins a progress request: sets `progress_` to the newest revision, and goes on with confirm_progress().
  /// The client gets no response if there is no watch, the read fails, or a watch begins in the future; it
  /// then asks again.
  void begin_progress();
  /// Checks that each watch with an id from `from_id` on has sent all events up to `progress_`, and then
  /// sends the progress response. It asks the node about those that are behind, because the feed of a quiet
  /// watch is silent for seconds. Gives up without a response if such a watch is stalled or has an open
  /// read_for(), or if asking fails. Either way it ends with end_progress(). Precondition: `progress_` is
  /// set.
  void confirm_progress(std::int64_t from_id);
  /// Calls confirm_progress() after a short pause, in which a watch can catch up.
  void confirm_progress_soon(std::int64_t from_id);
  /// Completes the progress request, answered or not, and sends the events that were held back.
  void end_progress();
  /// Sends the events of the update up to `progress_`, and keeps the others in watch::held. The feed waits
  /// until end_progress(). Precondition: `progress_` is set.
  void hold_back(watch& one, watch_update&& update);

  std::map<std::int64_t, watch> watches_;
  std::vector<std::int64_t> stalled_; ///< the ids of the watches that wait for on_writable()
  std::int64_t next_id_ = 0;          ///< where the search for a free watch id begins
  revision_t announced_;              ///< the newest revision in a header so far
  bool busy_ = false;                 ///< a request of the client is in progress
  bool half_closed_ = false;
  std::optional<revision_t> progress_; ///< the revision of the progress response that is being prepared
  timer progress_timer_;
};

} // namespace troupe::net::etcd
