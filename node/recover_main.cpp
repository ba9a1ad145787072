// troupe-recover, the program behind `troupe recover` and `troupe restore`. Builds a data folder that starts
// a new cluster, from the remaining folders of a cluster without a majority or from a backup.

#include "base/bundle.hpp"
#include "base/process.hpp"
#include "base/utc_text.hpp"
#include "config/member.hpp"
#include "node/reachable_members.hpp"
#include "node/recover_replay.hpp"
#include "node/recover_report.hpp"
#include "program/backup_options.hpp"
#include "program/spilled_values.hpp"

#include <pwd.h>
#include <sys/utsname.h>
#include <unistd.h>

#include <chrono>
#include <cstdio>
#include <cstdlib>
#include <ctime>
#include <exception>
#include <filesystem>
#include <random>

namespace {

using namespace troupe;

/// Arguments of both commands.
struct common_arguments {
  std::string output;
  std::uint64_t above = 0;
  bool ignore_running = false;
};

struct arguments : common_arguments {
  std::vector<std::string> folders;
  std::string confirmed;
  std::string backup;
};

constexpr int done = 0;
constexpr int refused = 2;
constexpr int disk_in_doubt = 3;

int report(const error& e, const char* command = "recover") {
  std::fprintf(stderr, "troupe %s: %s\n", command, e.detail.c_str());
  return is_disk_in_doubt(e) ? disk_in_doubt : refused;
}

std::string absolute(const std::string& path) {
  auto text = std::filesystem::absolute(path).lexically_normal().string();
  while (text.size() > 1 && text.ends_with('/'))
    text.pop_back();
  return text;
}

std::string user_and_host() {
  // Name the person who called sudo, not root.
  auto* before_sudo = std::getenv("SUDO_USER");
  auto* entry = ::getpwuid(::getuid());
  std::string user = before_sudo ? before_sudo : entry ? entry->pw_name : std::to_string(::getuid());
  utsname machine{};
  return user + "@" + (::uname(&machine) == 0 ? machine.nodename : "unknown");
}

recovery_order order_for(const common_arguments& given) {
  std::random_device device;
  auto random64 = [&] { return (std::uint64_t{device()} << 32) | device(); };
  recovery_order order;
  order.output = absolute(given.output);
  order.unix_us = static_cast<std::uint64_t>(std::chrono::system_clock::now().time_since_epoch() /
                                             std::chrono::microseconds{1});
  order.above = given.above;
  order.cluster = {random64(), random64()};
  order.storage = {random64(), random64()};
  order.record = utc_text(std::time(nullptr)) + " version=" TROUPE_VERSION " by=" + user_and_host();
  return order;
}

/// Refuses two names of the same folder, symbolic links included.
result<void> check_distinct(const std::vector<std::string>& folders) {
  std::error_code not_there;
  for (std::size_t i = 0; i < folders.size(); ++i)
    for (std::size_t j = 0; j < i; ++j)
      if (absolute(folders[i]) == absolute(folders[j]) ||
          std::filesystem::equivalent(folders[i], folders[j], not_there))
        return error{errc::invalid_argument,
                     folders[j] == folders[i]
                         ? "--data-dir names " + folders[i] + " twice"
                         : "--data-dir names one directory twice: " + folders[j] + " and " + folders[i]};
  return {};
}

/// Refuses an output within a data directory, which is to stay as it is, and would take the output along if
/// it is deleted one day.
result<void> check_outside(const std::string& option, const std::string& path) {
  if (path.empty()) return {};
  std::error_code unreadable;
  auto around = std::filesystem::weakly_canonical(absolute(path), unreadable);
  while (around.has_relative_path()) {
    around = around.parent_path();
    if (std::filesystem::exists(around / "node.id", unreadable))
      return error{errc::invalid_argument,
                   option + " has to be outside of the data directory " + around.string()};
  }
  return {};
}

result<void> check_outputs(const arguments& given) {
  if (given.backup == "-")
    return error{errc::invalid_argument, "--backup cannot write to standard output; name a file"};
  if (auto outside = check_outside("--backup", given.backup); !outside) return outside;
  return check_outside("--new-dir", given.output);
}

/// Refuses to continue while members of the old cluster answer. Clients know both clusters by the same
/// addresses, and each lacks the writes that the other acknowledges.
result<void> check_stopped(const std::vector<member>& old, const common_arguments& given) {
  if (given.ignore_running) return {};
  std::string running;
  for (auto& m : reachable_members(old))
    running += (running.empty() ? "" : ", ") + m.id.name + " at " + m.peer_address;
  if (running.empty()) return {};
  return error{errc::unavailable,
               "members of the old cluster still respond: " + running +
                   ". Stop them first, or clients would talk to two clusters with different data. If that "
                   "cannot happen, or other processes use these addresses, add --ignore-running"};
}

int save_backup(const surveyed_folder& from, const arguments& given) {
  const auto order = order_for({given.backup, given.above});
  const auto saved = save_as_backup(real_file_system(), from, order);
  std::fflush(stdout);
  if (!saved) return report(saved.error());
  std::printf("\n%s is a backup of %llu keys, for `troupe restore`. The old directories are as they were.\n",
              order.output.c_str(), static_cast<unsigned long long>(saved->keys));
  return done;
}

int run(const arguments& given) {
  if (auto distinct = check_distinct(given.folders); !distinct) return report(distinct.error());
  if (auto apart = check_outputs(given); !apart) return report(apart.error());
  auto& files = real_file_system();
  std::vector<surveyed_folder> folders;
  for (auto& path : given.folders) {
    auto found = survey(files, absolute(path), spilled_values());
    if (!found) return report(found.error());
    show(*found);
    folders.push_back(std::move(*found));
  }
  auto plan = plan_recovery(folders, !given.backup.empty());
  if (!plan) return report(plan.error());
  const auto copied = copy_lost_values(folders, plan->chosen);
  if (!copied) return report(copied.error());
  auto& best = folders[plan->chosen];
  show(*plan, best, *copied);
  if (!given.backup.empty()) return save_backup(best, given);
  auto cluster = best.members().cluster.to_string();
  if (given.confirmed.empty() && !given.output.empty()) {
    std::fflush(stdout);
    return report({errc::invalid_argument,
                   "nothing was changed: " + given.output + " would be built out of " + best.path +
                       ", as a new cluster of one node, and that has to be confirmed with --confirm " +
                       cluster});
  }
  if (given.confirmed.empty()) {
    std::printf(
        "\nNothing was changed. If no more nodes can be brought back, build a new cluster of one node with\n"
        "  --new-dir FOLDER --confirm %s\n"
        "or save the data for `troupe restore` with\n"
        "  --backup FILE\n",
        cluster.c_str());
    return done;
  }
  if (given.confirmed != cluster)
    return report({errc::invalid_argument, "--confirm has to be the id of the cluster, " + cluster});
  if (given.output.empty()) return report({errc::invalid_argument, "--new-dir is missing"});
  if (auto stopped = check_stopped(best.members().members, given); !stopped) return report(stopped.error());
  auto order = order_for(given);
  auto built = rebuild(files, folders, *plan, order);
  if (!built) return report(built.error());
  std::printf(
      "\n%s is the folder of %s in the new cluster %s: %llu keys.\n"
      "Revisions and log indexes go on from %llu, terms from %llu.\n"
      "recoveries.log in it says so. The old folders are as they were: keep them.\n"
      "Start %s with it as data_dir, then add nodes with EMPTY folders. The old folders cannot join.\n"
      "The lost writes may have revoked users, tokens or signing keys: revoke those again.\n",
      order.output.c_str(), best.node.name.c_str(), order.cluster.to_string().c_str(),
      static_cast<unsigned long long>(built->keys), static_cast<unsigned long long>(built->revision.value),
      static_cast<unsigned long long>(built->term.value), best.node.name.c_str());
  return done;
}

struct restore_arguments : common_arguments {
  std::string snapshot;
  client::archive_arguments archive;
  member self;
};

result<recovered_folder> restore_file(const restore_arguments& given, const recovery_order& order) {
  auto snapshot = absolute(given.snapshot);
  auto old = members_in(real_file_system(), snapshot);
  if (!old) return old.error();
  if (auto stopped = check_stopped(old->members, given); !stopped) return stopped.error();
  return restore(real_file_system(), snapshot, given.self, order, spilled_values());
}

result<recovered_folder> restore_archive(const restore_arguments& given, recovery_order order) {
  auto restored = client::restore_from_archive(given.archive);
  if (!restored) return restored.error();
  auto& [state, unix_ms, warnings] = restored->moment;
  for (const auto& warning : warnings)
    std::fprintf(stderr, "troupe restore: warning: %s\n", warning.c_str());
  if (auto stopped = check_stopped(state.members().members, given); !stopped) return stopped.error();
  order.above = std::max(order.above, restored->highest_number);
  const auto reached = backup::describe_moment(state.revision(), unix_ms);
  const auto& where = given.archive.where;
  const auto source = (where.is_s3() ? where.target : absolute(where.target)) +
                      " revision=" + std::to_string(state.revision().value) + " time=" + utc_text_ms(unix_ms);
  auto built = restore(real_file_system(), state, source, given.self, order);
  if (built) std::printf("restored %s\n", reached.c_str());
  return built;
}

int run(const restore_arguments& given) {
  if (given.snapshot.empty() && given.archive.where.target.empty())
    return report(
        {errc::invalid_argument, "--snapshot is required, or --from with the target of a continuous backup"},
        "restore");
  if (auto apart = check_outside("--new-dir", given.output); !apart) return report(apart.error(), "restore");
  const auto order = order_for(given);
  const auto built = given.snapshot.empty() ? restore_archive(given, order) : restore_file(given, order);
  if (!built) return report(built.error(), "restore");
  std::printf("%s is the folder of %s in the new cluster %s: %llu keys, as in the backup.\n"
              "Revisions and log indexes go on from %llu.\n"
              "Start %s with it as data_dir, then add nodes with EMPTY folders.\n"
              "Users, tokens and signing keys are as in the backup: revoke again what was revoked since.\n",
              order.output.c_str(), given.self.id.name.c_str(), order.cluster.to_string().c_str(),
              static_cast<unsigned long long>(built->keys),
              static_cast<unsigned long long>(built->revision.value), given.self.id.name.c_str());
  return done;
}

/// Checks the node's id and addresses and normalises them as in a cluster file.
result<member> node_of(const member& given) {
  auto bad = [](const char* option, const error& e) {
    return error{errc::invalid_argument, std::string(option) + ": " + e.detail};
  };
  auto id = config::parse_node_id(given.id.name);
  if (!id) return bad("--node", id.error());
  auto peer = config::parse_peer_address(given.peer_address);
  if (!peer) return bad("--peer", peer.error());
  auto http = config::parse_address(given.http_address);
  if (!http) return bad("--http", http.error());
  if (auto apart = config::check_apart(*peer, *http); !apart) return bad("--http", apart.error());
  member out;
  out.id = *std::move(id);
  out.peer_address = peer->to_string();
  out.http_address = http->to_string();
  return out;
}

const CLI::Validator natural_number{client::read_natural_number, ""};
const CLI::Validator not_empty{client::refuse_empty, ""};

constexpr const char* restore_footer = R"(Examples:
  # Create the data directory of n1 from a backup
  $ troupe restore --snapshot monday.snap --new-dir n1-new --node n1 --peer db1:7000 --http db1:8000
  # The same from a moment of a continuous backup
  $ troupe restore --from /mnt/backups --to-time 2026-02-28T13:00:00Z --new-dir n1-new --node n1 \
      --peer db1:7000 --http db1:8000

Exit codes:
  0  success
  2  refused
  3  a disk failed, or the backup is damaged)";

