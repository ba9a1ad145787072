#pragma once

// Removes what no promised moment needs, in steps. It reads the full backup that becomes the oldest before
// it removes an older one, so the last good backup stays.

#include "backup/object_format.hpp"

#include <deque>
#include <set>

namespace troupe::backup {

class retention {
public:
  /// `store` must outlive it. A full backup is made every `every_ms`.
  retention(object_store& store, std::int64_t keep_ms, std::int64_t every_ms)
      : store_(store), keep_ms_(keep_ms), keep_count_(static_cast<std::size_t>(keep_ms / every_ms)) {}

  /// `full_backups`: all of one cluster, ascending. Without effect while it has work.
  void plan(std::vector<archived> full_backups, std::int64_t unix_ms);
  bool has_work() const { return !bases_.empty() || !expired_.empty(); }
  /// Reads a record or removes an object. errc::corrupt names a damaged backup, and the work goes on with an
  /// older one. After any other error there is no work left.
  result<void> step();
  void stop();

  bool is_damaged(const archived& full) const { return damaged_.contains(full.name()); }

private:
  result<void> check_base();
  result<void> expire_before(const archived& base);

  object_store& store_;
  std::int64_t keep_ms_;
  std::size_t keep_count_;
  std::vector<archived> full_backups_;
  std::deque<archived> bases_; ///< candidates, of which the first is being read
  std::optional<object_reader> reader_;
  std::deque<archived> expired_;
  bool has_leftovers_ = false; ///< the last removal has failed, so logs may lie before the oldest full backup
  std::set<std::string> damaged_; ///< of full_backups_
};

} // namespace troupe::backup
