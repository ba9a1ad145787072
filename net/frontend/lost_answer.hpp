#pragma once

// What a client is told when the node's answer does not come.

#include "command/request.hpp"

#include <chrono>

namespace troupe::net {

/// The node answers every request within its time-out. An answer that takes this much longer is lost.
inline constexpr std::chrono::milliseconds answer_grace{1'000};

/// Returns whether a request may change the data, the leases, the members or the leader, although its answer
/// is lost. Other effects, such as a snapshot, do not count.
inline bool may_take_effect(const decltype(request::body)& body) {
  struct of_kind {
    bool operator()(const write_request&) const { return true; }
    bool operator()(const transfer_request&) const { return true; }
    bool operator()(const member_request&) const { return true; }
    bool operator()(const renew_leases_request&) const { return true; } // the leases live longer
    bool operator()(const read_request&) const { return false; }
    bool operator()(const status_request&) const { return false; }
    bool operator()(const snapshot_now_request&) const { return false; }
    bool operator()(const search_request&) const { return false; }
    bool operator()(const backup_request&) const { return false; }
    bool operator()(const watch_request&) const { return false; }
    bool operator()(const access_request&) const { return false; }
    bool operator()(const collections_request&) const { return false; }
    bool operator()(const verify_request&) const { return false; }
    bool operator()(const key_hash_request&) const { return false; }
    bool operator()(const restore_notice&) const { return false; }
    bool operator()(const flush_request&) const { return false; }
  };
  return std::visit(of_kind{}, body);
}

/// Returns the refusal that replaces an answer which has not come in time, or before this node is `stopping`.
/// Its kind is outcome_unknown if the request may take effect, and otherwise stopping or timed_out.
inline refusal lost_answer(bool may_take_effect, bool stopping) {
  if (may_take_effect)
    return {refusal_kind::outcome_unknown, 1'000,
            stopping ? "the node stopped before the outcome was known"
                     : "timed out before the outcome was known"};
  if (stopping) return {refusal_kind::stopping, 1'000, "the node is stopping; ask another"};
  return {refusal_kind::timed_out, 1'000, "the request timed out"};
}

} // namespace troupe::net
