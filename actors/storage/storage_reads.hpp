#pragma once

// The reads of the storage actor, from their arrival to their answer. A read of one key is answered at once.
// All others go in steps and take turns, so that neither writes nor short reads wait for a long one.

#include "actors/answer_collector.hpp"
#include "actors/refusal_audit.hpp"
#include "actors/storage/paged_reads.hpp"
#include "actors/storage/storage_options.hpp"
#include "actors/storage/waiting_reads.hpp"
#include "storage/state/long_read.hpp"

#include <deque>

namespace troupe {

/// The number of reads is bounded by the limits of the gateways, and their time by their deadlines.
class storage_reads {
public:
  /// The messages that are no answers.
  struct outbox {
    std::function<void(const value_reader_actor&, cold_read)> to_reader;
    std::function<void(request, const answer_sink_actor&)> to_raft;
  };

  /// The first three arguments have to live as long.
  storage_reads(const storage_options& options, const storage::state_machine& machine,
                answer_collector& answers, outbox out)
      : options_(options), machine_(machine), answers_(answers), out_(std::move(out)) {}

  void accept(query_batch& batch);
  /// Goes on with the reads that have waited for the entries which are applied now.
  void applied();
  /// Whether step() has something to do.
  bool has_work() const { return !unbegun_.empty() || !begun_.empty(); }
  void step();
  void time_passed(std::int64_t now_ms);

  /// The state has been replaced, so the reads that have begun begin again.
  void begin_again();
  /// Refuses those reads instead, and lets go of the state.
  void release(const refusal& why);

private:
  struct begun_read {
    routed_query read;
    storage::long_read progress;
  };

  storage::work_budget new_turn() const;
  void begin_or_queue(routed_query q, storage::work_budget& turn);
  void begin(routed_query q, storage::work_budget& turn);
  void advance(begun_read one, storage::work_budget& turn);
  bool is_allowed(const routed_query& q);
  void deny(const routed_query& q, refusal why);
  void finish(routed_query q, query_result found);
  void finish(const routed_query& q, command_result found);
  void answer_leases(const routed_query& q);
  void pass_to_reader(const routed_query& q, answer found);

  const storage_options& options_;
  const storage::state_machine& machine_;
  answer_collector& answers_;
  outbox out_;
  waiting_reads waiting_;
  std::deque<routed_query> unbegun_; ///< The turn in which they came had no work left for them.
  std::deque<begun_read> begun_;
  paged_reads pages_;
  refusal_audit denials_;
  std::int64_t log_time_ms_ = 0; ///< as raft last said
  std::int64_t now_ms_ = 0;      ///< of the last tick
};

} // namespace troupe
