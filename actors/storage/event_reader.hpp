#pragma once

// The storage actor's part of watching: requests of one watch hub for what happened after a revision.

#include "actors/messages/storage_messages.hpp"
#include "base/deadline.hpp"

#include <caf/typed_response_promise.hpp>

#include <map>
#include <optional>

namespace troupe {

/// One request with `wait` and one without are open at a time: a new one of the same kind takes the place of
/// the old one, whose sender has ended.
class event_reader {
public:
  using events_promise = caf::typed_response_promise<storage::event_batch>;
  using position_promise = caf::typed_response_promise<position>;

  /// `work`: key versions that the actor reads from the history before it handles the next message.
  event_reader(storage::watch_kind kind, std::size_t work) : kind_(kind), work_(work) {}

  storage::watch_kind kind() const { return kind_; }

  void ask(events_promise promise, const events_request& what, storage::state_machine& machine);
  void ask(position_promise promise, const position_request& what, storage::state_machine& machine);
  /// Keeps the changes after this revision for ten seconds, or until the next call. A hub that cannot keep up
  /// must not fill the memory, so what was compacted 10 to 20 seconds ago is not kept.
  void keep(std::optional<revision_t> after, storage::state_machine& machine);

  /// Entries were applied, or a snapshot has replaced the state.
  void applied(storage::state_machine& machine);
  void time_passed(std::int64_t now_ms, storage::state_machine& machine);

  /// Whether a request needs a walk through the history, or may meet many changes. Then prepare() has to be
  /// called until it is done.
  bool prepares() const { return (past_ && past_->prepares) || (live_ && live_->prepares); }
  /// Takes about a millisecond with the usual `work`. If it returns a request, find its events, which may
  /// take long, and call found() next.
  std::optional<events_request> prepare(storage::state_machine& machine);
  void found(const events_request& what, storage::event_batch batch);

private:
  struct open_request {
    events_promise promise;
    events_request what;
    bool prepares = false;
    bool has_skipped = false; ///< what.after has moved past revisions of other keys
  };

  bool is_prepared(open_request& r, storage::state_machine& machine);
  void answer(std::optional<open_request>& from, storage::state_machine& machine);
  void answer(position_promise& promise, storage::state_machine& machine);
  void report_skipped(storage::state_machine& machine);
  void begin_to_keep(storage::state_machine& machine);

  storage::watch_kind kind_;
  std::size_t work_;
  /// Waits for the next revision. If a snapshot brings it, its changes have to be found.
  std::optional<open_request> live_;
  std::optional<open_request> past_; ///< waits until its changes are found
  std::multimap<index_t, position_promise> positions_;
  std::optional<revision_t> kept_after_;
  deadline kept_until_;
  deadline next_sample_;
  revision_t sampled_;                      ///< the compacted revision, noted every ten seconds
  revision_t given_up_;                     ///< the sample before
  std::optional<deadline> past_used_until_; ///< then the table of past changes is released
  std::int64_t now_ms_ = 0;
};

} // namespace troupe
