#pragma once

// Records which proposals were applied, by the process that made them and its number. A node may therefore
// repeat a proposal when it does not know whether the leader appended it to the log. This is a client session
// (Raft dissertation §6.3) reduced to the needs of a node's gateways: the node answers a request when it
// first applies the proposal, so no results are stored, only one bit per proposal
// (docs/internals/decisions/0002-proposing-again.md).
//
// Part of the replicated state: depends only on the log. Feature level 2 changed the rule for forgetting
// processes, so the functions that follow it take the level in force. Not thread-safe.

#include "base/entry.hpp"
#include "base/result.hpp"
#include "command/limits.hpp"
#include "storage/state/number_set.hpp"

#include <cstdint>
#include <map>
#include <vector>

namespace troupe::storage {

/// The newest proposals of one process.
struct proposal_window {
  std::int64_t last_used_ms = 0; ///< leader time of the last proposal; at level 1
  index_t last_used;             ///< entry of the last proposal; from level 2 on
  index_t since;                 ///< numbers assigned before this index are unknown here; from level 2 on
  std::uint64_t highest = 0;     ///< largest applied number
  /// The applied numbers in (highest - limits::proposal_window, highest].
  number_set applied;
};

enum class proposal_verdict {
  fresh,     ///< not applied before; now recorded as applied
  repeated,  ///< applied before
  forgotten, ///< may have been applied, so it must not be applied now
  full,      ///< level 1 only: limits::proposers_max processes made proposals within limits::session_idle_ms
};

class proposal_table {
public:
  /// `bytes_max` is for tests; a replicated state must use the default.
  explicit proposal_table(std::size_t bytes_max = limits::proposals_bytes_max) : bytes_max_(bytes_max) {}

  /// Records that the entry at `index` has the proposal id `from`. Precondition: from.number != 0. `index`
  /// and `now_ms` never decrease.
  proposal_verdict note(const proposal_id& from, index_t index, std::int64_t now_ms, unsigned level);
  /// The entry at `index` raised the feature level to 2.
  void begin_level_2(index_t index);

  const std::map<incarnation_t, proposal_window>& windows() const { return windows_; }
  /// The last entry of any forgotten process is at or before this index. From level 2 on.
  index_t forgotten() const { return forgotten_; }
  /// The size that `bytes_max` limits: a flat charge for each process, and the blocks of its numbers.
  std::size_t bytes() const;

  /// Restores an empty table at `index` and `now_ms`: first forgotten(), if the state was at level 2, then
  /// the windows by ascending incarnation. errc::corrupt for a state that no table can have.
  result<void> load(index_t forgotten, index_t index);
  result<void> load(incarnation_t who, proposal_window window, index_t index, std::int64_t now_ms,
                    unsigned level);

private:
  bool has_room(std::int64_t now_ms);
  void make_room(index_t index);

  std::size_t bytes_max_;
  std::map<incarnation_t, proposal_window> windows_;
  std::size_t blocks_ = 0; ///< of all windows
  index_t forgotten_;
};

/// The numbers of a window as a level 1 snapshot contains them: bit n % limits::proposal_window is set if n
/// was applied.
std::vector<std::uint64_t> ring_of(const proposal_window& window);
/// The inverse of ring_of. errc::corrupt for bits that no such window has.
result<number_set> numbers_in(const std::vector<std::uint64_t>& ring, std::uint64_t highest);

} // namespace troupe::storage
