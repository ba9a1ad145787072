#pragma once

// The arguments by which `troupe` and `troupe-recover` name an archive and a moment in it.

#include "backup/target/open_target.hpp"
#include "program/command_line.hpp"

namespace troupe::client {

struct archive_arguments {
  config::backup_target where;
  std::string cluster;
  std::optional<std::uint64_t> to_revision;
  std::optional<std::int64_t> to_unix_ms;
};

/// Adds the target under this name, and the options that open it, which need it. Returns the target's option.
CLI::Option* add_archive_options(CLI::App& command, archive_arguments& given, const char* name,
                                 const char* what);
/// --from with its options, --to-revision and --to-time. Returns --from.
CLI::Option* add_moment_options(CLI::App& command, archive_arguments& given);

/// Refuses options that do not apply to the kind of target.
troupe::result<void> check_archive_arguments(const archive_arguments& given);

struct restored_archive {
  backup::restored_moment moment;
  std::uint64_t highest_number = 0; ///< as in backup::target_contents
};
/// `progress`: as in backup::cluster_archive.
troupe::result<restored_archive> restore_from_archive(const archive_arguments& given,
                                                      std::function<void(std::uint64_t)> progress = {});

} // namespace troupe::client
