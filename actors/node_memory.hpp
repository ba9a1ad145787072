#pragma once

// The resident memory of this process against its limit, and what the parts of a node tell each other about
// it. Each of those figures has one kind of writer.

#include "actors/memory_policy.hpp"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <memory>

namespace troupe {

class value_cache;

enum class index_state : std::uint8_t {
  ready,    ///< also if there is nothing to index
  building, ///< the indexes will take more memory than they have now
  missing,  ///< they do not fit
};

/// Any thread may use it. This class measures nothing and has no limit; trouped derives one that does.
class node_memory {
public:
  explicit node_memory(std::uint64_t limit = 0) : limit_(limit) {}
  virtual ~node_memory() = default;

  /// 0: there is none.
  std::uint64_t limit() const { return limit_; }
  /// As last measured.
  std::uint64_t resident() const { return resident_; }
  /// Takes a few microseconds.
  std::uint64_t measure() { return resident_ = read_resident(); }

  /// Of the resident bytes, those that lie between live objects and that the allocator will use again.
  virtual std::uint64_t reusable() const { return 0; }
  /// Has freed memory returned to the system, on another thread.
  virtual void release_soon() {}

  /// Whether so many more bytes stay below the ceiling. May block while freed memory is returned.
  bool fits(std::uint64_t bytes) {
    const auto is_below = [&] { return measure() + bytes < bytes_at(memory_mark::ceiling, limit_); };
    if (limit_ == 0 || is_below()) return true;
    release();
    return is_below();
  }
  bool is_tight() const { return limit_ != 0 && resident_ >= bytes_at(memory_mark::tight, limit_); }
  /// For a cache that usually has so many bytes.
  std::uint64_t cache_room(std::uint64_t usual) const {
    return is_tight() ? std::min(usual, limit_ / 32) : usual;
  }
  /// For one short step, such as parsing a body. Small ones always go on.
  std::uint64_t transient_room() const {
    constexpr std::uint64_t least = 4 << 20;
    return limit_ == 0 ? UINT64_MAX : std::max(least, bytes_below(memory_mark::ceiling, limit_, resident_));
  }
  /// Whether bodies of so many bytes, which are in memory, can be parsed. Near the limit as fits().
  bool fits_requests(std::uint64_t bytes) {
    return resident_ + bytes * request_copies < limit_ / 2 || fits(bytes * (request_copies - 1));
  }
  /// For all request bodies and unread answers.
  std::uint64_t request_room() const {
    if (limit_ == 0) return UINT64_MAX;
    const std::uint64_t all = resident_;
    return bytes_below(memory_mark::ceiling, limit_, all - std::min<std::uint64_t>(all, request_bytes)) /
           request_copies;
  }

  std::shared_ptr<value_cache> values; ///< set before the actors start; null: all values are in memory
  // From the Raft actor.
  std::atomic<std::uint64_t> data_bytes = 0; ///< the logical bytes
  // From the front end.
  std::atomic<std::uint64_t> request_bytes = 0;
  // From the value readers.
  std::atomic<std::uint64_t> loading_bytes = 0;
  // From the indexer.
  std::atomic<std::uint64_t> text_index_bytes = 0;
  std::atomic<std::uint64_t> vector_index_bytes = 0;
  std::atomic<std::uint64_t> indexed = UINT64_MAX; ///< entries after this log index will grow the indexes
  /// Of the entries up to this log index, only `queued_bytes` will. It is written after those, and read
  /// before.
  std::atomic<std::uint64_t> fetched = 0;
  std::atomic<std::uint64_t> queued_bytes = 0;
  std::atomic<index_state> indexes = index_state::ready;
  // From the snapshotter.
  std::atomic<bool> snapshot_needs_room = false; ///< the indexes have to give up their memory

private:
  /// How often a request or an answer is held while it is parsed or rendered.
  static constexpr unsigned request_copies = 4;

  virtual std::uint64_t read_resident() { return 0; }
  /// As release_soon(), on this thread.
  virtual void release() {}

  std::uint64_t limit_;
  std::atomic<std::uint64_t> resident_ = 0;
};

} // namespace troupe
