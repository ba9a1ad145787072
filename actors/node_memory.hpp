#pragma once

// The resident memory of this process against its limit, and the figures by which the parts of a node tell
// each other of their memory. Only one kind of part writes each figure. All sizes are in bytes, and the marks
// (`tight`, `ceiling`) are the percentages of the limit in memory_policy.hpp.

#include "actors/memory_policy.hpp"

#include <algorithm>
#include <atomic>
#include <cstdint>
#include <memory>

namespace troupe {

class value_cache;

/// The state of the search indexes, as far as it matters for memory.
enum class index_state : std::uint8_t {
  ready,    ///< also if there is nothing to index
  building, ///< the indexes will take more memory than they have now
  missing,  ///< they were given up, because they do not fit into memory
};

/// Any thread may use it. This base class measures nothing, and by default has no limit; trouped derives a
/// class that measures its process.
class node_memory {
public:
  explicit node_memory(std::uint64_t limit = 0) : limit_(limit) {}
  virtual ~node_memory() = default;

  /// Returns the memory limit, or 0 if there is none.
  std::uint64_t limit() const { return limit_; }
  /// Returns the resident bytes of the last measurement.
  std::uint64_t resident() const { return resident_; }
  /// Measures the resident bytes, stores them for resident(), and returns them. Takes a few microseconds.
  std::uint64_t measure() { return resident_ = read_resident(); }

  /// Returns how many of the resident bytes are free gaps between live objects, which the allocator will use
  /// again. The figure is that of the last release.
  virtual std::uint64_t reusable() const { return 0; }
  /// Asks another thread to return freed memory to the system, and does not wait for that.
  virtual void release_soon() {}

  /// Measures, and returns whether the process would stay below the ceiling with so many more bytes; always
  /// true without a limit. Before it says no, it returns freed memory to the system, which may block.
  bool fits(std::uint64_t bytes) {
    const auto is_below = [&] { return measure() + bytes < bytes_at(memory_mark::ceiling, limit_); };
    if (limit_ == 0 || is_below()) return true;
    release();
    return is_below();
  }
  /// Returns whether the last measurement has reached memory_mark::tight; always false without a limit.
  bool is_tight() const { return limit_ != 0 && resident_ >= bytes_at(memory_mark::tight, limit_); }
  /// Returns how large a cache may be that normally has `usual` bytes: while memory is tight, at most 1/32 of
  /// the limit.
  std::uint64_t cache_room(std::uint64_t usual) const {
    return is_tight() ? std::min(usual, limit_ / 32) : usual;
  }
  /// Returns how much one short step, such as parsing a body, may allocate: what is left below the ceiling,
  /// but at least 4 MiB, so that small steps always go on. Returns UINT64_MAX without a limit.
  std::uint64_t transient_room() const {
    constexpr std::uint64_t least = 4 << 20;
    return limit_ == 0 ? UINT64_MAX : std::max(least, bytes_below(memory_mark::ceiling, limit_, resident_));
  }
  /// Returns whether there is room to parse request bodies of so many bytes, which are already in memory.
  /// Unless the process would stay below half of its limit, it calls fits(), and so may block.
  bool fits_requests(std::uint64_t bytes) {
    return resident_ + bytes * request_copies < limit_ / 2 || fits(bytes * (request_copies - 1));
  }
  /// Returns how many bytes all request bodies and unread answers may have together, including the present
  /// ones, so that their copies stay below the ceiling. Returns UINT64_MAX without a limit.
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
  std::atomic<std::uint64_t> request_bytes = 0; ///< request bodies and unread answers
  // From the value readers.
  std::atomic<std::uint64_t> loading_bytes = 0; ///< reserved for values that are being loaded from disk
  // From the indexer.
  std::atomic<std::uint64_t> text_index_bytes = 0;
  std::atomic<std::uint64_t> vector_index_bytes = 0;
  /// The log index that the search indexes have reached; later entries will make them grow. UINT64_MAX: the
  /// indexes keep no documents.
  std::atomic<std::uint64_t> indexed = UINT64_MAX;
  /// The entries up to this log index are indexed, except for changes of `queued_bytes` that wait in the
  /// indexer. Write `queued_bytes` before this figure, and read it afterwards.
  std::atomic<std::uint64_t> fetched = 0;
  std::atomic<std::uint64_t> queued_bytes = 0;
  std::atomic<index_state> indexes = index_state::ready;
  // From the snapshotter.
  std::atomic<bool> snapshot_needs_room = false; ///< the indexes have to give up their memory

private:
  /// How many copies of a request or an answer are in memory while it is parsed or rendered.
  static constexpr unsigned request_copies = 4;

  virtual std::uint64_t read_resident() { return 0; }
  /// Returns freed memory to the system, on the calling thread.
  virtual void release() {}

  std::uint64_t limit_;
  std::atomic<std::uint64_t> resident_ = 0;
};

} // namespace troupe
