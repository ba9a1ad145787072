#pragma once

// What the parts of the indexer share: the actor, its time, and the index behind its gate.

#include "actors/search/index_backlog.hpp"
#include "actors/search/index_gate.hpp"
#include "actors/search/indexer_actor.hpp"
#include "actors/search/long_changes.hpp"
#include "actors/search/merged_grants.hpp"
#include "actors/search/pending_searches.hpp"

#include <set>

namespace troupe {

class indexer_context {
public:
  using change_action = std::function<void(search::catalog&)>;

  /// Makes a context without an index: replace_index() has to come before any use of that. Without
  /// indexer_options::own_threads, turns are unlimited.
  indexer_context(indexer_pointer self, indexer_options options);

  indexer_pointer self() const { return self_; }
  const indexer_options& options() const { return *options_; }
  const std::shared_ptr<const indexer_options>& shared_options() const { return options_; }
  /// Call run_gate() after its events.
  index_gate& gate() { return gate_; }
  /// Runs the actions that the gate has. Within one of them it does nothing, because the outer call goes on.
  void run_gate();
  long_changes& worker() { return worker_; }
  granted_keys::shared_ranges readable_by(const storage::access_rights& rights) {
    return grants_.of(rights.read);
  }
  /// Starts the saver, linked to the indexer, and returns its handle.
  template <class Behavior>
  auto spawn(Behavior behavior) const {
    return spawn_for_indexer(self_, *options_, behavior, options_, indexer_actor{self_});
  }

  /// Returns the steady time as of the last tick or batch of searches.
  std::int64_t now_ms() const { return now_ms_; }
  /// Returns the steady time now, in milliseconds, or now_ms() if the options have no clock.
  std::int64_t time() const { return options_->now_ms ? options_->now_ms() : now_ms_; }
  /// Advances now_ms(). An earlier time is ignored.
  void note_time(std::int64_t ms) { now_ms_ = std::max(now_ms_, ms); }

  /// Returns the index, for the indexer's own thread. The engines of the parts that are lent to worker() must
  /// not be read.
  const search::catalog& index() const { return *index_; }
  /// Returns the index for a reader that the gate has let in.
  std::shared_ptr<const search::catalog> shared_index() const { return index_; }
  /// Replaces the index at once. Open readers keep the former one until they end.
  void replace_index(std::shared_ptr<search::catalog> index) { index_ = std::move(index); }
  /// Calls `action` with the index when nobody reads these parts, which may be at once. The index may be
  /// changed only in such an action.
  void change(change_action action, index_gate::changed_parts parts = search::part_set::all);
  /// Like change() of all parts, but slow searches that it spares only pause; see index_gate::rearrange().
  void rearrange(change_action action, index_gate::spares_parts spares);
  /// Calls `work` with the index, and afterwards `then`. If `is_long`, the index worker does the work, as in
  /// long_changes::run(); otherwise both are called at once. Call it from a change of these parts.
  void do_work(bool is_long, const search::part_set& parts, const change_action& work,
               const std::function<void()>& then);
  /// Queues a function to be called after the messages that have arrived, so that long work can go in steps.
  void later(std::function<void()> step);
  /// Handles a merge_index message: calls one function of later(), and begins the background work of one
  /// part. Sends the message again if more is queued.
  void take_steps();
  /// Schedules the background work of these parts (catalog::merge_part()), in steps, and lets complete
  /// engines take over. The first step mostly finds nothing to do, so the indexer takes it by itself, unless
  /// the work `is_long`. The index worker takes the further ones.
  void want_merge(const search::part_set& among = search::part_set::all(), bool is_long = false);
  /// Has the index worker build the ordered indexes that searches have missed.
  void accept(const search::index_requests& requests);
  /// Returns the sizes of the index, or of `loading` if that is set, with the caches of the search workers.
  /// Precondition: worker() is idle.
  search::engine::sizes size() const;

  /// How far the index is for all keys. All zero while the index is being built, since nothing is complete
  /// until then.
  index_progress progress;
  index_backlog backlog;
  std::uint64_t cache_bytes = 0;            ///< the caches of all search workers
  const search::catalog* loading = nullptr; ///< if set, a loaded index that will replace index()
  std::function<void()> on_settled = [] {}; ///< is called after catalog::settle()
  /// Is called with the keys of the congested queues whenever those change; see index_congestion.
  std::function<void(key_ranges)> on_congestion = [](const key_ranges&) {};

private:
  /// Returns a function that calls `action` with the index of that moment, and keeps that alive meanwhile.
  std::function<void()> on_index(change_action action);
  /// Sends merge_index to the indexer if steps are queued and none is on its way.
  void want_step();
  /// Takes one step of the background work of the part with this name, as a change, and schedules the next.
  /// With `is_long` the index worker takes it.
  void merge(const std::string& name, bool is_long);

  indexer_pointer self_;
  std::shared_ptr<const indexer_options> options_;
  merged_grants grants_;
  index_gate gate_;
  long_changes worker_{self_, *options_, gate_, [this] { run_gate(); }};
  std::int64_t now_ms_ = 0;
  std::shared_ptr<search::catalog> index_;
  std::deque<std::function<void()>> later_;
  std::set<std::string> merging_;    ///< These parts have a step of their background work on its way.
  std::deque<std::string> to_merge_; ///< Their first steps take turns with `later_`.
  bool runs_gate_ = false;
  bool is_step_sent_ = false; ///< a merge_index message is on its way
  bool is_settling_ = false;  ///< a call of catalog::settle() is scheduled
};

} // namespace troupe
