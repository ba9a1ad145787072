#pragma once

// Writes from their acceptance by this node to their answer: admitted (write_admission.hpp), proposed here
// while this node leads, forwarded to the leader while it follows, proposed again when the leader changes,
// and answered when this node applies them.

#include "actors/raft/raft_context.hpp"
#include "actors/raft/requests/apply_backlogs.hpp"
#include "actors/raft/requests/paced_answers.hpp"
#include "actors/raft/requests/pending_writes.hpp"

#include <map>
#include <utility>
#include <vector>

namespace troupe {

class client_writes {
public:
  explicit client_writes(raft_context& ctx);

  /// Accepts the write, or refuses it. It is proposed by the next submit_accepted().
  void accept(const request& r, const write_request& w, const answer_sink_actor& caller);
  /// Proposes or forwards what was accepted since the last call; without a leader it waits.
  void submit_accepted();
  /// Proposes or forwards everything that waits for a leader.
  void submit_waiting() { submit(pending_.waiting()); }
  /// The leader, or the link to it, is lost: all unanswered writes wait to be proposed again.
  void leader_lost() { pending_.leader_lost(); }
  /// The leader did not append these forwarded writes and never will.
  void forward_refused(const forward_refusal& r);
  /// Answers the writes of this process among the applied entries. `results`: by proposal number.
  void applied(std::vector<std::pair<std::uint64_t, command_result>>& results);
  /// Takes the answer to a work_request.
  void estimated(const work_estimates& found);
  paced_answers& paced() { return paced_; }
  apply_backlogs& backlogs() { return backlogs_; }
  void peer_reported(const node_id& from, const apply_backlog& report);
  /// Refuses the writes whose deadline has passed. Call it with each tick.
  void refuse_overdue();

  /// Values that this process has warned of.
  const warning_counts& warned() const { return warned_; }

private:
  void submit(const std::vector<std::uint64_t>& numbers);
  /// Gives an admitted write its number. It is proposed by the next submit_accepted().
  void begin(pending_write&& w, const write_admission::share& share);
  /// Submits the waiting writes that are admitted now, and has the work of others estimated.
  void admit_waiting();
  /// Removes an admitted write; none if it was answered before.
  std::optional<pending_write> end(std::uint64_t number);
  void propose(const std::vector<std::uint64_t>& numbers);
  void forward(const std::vector<std::uint64_t>& numbers, const connected_peer& leader);
  void add_warnings(const write_warnings& found, command_result& result);
  void refuse_if_resolved(std::uint64_t number, resource_limit reached);

  raft_context& ctx_;
  write_admission admission_;
  std::map<write_admission::ticket, pending_write> waiting_; ///< for their admission
  pending_writes pending_;
  paced_answers paced_{ctx_};
  apply_backlogs backlogs_{ctx_};
  std::vector<std::uint64_t> accepted_; ///< since the last submit_accepted()
  warning_counts warned_{};
};

/// The leader's side of forwarding: appends the proposals of another node's callers. Sends a forward_refusal
/// for the proposals that it cannot append. For the others no message is sent: the node that forwarded them
/// answers its callers when it applies the entries.
void propose_forwarded(raft_context& ctx, const node_id& from, forward_proposals& batch);

} // namespace troupe
