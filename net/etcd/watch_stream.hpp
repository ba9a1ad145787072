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
  /// etcd waits ten minutes. But a client resumes from the last revision that it was told, and troupe keeps
  /// five minutes of history.
  static constexpr std::chrono::seconds notify_interval{5};

  watch_stream(etcd_context& context, rpc_call& call) : handler(context, call) { end_without_leader(); }
  ~watch_stream() override;

  void on_message(std::string_view bytes) override;
  void on_half_close() override;
  void on_writable() override;

private:
  /// Of a response that refuses a watch, or is for all watches.
  static constexpr std::int64_t no_watch = -1;

  class sink;
  struct watch {
    std::int64_t id = 0; ///< the client's
    watch_request wanted;
    event_kinds kinds;
    bool notify = false;
    bool fragment = false;
    bool is_before_all = false;    ///< its first revision is negative, which etcd takes for a compacted one
    bool from_empty_store = false; ///< it begins at etcd's first revision
    watch_id feed = 0;             ///< the front end's
    revision_t created;            ///< the newest revision at that time
    revision_t complete;           ///< the client has all events up to this revision
    bool stalled = false;          ///< waits until the client has read more
    std::optional<watch_update> held = {}; ///< events after the revision of a progress response to come
    request_id reading = 0;                ///< open for it in place of a feed
    std::optional<frontend::clock::time_point> filtered_since = {};

    /// For an update whose events are all filtered out: whether that has been so for notify_interval.
    bool only_filtered_lately();
    /// It begins at a revision that may not exist yet, so `complete` is none that the client may be told.
    bool is_ahead_of(revision_t newest) const {
      return complete + 1 == wanted.from && complete > std::max(newest, created);
    }
  };

  /// A linearizable read, or a stale one while the node has no quorum.
  void read_newest(request asked, const std::function<void(answer_body&)>& then);
  void create(const pb::WatchCreateRequest& asked);
  void begin(watch&& next, const query_result& history);
  void follow(watch& one);
  void refuse_creation(revision_t now, const std::string& reason);
  void cancel(std::int64_t id);
  void request_done();
  void go_on();

  void on_update(watch& one, watch_update&& update);
  void on_end(watch& one, const answer_body& why);
  void resume(watch& one);
  void send_events(const watch& one, shared_bytes events);
  void stop_feeding(const watch& one);
  void end(std::int64_t id, const pb::WatchResponse& last);
  pb::WatchResponse response_for(std::int64_t id, revision_t revision);

  request history_request(const watch_request& wanted, revision_t from, consistency mode) const;
  template <class Result, class Then>
  void read_for(watch& one, request&& asked, Then then);
  void check_history(watch& one);
  void follow_if_possible(watch& one, const query_result& history);
  void send_without_previous(watch& one, revision_t at);
  void end_compacted(std::int64_t id, revision_t first_kept, const std::string& reason);

  request peek_of(const watch& one) const;
  void begin_progress();
  void confirm_progress(std::int64_t from_id);
  void confirm_progress_soon(std::int64_t from_id);
  void end_progress();
  void hold_back(watch& one, watch_update&& update);

  std::map<std::int64_t, watch> watches_;
  std::vector<std::int64_t> stalled_;
  std::int64_t next_id_ = 0;
  revision_t announced_; ///< the newest revision in a header so far
  bool busy_ = false;    ///< with a request
  bool half_closed_ = false;
  std::optional<revision_t> progress_; ///< of the progress response to come
  timer progress_timer_;
};

} // namespace troupe::net::etcd
