#pragma once

// Validation of received messages without regard to the receiver's state.

#include "raft/rpc.hpp"

namespace troupe::raft {

/// No correct node sends a larger term or log index: at a million a second it would take 290,000 years to
/// reach it. A node that accepted the largest possible value could never increase it again.
inline constexpr std::uint64_t number_max = std::uint64_t{1} << 63;

/// Whether there is a voter, and all ids are non-empty, ascending and unique.
bool is_well_formed(const membership& members);
/// False: the sender is not a correct node, or the message was changed on the way. Contradictions to the
/// receiver's own state are not detected here (docs/internals/decisions/0013).
bool is_well_formed(const message& m);

} // namespace troupe::raft
