#pragma once

#include "actors/raft/raft_context.hpp"

#include <cstdint>

namespace troupe {

/// Notices a disk that hangs: the log has entries to store, and none was stored for a long time. The WAL
/// writer cannot tell, because it waits for the disk itself. Also notices one that is slow: it stores
/// entries, but they keep waiting for a second or more. A leader whose followers store what it cannot
/// transfers its leadership, since every answer of this node waits for its own log.
class disk_stall {
public:
  static constexpr std::int64_t patience_ms = 5'000;

  explicit disk_stall(raft_context& ctx) : ctx_(ctx) {}

  /// Call about once a second.
  void maintain();

  /// For how long the log has waited without any progress; 0 when all entries are stored.
  std::int64_t waiting_ms() const { return waits_ ? ctx_.now_ms - since_ms_ : 0; }
  bool hangs() const { return waiting_ms() >= patience_ms; }
  bool is_slow() const { return slow_; }

private:
  void watch_progress(const raft::status& log);
  void watch_delay(const raft::status& log);
  void hand_over(node_id to, const char* whose_disk);

  raft_context& ctx_;
  index_t durable_;           ///< as of the last call of maintain()
  std::int64_t since_ms_ = 0; ///< when the log last progressed, or the first entry began to wait
  bool waits_ = false;
  bool reported_ = false;

  index_t last_;          ///< of the log, as of the last call of maintain()
  bool was_late_ = false; ///< entries were late then
  int lateness_ = 0;      ///< rises in each second in which entries are late, and falls in the others
  bool slow_ = false;
  bool stays_slow_ = false; ///< it has stored something since it became slow
};

} // namespace troupe
