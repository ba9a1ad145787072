#pragma once

// The target of the continuous backup, and the checks of what the nodes put there against the committed log.

#include "backup/replay.hpp"
#include "command/backup_status.hpp"
#include "tests/sim/coverage.hpp"
#include "tests/sim/dice.hpp"
#include "tests/support/fault_file.hpp"

#include <optional>
#include <set>

namespace troupe::simulation {

/// The checks return what is wrong.
class archive_observer {
public:
  static constexpr std::int64_t log_every_ms = 300;
  static constexpr std::int64_t every_ms = 4'000;
  static constexpr std::int64_t keep_ms = 8'000;

  /// For the process `writer`.
  backup::archive_access open(std::uint64_t writer);
  void break_target(dice& random);
  void repair_target();

  void committed(const std::vector<entry>& entries);
  /// A node has dropped its log up to here, so it cannot archive it.
  void snapshot_installed(index_t index) { installed_.insert(index); }

  /// What a leader says can be restored. Nothing is checked while the target is broken.
  std::optional<std::string> check_claim(const backup_status& status);
  std::optional<std::string> check_at_end(std::int64_t unix_ms, dice& random, coverage& seen);

private:
  result<backup::cluster_archive> listed();
  std::optional<std::string> check_restore(const backup::cluster_archive& archive, revision_t revision) const;

  fault_file_system disk_;
  bool is_broken_ = false;
  std::vector<entry> log_; ///< from index 1
  std::set<index_t> installed_;
  std::int64_t claimed_ms_ = 0;
  std::int64_t first_full_ms_ = 0;
};

} // namespace troupe::simulation
