#pragma once

// The writes that this node has admitted and not yet answered, by the number in the proposal id of their log
// entry.

#include "actors/raft/requests/write_summary.hpp"
#include "base/deadline.hpp"
#include "messages/requests.hpp"

#include <cstdint>
#include <optional>
#include <unordered_map>
#include <vector>

namespace troupe {

struct pending_write {
  enum class phase {
    waiting,  ///< for a leader to be known
    proposed, ///< in this node's log
    forwarded ///< sent to the leader
  };

  answer_sink_actor caller;
  std::uint64_t id = 0; ///< the caller's request id
  blob command;
  write_summary summary;
  write_admission::share share;                   ///< once it is admitted
  std::shared_ptr<const write_warnings> warnings; ///< for the answer; null: none
  bool of_member = false;                         ///< its caller is member_caller
  bool warns_of_vectors = false; ///< that were not accepted, because its caller does not see their results
  phase state = phase::waiting;
  /// How often the write was put into a log or sent to a leader and not refused there. While it is not 0, the
  /// write may be applied, now or later. Proposing it again is harmless: every node applies a proposal id
  /// once (storage/state/proposal_table.hpp).
  unsigned unresolved_attempts = 0;
  deadline no_leader; ///< refused if it is neither proposed nor sent by then
  deadline due;
};

/// write_admission bounds their number. One owner.
class pending_writes {
public:
  /// Returns the write's number (base/proposal_number.hpp). Returns none, and leaves the write as it is, if
  /// no number can be used now. `committed`: an index up to which the log is known to be committed.
  std::optional<std::uint64_t> add(pending_write&& w, index_t committed);
  /// The replicated state no longer remembers which of the numbers in use were applied: the next write gets a
  /// number from the newest committed index, also while others are outstanding.
  void renew_numbers() { renew_ = true; }
  pending_write* find(std::uint64_t number);
  /// Removes and returns the write; none if it was answered before.
  std::optional<pending_write> remove(std::uint64_t number);

  /// The numbers of writes that wait for a leader, in the order in which they were accepted.
  std::vector<std::uint64_t> waiting() const;
  /// The leader, or the link to it, is gone. What was proposed or sent may be lost, so every write waits to
  /// be proposed again.
  void leader_lost();

  struct overdue_write {
    pending_write write;
    bool not_applied; ///< certain: it was not and will not be applied
  };
  /// Removes and returns the writes that have to be answered now without a result.
  std::vector<overdue_write> remove_overdue(std::int64_t now_ms);

  std::size_t size() const { return writes_.size(); }

private:
  static bool is_overdue(pending_write& w, std::int64_t now_ms);

  std::uint64_t next_number(index_t committed) const;
  void forget(std::uint64_t number, const pending_write& w);

  std::uint64_t last_number_ = 0;
  bool renew_ = false;
  std::uint64_t last_unresolved_ = 0; ///< the largest number of a removed write that may be in a log
  std::unordered_map<std::uint64_t, pending_write> writes_;
};

} // namespace troupe
