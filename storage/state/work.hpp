#pragma once

// The work that commands and reads cause, by which the storage actor bounds its turns and a node admits
// writes. Work is counted and not timed, so that tests are deterministic. A unit is roughly a nanosecond, as
// in searches. No result depends on it.

#include "command/command.hpp"

#include <cstdint>
#include <optional>

namespace troupe::storage {

struct state_parts;

using work_t = std::int64_t;

/// What the usual steps cost.
namespace work {

inline constexpr work_t of_visit = 25;      ///< passing one key in a scan
inline constexpr work_t of_lookup = 300;    ///< finding one key, and copying it into a result
inline constexpr work_t of_write = 1'500;   ///< writing or deleting one key
inline constexpr work_t of_count = 20'000;  ///< counting the present keys of a range
inline constexpr work_t of_logged_byte = 4; ///< decoding a byte, and its way through the log
inline constexpr work_t of_parsed_byte = 4; ///< reading a byte of JSON once
inline constexpr work_t unlimited = INT64_MAX;

} // namespace work

/// The work that is left for one step of a long task. A task does at least one piece of work in each step, so
/// it ends with any budget.
class work_budget {
public:
  explicit work_budget(work_t left = work::unlimited) : left_(left) {}

  void spend(work_t amount) { left_ -= amount; }
  work_t left() const { return left_; }
  bool is_used_up() const { return left_ <= 0; }

private:
  work_t left_;
};

/// Estimates the work of applying a command to this state, by the costlier outcome of each condition. Once
/// the estimate exceeds `enough` it is returned unfinished, so that estimating is bounded too.
work_t work_of(const command& c, std::size_t encoded_bytes, const state_parts& state, work_t enough);

/// Estimates it from the command alone. Returns nothing if it depends much on the state, as for a patch or a
/// range. With `has_model`, each value that is put may be compared with the one that it replaces.
std::optional<work_t> work_of(const command& c, std::size_t encoded_bytes, bool has_model);

} // namespace troupe::storage
