#pragma once

// Builds the state of a past moment from a full backup and the log after it.

#include "backup/object_format.hpp"
#include "storage/state/state_machine.hpp"

#include <functional>
#include <set>

namespace troupe::backup {

/// The objects of one cluster, as list_archives() sorts them.
struct cluster_archive {
  archive_access access;
  std::vector<archived> objects;
  /// Called with the bytes that were just read. May be empty.
  std::function<void(std::uint64_t)> progress = {};
  std::shared_ptr<value_pool> values = {}; ///< of the replayed states; null: all stay in memory
};

/// Where a replay stops. With no member: at the end of the archive.
struct replay_goal {
  /// The last state with this revision. replay::advance() stops one entry later, where that shows.
  std::optional<revision_t> revision = {};
  std::optional<std::int64_t> unix_ms = {}; ///< after the last entry that was committed by then
  std::optional<index_t> index = {};
  index_t committed = {}; ///< by `unix_ms`, whatever the dates up to it say; restore_moment() finds it
};

/// It must not outlive its archive. Needs the memory of the state.
class replay {
public:
  static result<replay> from(const cluster_archive& archive, const archived& full_backup);

  /// Applies entries. False: the log has a gap or ends before the goal. Of objects that overlap, any intact
  /// one will do. After an error the state is still that after some entry.
  result<bool> advance(const replay_goal& goal);

  storage::state_machine& state() { return state_; }
  /// When the state had its revision.
  std::int64_t unix_ms() const { return unix_ms_; }
  /// The names of the objects that were read to their end.
  const std::set<std::string>& checked() const { return checked_; }

private:
  replay(const cluster_archive& archive, const archived& full_backup, storage::state_machine state);
  bool has_reached(const replay_goal& goal) const;
  std::vector<archived> next_objects() const;
  result<bool> apply_object(const archived& log, const replay_goal& goal);
  result<bool> apply(const timed_entry& next, const archived& log, const replay_goal& goal);
  std::int64_t time_of(const timed_entry& next) const;
  entry_stamp stamp() const { return {state_.applied_term(), state_.leader_time_ms()}; }

  const cluster_archive* archive_;
  storage::state_machine state_;
  std::int64_t unix_ms_;
  std::optional<timed_entry> last_seen_; ///< the last entry whose time is no estimate, without its payload
  std::set<std::string> checked_;
};

struct restored_moment {
  storage::state_machine state;
  std::int64_t unix_ms = 0;          ///< as replay::unix_ms()
  std::vector<std::string> warnings; ///< of objects that could not be read, and of wrong dates
};

/// errc::not_found, with the spans that there are, if none has the moment.
result<restored_moment> restore_moment(const cluster_archive& archive, replay_goal goal);

/// "revision 12 (2026-02-28T13:00:00.250Z)"
std::string describe_moment(revision_t revision, std::int64_t unix_ms);

} // namespace troupe::backup
