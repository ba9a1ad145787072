#include "raft/event.hpp"

#include <string_view>

namespace troupe::raft {

namespace {

std::string_view describe(event_reason why) {
  switch (why) {
  case event_reason::none: return "";
  case event_reason::old_term: return ": its term is stale";
  case event_reason::leader_heard: return ": a leader was in contact recently";
  case event_reason::lease_promise: return ": a lease promise has not expired";
  case event_reason::already_voted: return ": this node has voted or has a leader";
  case event_reason::log_behind: return ": its log is behind";
  case event_reason::entries_missing: return ": the log of this node ends before that";
  case event_reason::term_conflict: return ": the log of this node has another term there";
  case event_reason::transferred: return ", by a leadership transfer";
  }
  return "";
}

std::string what_happened(const event& e) {
  auto& peer = e.peer.name;
  auto in_term = " in term " + std::to_string(e.term.value);
  switch (e.kind) {
  case event_kind::became_follower:
    return (e.peer ? "follower of " + peer : std::string("follower without a leader")) + in_term;
  case event_kind::became_pre_candidate: return "pre-candidate for term " + std::to_string(e.term.value + 1);
  case event_kind::became_candidate: return "candidate" + in_term;
  case event_kind::became_leader: return "leader" + in_term;
  case event_kind::quorum_lost: return "lost contact with the majority" + in_term;
  case event_kind::lease_lost: return "the leader lease expired" + in_term;
  case event_kind::pre_vote_granted: return "granted a pre-vote to " + peer + in_term;
  case event_kind::pre_vote_refused: return "refused a pre-vote to " + peer + in_term;
  case event_kind::vote_granted: return "voted for " + peer + in_term;
  case event_kind::vote_refused: return "refused to vote for " + peer + in_term;
  case event_kind::append_refused:
    return "rejected the entries that " + peer + " sent after entry " + std::to_string(e.index.value) +
           in_term;
  case event_kind::peer_silent: return peer + " is unreachable" + in_term;
  case event_kind::peer_heard: return peer + " is reachable again" + in_term;
  case event_kind::transfer_started: return "leadership transfer to " + peer + in_term;
  case event_kind::transfer_failed: return "leadership transfer to " + peer + " failed" + in_term;
  }
  return "unknown event";
}

} // namespace

std::string describe(const event& e) {
  return what_happened(e) + std::string(describe(e.why));
}

} // namespace troupe::raft
