#pragma once

// Requests to change the members, from their acceptance to their answer. The leader carries them out one
// entry at a time (raft::fsm, change_membership); a follower forwards them.

#include "actors/raft/members/member_steps.hpp"
#include "actors/raft/requests/client_reads.hpp"
#include "actors/raft/requests/waiting_callers.hpp"

#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace troupe {

class member_changes {
public:
  /// Requests accepted here and requests forwarded from here, together.
  static constexpr std::size_t requests_max = 64;

  /// `reads` confirms that this node still leads, and has to live as long.
  member_changes(raft_context& ctx, client_reads& reads) : ctx_(ctx), reads_(reads) {}

  void accept(const request& r, const member_request& wanted, const answer_sink_actor& caller);
  /// From a follower, which is sent a member_answer.
  void accept_forwarded(const node_id& from, const forward_member& f);
  void leader_answered(const member_answer& a);
  /// The link to this node is lost: answers the requests that were forwarded to it with an unknown outcome.
  void peer_lost(const node_id& peer);

  /// Advances each request as far as the members and the peers allow now, and answers the finished ones.
  void advance();
  /// Repeats failed checks of the leadership, calls advance(), and refuses the requests whose deadline has
  /// passed.
  void advance_and_refuse_overdue();

private:
  /// A caller at the node that forwarded the request. `number` is that node's number for the request.
  struct remote_caller {
    node_id node;
    incarnation_t process;
    std::uint64_t number;
  };
  struct local_caller {
    answer_sink_actor sink;
    std::uint64_t id;
  };
  using caller = std::variant<local_caller, remote_caller>;

  // The phases of a request. Each change takes it from the first three through `committing` to `changed`.
  /// Whether this node still leads has not been checked yet.
  struct accepted {};
  /// A majority is being asked whether this node still leads.
  struct confirming {
    term_t term;
    std::uint64_t rounds_before; ///< the newest read round when the check began
    bool failed = false;         ///< repeated with the next advance_and_refuse_overdue()
  };
  /// A majority has confirmed that this node led after the request came, so the membership in its log is up
  /// to date.
  struct confirmed {
    term_t term;
    std::uint64_t rounds_before;
  };
  /// The entry of a change is in the log.
  struct committing {
    raft::log_position entry;
  };
  /// A change is committed; a replacement needs a second one.
  struct changed {};
  using phase = std::variant<accepted, confirming, confirmed, committing, changed>;

  struct change {
    std::uint64_t number; ///< counts the requests
    caller requester;
    member_request wanted;
    deadline due;
    storage_id replaced; ///< change_progress::replaced
    phase progress = accepted{};
    std::string waits_for = {}; ///< the reason for the caller if the deadline passes and nothing was changed
  };
  struct forwarded {
    node_id to;
  };
  using outcome = std::variant<member_result, refusal>;

  void add(caller requester, const member_request& wanted, std::uint32_t timeout_ms);
  std::optional<outcome> advance(change& c);
  std::optional<outcome> propose(change& c, const raft::membership_change& step);
  void confirm_leadership(change& c);
  void leadership_checked(std::uint64_t number, term_t term, bool is_confirmed);
  change_progress progress_of(const change& c) const;
  void answer(const caller& requester, outcome result);

  raft_context& ctx_;
  client_reads& reads_;
  std::vector<change> changes_;
  waiting_callers<forwarded> forwarded_{ctx_, requests_max};
  std::uint64_t last_number_ = 0;
};

} // namespace troupe
