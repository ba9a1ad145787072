#pragma once

// The reads of the storage actor, from their arrival to their answer. A read of one key at the newest
// revision runs as soon as its index is applied. Ranges and read-only transactions go in steps and take
// turns, so that neither writes nor short reads wait for a long one.

#include "actors/answer_collector.hpp"
#include "actors/refusal_audit.hpp"
#include "actors/storage/paged_reads.hpp"
#include "actors/storage/storage_options.hpp"
#include "actors/storage/token_tests.hpp"
#include "actors/storage/waiting_reads.hpp"
#include "storage/state/long_read.hpp"

#include <deque>

namespace troupe {

/// The number of reads is bounded by the limits of the gateways, and their time by their deadlines.
class storage_reads {
public:
  /// Sends the messages other than answers; the storage actor supplies it. `to_reader` passes on an answer
  /// whose values are still on disk, and `to_raft` a renewal that has to be made again as a member.
  struct outbox {
    std::function<void(const value_reader_actor&, cold_read)> to_reader;
    std::function<void(request, const answer_sink_actor&)> to_raft;
  };

  /// The first three arguments must outlive this object. The owner sends what is added to `answers`.
  storage_reads(const storage_options& options, const storage::state_machine& machine,
                answer_collector& answers, outbox out)
      : options_(options), machine_(machine), answers_(answers), out_(std::move(out)) {}

  /// Takes the reads out of the batch. They wait until the batch's index is applied. Then they begin as far
  /// as the work of one turn allows, and the others are queued for step().
  void accept(query_batch& batch);
  /// Goes on with the reads that have waited for the entries which are applied now.
  void applied();
  /// Returns whether step() has something to do. Reads that wait for an entry or a revision do not count.
  bool has_work() const { return !unbegun_.empty() || !begun_.empty(); }
  /// Does one turn: advances the next begun read by one step, and then begins queued reads, at least one,
  /// until the work of the turn is used up.
  void step();
  /// Refuses the reads whose timeout has passed, even if they have begun, and forgets abandoned paged reads.
  /// Call it with each tick; `now_ms` is the node's steady clock, not log time.
  void time_passed(std::int64_t now_ms);

  /// Discards the progress of the reads that have begun, and queues them again. Call it when the state is
  /// replaced. Paged reads keep their holds, and so read their further pages from the former state.
  void begin_again();
  /// Refuses the begun and the queued reads with `why`, and drops the holds of paged reads, so that none
  /// keeps the state alive. Reads that wait for an entry or a revision keep waiting.
  void release(const refusal& why);

private:
  struct begun_read {
    routed_query read;
    storage::long_read progress;
  };

  /// Returns the budget of one turn: read_steps times read_work.
  storage::work_budget new_turn() const;
  /// Begins the read, or queues it if the turn has no work left. Renewals, and reads of one key at the newest
  /// revision without a token's filter, always begin.
  void begin_or_queue(routed_query q, storage::work_budget& turn);
  /// Checks the permissions and runs the read: a range or a transaction for its first step, and any other
  /// read to its end. Refuses the read if it needs a value on disk that cannot be read.
  void begin(routed_query q, storage::work_budget& turn);
  /// Runs one step of a read, and puts it at the end of begun_ if it is not done. Otherwise it checks the
  /// permissions again, which the caller may have lost since the first step, and finishes the read.
  void advance(begun_read one, storage::work_budget& turn);
  /// Returns whether the caller may make this read. If not, it also refuses the read.
  bool is_allowed(const routed_query& q);
  /// Refuses the read, and records that for the audit log.
  void deny(const routed_query& q, refusal why);
  /// Answers the read, through a value reader if a value is on disk and not in the cache. If its revision
  /// does not exist yet and it has `wait_for_revision`, it waits for that instead. It also records a page of
  /// a paged read in pages_, and adds the compacted writes that local_options::resumes_from asks for.
  void finish(routed_query q, query_result found);
  /// Answers a read-only transaction, through a value reader if a value is on disk and not in the cache.
  void finish(const routed_query& q, command_result found);
  /// Answers or refuses a query about leases. A renewal that includes leases of other users, which the leader
  /// has not renewed, goes back to the Raft actor as the request of a member.
  void answer_leases(const routed_query& q);
  /// Gives the answer to the least busy value reader, which loads its values and sends it. Refuses the read
  /// as overloaded if even that one has too many waiting.
  void pass_to_reader(const routed_query& q, answer found);

  const storage_options& options_;
  const storage::state_machine& machine_;
  answer_collector& answers_;
  outbox out_;
  token_tests token_tests_;
  waiting_reads waiting_;
  std::deque<routed_query> unbegun_; ///< The turn in which they came had no work left for them.
  std::deque<begun_read> begun_;     ///< These need further steps, and take turns.
  paged_reads pages_;
  refusal_audit denials_;
  std::int64_t log_time_ms_ = 0; ///< the log time that the Raft actor last sent
  std::int64_t now_ms_ = 0;      ///< the time of the last tick
};

} // namespace troupe