constexpr const char* recover_footer = R"(Examples:
  # Report what the directory of a surviving node holds, and the id of its cluster
  $ troupe recover --data-dir data/n1
  # Build a new cluster of one node from it
  $ troupe recover --data-dir data/n1 --new-dir data/n1-new --confirm 5b1e0c7a92d34f68a1c07e3d9b42f615
  # Save what it holds as a backup
  $ troupe recover --data-dir data/n1 --backup saved.snap

Exit codes:
  0  success
  2  refused
  3  a disk failed, or its data is damaged)";

void add_common(CLI::App& app, common_arguments& given) {
  app.add_option("--above", given.above,
                 "start revisions above this one, and not only above the Unix time in microseconds")
      ->transform(natural_number)
      ->type_name("REVISION");
  app.add_flag("--ignore-running", given.ignore_running,
               "continue although members of the old cluster still respond");
}

int restore_main(int argc, char** argv) {
  restore_arguments given;
  CLI::App app{"Creates a data directory from a backup, for the first node of a new cluster.",
               "troupe restore"};
  app.footer(restore_footer);
  app.set_version_flag("--version", TROUPE_VERSION);
  auto* snapshot = app.add_option("--snapshot", given.snapshot,
                                  "a backup, or a file from the snapshots directory of a node")
                       ->check(not_empty)
                       ->type_name("FILE");
  app.add_option("--new-dir", given.output, "data directory to create; must be absent or empty")
      ->required()
      ->check(not_empty)
      ->type_name("DIRECTORY");
  app.add_option("--node", given.self.id.name, "id of the node that will use it")
      ->required()
      ->type_name("ID");
  app.add_option("--peer", given.self.peer_address, "peer address of the node, as in the configuration file")
      ->required()
      ->type_name("HOST:PORT");
  app.add_option("--http", given.self.http_address, "HTTP address of the node, as in the configuration file")
      ->required()
      ->type_name("HOST:PORT");
  client::add_moment_options(app, given.archive)->excludes(snapshot);
  add_common(app, given);
  try {
    client::parse_command_line(app, argc, argv);
  } catch (const CLI::ParseError& e) {
    if (const auto rest = app.remaining();
        e.get_exit_code() != 0 && rest.size() == 1 && (rest[0] == "-" || !rest[0].starts_with('-')))
      return report(error{errc::invalid_argument, "with --new-dir, name the backup as --snapshot " + rest[0]},
                    "restore");
    return app.exit(e) == 0 ? done : refused;
  }
  auto self = node_of(given.self);
  if (!self) return report(self.error(), "restore");
  given.self = *std::move(self);
  return run(given);
}

