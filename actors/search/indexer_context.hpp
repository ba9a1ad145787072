#pragma once

// What the parts of the indexer share: the actor, its time, and the index behind its gate.

#include "actors/search/index_backlog.hpp"
#include "actors/search/index_gate.hpp"
#include "actors/search/indexer_actor.hpp"
#include "actors/search/long_changes.hpp"
#include "actors/search/pending_searches.hpp"

#include <set>

namespace troupe {

class indexer_context {
public:
  using change_action = std::function<void(search::catalog&)>;

  indexer_context(indexer_pointer self, indexer_options options);

  indexer_pointer self() const { return self_; }
  const indexer_options& options() const { return *options_; }
  index_gate& gate() { return gate_; }
  long_changes& worker() { return worker_; }
  /// Starts a search worker or the saver.
  template <class Behavior>
  auto spawn(Behavior behavior) const {
    return spawn_for_indexer(self_, *options_, behavior, options_, indexer_actor{self_});
  }

  /// As of the last tick or batch of searches.
  std::int64_t now_ms() const { return now_ms_; }
  std::int64_t time() const { return options_->now_ms ? options_->now_ms() : now_ms_; }
  void note_time(std::int64_t ms) { now_ms_ = std::max(now_ms_, ms); }

  /// The engines of the parts that are lent to worker() must not be read.
  const search::catalog& index() const { return *index_; }
  /// For a reader that the gate has let in.
  std::shared_ptr<const search::catalog> shared_index() const { return index_; }
  /// Readers keep the former index until they end.
  void replace_index(std::shared_ptr<search::catalog> index) { index_ = std::move(index); }
  /// The only way to change the index: the action is called when nobody reads these parts, which may be at
  /// once.
  void change(change_action action, index_gate::changed_parts parts = search::part_set::all);
  /// As change(), for index_gate::rearrange().
  void rearrange(change_action action, index_gate::spares_parts spares);
  /// Call it from a change of these parts. Calls `work` and then `then`, as long_changes::run() does if
  /// the work is long, and otherwise at once.
  void do_work(bool is_long, const search::part_set& parts, const change_action& work,
               const std::function<void()>& then);
  /// Calls the function after the messages that have arrived, for work in steps.
  void later(std::function<void()> step);
  /// For merge_index.
  void take_steps();
  /// Does the background work of these parts, in steps, and lets complete engines take over. The first step
  /// mostly finds nothing to do, so the indexer takes it by itself, unless the work `is_long`.
  void want_merge(const search::part_set& among = search::part_set::all(), bool is_long = false);
  /// With the caches of the workers. Precondition: worker() is idle.
  search::engine::sizes size() const;

  /// Of all keys. All zero while the index is being built, since nothing is complete until then.
  index_progress progress;
  index_backlog backlog;
  std::uint64_t cache_bytes = 0;            ///< of all workers
  const search::catalog* loading = nullptr; ///< It is about to replace index().
  std::function<void()> on_settled = [] {}; ///< is called after catalog::settle()
  std::function<void(key_ranges)> on_congestion = [](const key_ranges&) {}; ///< as in index_congestion

private:
  std::function<void()> on_index(change_action action);
  void want_step();
  void merge(const std::string& name, bool is_long);

  indexer_pointer self_;
  std::shared_ptr<const indexer_options> options_;
  index_gate gate_;
  long_changes worker_{self_, *options_, gate_};
  std::int64_t now_ms_ = 0;
  std::shared_ptr<search::catalog> index_;
  std::deque<std::function<void()>> later_;
  std::set<std::string> merging_;    ///< These parts have a step of their background work on its way.
  std::deque<std::string> to_merge_; ///< Their first steps take turns with `later_`.
  bool is_step_sent_ = false;
  bool is_settling_ = false;
};

} // namespace troupe
