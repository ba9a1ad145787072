#pragma once

// The watermark: how far the log was synced and committed, in a file beside it (docs/internals/formats.md).
// The log alone cannot tell a lost end from an unfinished write, and does not say what is committed.
//
// A watermark is a lower bound. It is written only after the sync that it describes, so it needs no sync of
// its own, and it stays true however the log goes on, also under a version that does not know the file.

#include "base/file.hpp"
#include "base/ids.hpp"
#include "storage/log/frame.hpp"
#include "storage/log/wal_state.hpp"

#include <memory>
#include <optional>
#include <string>
#include <tuple>

namespace troupe::storage {

/// What a node has promised with its log. Later promises compare greater, except that a truncation can lower
/// the last entry.
struct log_progress {
  term_t term;
  bool voted = false;
  term_t last_term;
  index_t last;

  static log_progress of(const wal_state& state) {
    return {state.hard().term, static_cast<bool>(state.hard().vote), state.last_term(), state.last()};
  }
  friend bool operator==(const log_progress&, const log_progress&) = default;
  friend bool operator<(const log_progress& a, const log_progress& b) {
    return std::tie(a.term, a.voted, a.last_term, a.last) < std::tie(b.term, b.voted, b.last_term, b.last);
  }
};

struct watermark {
  storage_id storage;       ///< of the data directory
  byte_position synced = 0; ///< all records before it were durable
  log_progress progress;    ///< what these records add up to
  index_t commit;           ///< a committed entry, or 0
  term_t commit_term;

  /// Whether a log that ends at `end` in this state has lost records. Positions alone do not tell: a version
  /// without watermarks may have cut off a damaged end, and then stored the same or later entries in fewer
  /// bytes.
  bool is_beyond(byte_position end, const wal_state& state) const {
    return end < synced && log_progress::of(state) < progress;
  }
  friend bool operator==(const watermark&, const watermark&) = default;
};

/// The file has two copies of the watermark, and is overwritten in place, so that a full disk is no obstacle.
/// Belongs to one wal and its thread.
class watermark_file {
public:
  /// With an empty path there is no file, and all calls succeed. `fs` must outlive the object.
  watermark_file(file_system& fs, std::string path) : fs_(fs), path_(std::move(path)) {}

  /// The newer intact copy. Nothing if there is no file; errc::corrupt if no copy is intact.
  result<std::optional<watermark>> read() const;
  /// One write, without a sync. A power cut can tear this copy, but not the other one.
  result<void> write(const watermark& mark);
  /// Writes both copies, and syncs them.
  result<void> write_durably(const watermark& mark);

private:
  file_system& fs_;
  std::string path_;
  std::unique_ptr<file> content_; ///< null until both copies were written
};

} // namespace troupe::storage
