#pragma once

// What an archive holds, as far as the names of its objects say (docs/internals/formats.md, "Archives").
// There is no index that two uploaders could overwrite for each other.

#include "backup/object_store.hpp"
#include "base/ids.hpp"

#include <optional>

namespace troupe::backup {

/// A full backup, or the committed log entries from `first` to `last`.
struct archived {
  cluster_id cluster;
  index_t first; ///< 0: a full backup. After `last`: no entries, only a later time
  index_t last;
  revision_t revision;      ///< after the entry `last`
  std::int64_t unix_ms = 0; ///< a time at which `last` was the last committed entry
  std::uint64_t bytes = 0;  ///< not a part of the name

  bool is_full() const { return !first; }
  bool is_empty() const { return first > last; }
  std::string name() const;
  friend bool operator==(const archived&, const archived&) = default;
};

/// Nothing for the name of any other object.
std::optional<archived> parse_object_name(std::string_view name);

// The lists are sorted by cluster, last entry and time.
result<std::vector<archived>> list_archives(object_store& store);
result<std::vector<archived>> list_full_backups(object_store& store, cluster_id cluster);
/// Those that end with the entry `from` or a later one.
result<std::vector<archived>> list_logs(object_store& store, cluster_id cluster, index_t from);

/// A full backup and all that follows it without a gap: every moment in it can be restored.
struct span {
  archived from;
  archived to; ///< the object that reaches furthest
  std::size_t full_backups = 0;
  std::uint64_t bytes = 0;
  bool is_cut = false; ///< later log objects lack their predecessor, which no outage explains
};

/// Oldest first. `objects` are of one cluster, in any order.
std::vector<span> spans_of(std::vector<archived> objects);

/// Of the full backups of one cluster, ascending: those that retention may keep as the oldest, best first.
/// They are older than `keep_ms`, and at least `keep_count` are newer, so that a clock which jumps ahead
/// cannot remove the archive.
std::vector<archived> retention_bases(const std::vector<archived>& full_backups, std::int64_t unix_ms,
                                      std::int64_t keep_ms, std::size_t keep_count);

/// Whether `a` ends before `b`.
bool ends_before(const archived& a, const archived& b);

} // namespace troupe::backup