int recover_main(int argc, char** argv) {
  arguments given;
  CLI::App app{
      "Rebuilds a cluster that has permanently lost its quorum from the surviving data directories.\n"
      "It also names the keys whose values on disk are damaged, and saves the others.\n"
      "Without --confirm or --backup it only reports. It never changes the directories that it reads.",
      "troupe recover"};
  app.footer(recover_footer);
  app.set_version_flag("--version", TROUPE_VERSION);
  app.add_option("--data-dir", given.folders,
                 "data directory of a stopped node; repeat for each one that survives")
      ->required()
      ->check(not_empty)
      ->type_name("DIRECTORY")
      ->allow_extra_args(false);
  app.add_option("--new-dir", given.output, "data directory to create; must be absent or empty")
      ->check(not_empty)
      ->type_name("DIRECTORY");
  app.add_option("--confirm", given.confirmed,
                 "id of the old cluster; confirms the rebuild, in which writes may be lost")
      ->check(not_empty)
      ->type_name("CLUSTER");
  add_common(app, given);
  app.add_option("--backup", given.backup, "write a backup to this new file, instead of building a cluster")
      ->check(not_empty)
      ->type_name("FILE")
      ->excludes("--new-dir", "--confirm", "--ignore-running");
  try {
    client::parse_command_line(app, argc, argv);
  } catch (const CLI::ParseError& e) {
    return app.exit(e) == 0 ? done : refused;
  }
  return run(given);
}

} // namespace

/// `troupe restore` and `troupe recover` run this program with their name as argv[0].
int main(int argc, char** argv) try {
  std::set_terminate([] { end_by_exception("troupe", refused); });
  occupy_standard_descriptors();
  keep_to_bundled_libraries();
  let_signals_end_process_1();
  return argc > 0 && std::string_view{argv[0]} == "restore" ? restore_main(argc, argv)
                                                            : recover_main(argc, argv);
} catch (const unreadable_value& why) {
  return report({errc::io_error, why.what()}, argv[0] == std::string_view{"restore"} ? "restore" : "recover");
}
