#pragma once

#include "actors/raft/raft_context.hpp"

#include <cstdint>
#include <optional>

namespace troupe {

/// Notices a disk that hangs: the log has entries to store, and none was stored for a long time. The WAL
/// writer cannot tell, because it waits for the disk itself. Also notices one that is slow: it stores
/// entries, but they keep waiting for a second or more. A leader whose followers store what it cannot
/// transfers its leadership, since every answer of this node waits for its own log.
class disk_stall {
public:
  static constexpr std::int64_t patience_ms = 5'000;

  explicit disk_stall(raft_context& ctx) : ctx_(ctx) {}

  /// Call many times a second: this measures for how long entries wait.
  void time_entries();
  /// Call about once a second.
  void maintain();

  /// For how long the log has waited without any progress; 0 when all entries are stored.
  std::int64_t waiting_ms() const { return waits_ ? ctx_.now_ms - since_ms_ : 0; }
  bool hangs() const { return waiting_ms() >= patience_ms; }
  bool is_slow() const { return slow_; }

private:
  void watch_progress(const raft::status& log);
  void weigh_second();
  void hand_over(node_id to, const char* whose_disk);

  raft_context& ctx_;
  index_t durable_;           ///< as of the last call of maintain()
  std::int64_t since_ms_ = 0; ///< when the log last progressed, or the first entry began to wait
  bool waits_ = false;
  bool reported_ = false;

  struct timed_entry {
    index_t index;
    std::int64_t late_at_ms; ///< when it will have waited for another second
    bool was_late = false;
  };
  std::optional<timed_entry> timed_; ///< one at a time
  bool late_ = false;                ///< since the last maintain(), an entry was late
  bool had_late_ = false;            ///< a late entry still waited at the last maintain()
  int lateness_ = 0; ///< rises in each second in which entries are late, and falls in the others
  bool slow_ = false;
  bool stays_slow_ = false; ///< it has stored something since it became slow
};

} // namespace troupe
