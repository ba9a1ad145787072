#include "client/cli/backup.hpp"

#include "client/cli/backup_stream.hpp"
#include "client/cli/json.hpp"
#include "client/cli/options.hpp"
#include "client/cli/progress.hpp"
#include "client/cli/table.hpp"

#include <fcntl.h>
#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <array>
#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <cstring>
#include <filesystem>
#include <functional>
#include <map>
#include <random>
#include <thread>
#include <utility>

namespace troupe::client {

namespace {

/// How often a copy begins again because the node was lost or has closed the file, besides one
/// turn for each endpoint.
constexpr int restarts_max = 2;
constexpr auto pause_while_writing = std::chrono::milliseconds(50);

std::uint64_t random_number() {
  std::random_device device;
  return (std::uint64_t{device()} << 32) | device();
}

/// Of the temporary_file that exists; null: none.
const char* volatile temporary_name = nullptr;
constexpr std::array ending_signals{SIGINT, SIGTERM, SIGHUP};
std::array<struct sigaction, ending_signals.size()> former_actions;

extern "C" void remove_temporary_file(int signal) {
  if (temporary_name != nullptr) ::unlink(temporary_name);
  ::_exit(128 + signal); // what a shell reports for a process that a signal has ended
}

/// A file that is removed when this object is destroyed, or when a signal ends the process. One at a time.
class temporary_file {
public:
  explicit temporary_file(std::string path) : path_(std::move(path)) {
    temporary_name = path_.c_str();
    struct sigaction action {};
    action.sa_handler = remove_temporary_file;
    for (std::size_t i = 0; i < ending_signals.size(); ++i) {
      ::sigaction(ending_signals[i], nullptr, &former_actions[i]);
      // nohup has SIGHUP ignored.
      if (former_actions[i].sa_handler != SIG_IGN) ::sigaction(ending_signals[i], &action, nullptr);
    }
  }
  ~temporary_file() {
    ::unlink(path_.c_str());
    for (std::size_t i = 0; i < ending_signals.size(); ++i)
      ::sigaction(ending_signals[i], &former_actions[i], nullptr);
    temporary_name = nullptr;
  }
  temporary_file(const temporary_file&) = delete;
  temporary_file& operator=(const temporary_file&) = delete;

private:
  std::string path_;
};

/// The index that a snapshot has to cover to contain every acknowledged write.
result<index_t> confirmed_index(const backup_arguments& o, client& from) {
  const auto part = from.read_backup({random_number(), {}, 0});
  if (part) return part->covers;
  const auto& why = part.error();
  if (why.kind != failure_kind::timed_out) return why;
  const auto status = from.status();
  if (!status) return why;
  const auto cause = status->leader ? why.detail : status->self.name + " knows no leader";
  return failure{
      failure_kind::unavailable,
      "no copy was made, because a majority of the voters has to confirm that it is current: " + cause +
          (!o.file.empty() ? ". --stale copies what one node has"
                           : ". troupe backup --stale copies what one node has")};
}

/// What a copy of the node's state may lack.
std::string staleness_of(const cluster_status& s) {
  auto text = "the copy has the writes up to revision " + std::to_string(s.revision.value) +
              ", and may lack later ones that were acknowledged: " + s.self.name;
  std::int64_t silent_ms = -1;
  for (const auto& m : s.members)
    if (m.id != s.self) silent_ms = std::max(silent_ms, m.last_contact_ms);
  if (s.leader)
    text += s.leader == s.self ? " is the leader, as far as it knows" : " follows " + s.leader.name;
  else if (silent_ms >= 0)
    text += " has known no leader for about " + std::to_string(silent_ms / 1'000) +
            " s, and may have lagged before";
  else
    text += " has had no leader for an unknown time, so the copy may be of any age";
  const auto known = std::max(s.last, s.by_leader ? s.by_leader->commit : index_t{});
  if (known > s.applied)
    text += "; it knows of " + std::to_string(known.value - s.applied.value) +
            " log entries that it has not applied";
  return text;
}

/// In the order in which they are tried. For a stale copy, the node with the newest state comes first.
std::vector<std::string> sources_of(const backup_arguments& o) {
  auto endpoints = o.endpoints;
  if (!o.stale || endpoints.size() < 2) return endpoints;
  std::map<std::string, index_t> applied;
  const auto statuses = status_of_each(o);
  for (std::size_t i = 0; i < statuses.size(); ++i)
    if (statuses[i]) applied[endpoints[i]] = statuses[i]->applied;
  std::ranges::stable_sort(endpoints, std::greater{}, [&](const std::string& one) { return applied[one]; });
  return endpoints;
}

/// Waits until the node has written the snapshot, and returns its first part.
result<backup_part> first_part(const backup_arguments& o, client& from, const backup_request& what) {
  progress line{o, "waiting until the node has written a snapshot", progress::unit::bytes};
  const auto end = std::chrono::steady_clock::now() + std::chrono::milliseconds(o.wait_ms);
  for (;;) {
    auto part = from.read_backup(what);
    if (!part || part->file_bytes > 0) return part;
    if (std::chrono::steady_clock::now() >= end)
      return failure{failure_kind::timed_out,
                     "the node has not written its snapshot in time; --wait allows more"};
    line.show(0, 0);
    std::this_thread::sleep_for(pause_while_writing);
  }
}

/// `suffix`: what the name has in addition until the file is complete.
result<storage::snapshot_info> copy_once(const backup_arguments& o, client& from, index_t covers,
                                         const std::string& folder, const std::string& name,
                                         const std::string& suffix) {
  if (!covers) return failure{failure_kind::unavailable, "the node has applied no log entry yet"};
  backup_request next{random_number(), covers, 0};
  auto part = first_part(o, from, next);
  if (!part) return part.error();
  auto sink = storage::snapshot_sink::begin_backup(real_file_system(), folder, name, suffix);
  if (!sink) return file_failure(sink.error());
  progress line{o, "copying", progress::unit::bytes};
  for (;;) {
    if (part->bytes.empty())
      return failure{failure_kind::unavailable, "the node sent less than its snapshot file has"};
    if (auto written = sink->write(next.offset, part->bytes); !written) return file_failure(written.error());
    next.offset += part->bytes.size();
    line.show(next.offset, part->file_bytes);
    if (next.offset >= part->file_bytes) break;
    part = from.read_backup(next);
    if (!part) return part.error();
  }
  auto info = sink->finish();
  if (info) return *std::move(info);
  if (info.error().code != errc::corrupt) return file_failure(info.error());
  return failure{failure_kind::unavailable,
                 "its snapshot is damaged, so nothing was kept: " +
                     without_path(info.error().detail, folder + "/" + name + suffix, "the copy")};
}

/// Whether another node may do better. The rest is about the caller's permissions or files.
bool is_failure_of_node(const failure& why) {
  return why.kind == failure_kind::conflict || why.kind == failure_kind::unavailable ||
         why.kind == failure_kind::timed_out;
}

/// Standard output stays free for the copy.
exit_code back_up_to_stream(const backup_arguments& o, const backup_stream& to) {
  const auto copied = copy_snapshot_unnamed(o);
  if (!copied) return say(o, copied.error());
  if (const int error = to.write_file(copied->descriptor, copied->info.bytes); error != 0)
    return error == EPIPE ? exit_code::no_reader
                          : say(o, {failure_kind::invalid,
                                    to.name + ": " + std::strerror(error) + "; the copy is incomplete"});
  const snapshot_result done{copied->info.meta.index, copied->info.meta.term, copied->info.bytes};
  std::fputs((o.json_output ? snapshot_json(done) : snapshot_text(done)).c_str(), stderr);
  return exit_code::ok;
}

} // namespace

failure file_failure(const error& e) {
  return {failure_kind::invalid, e.detail};
}

result<storage::snapshot_info> copy_snapshot(const backup_arguments& o, const std::string& path) {
  const std::filesystem::path to{path};
  const auto folder = to.has_parent_path() ? to.parent_path().string() : std::string{"."};
  // Two backups to one name must not write to one file.
  const auto suffix = "." + std::to_string(random_number()) + ".tmp";
  const temporary_file unfinished{folder + "/" + to.filename().string() + suffix};
  auto endpoints = sources_of(o);
  auto turns_left = endpoints.size();
  for (int restarts = 0;;) {
    // The client passes over nodes that cannot be reached or know no leader.
    client from{endpoints, o.client};
    const auto confirmed = o.stale ? result<index_t>{index_t{}} : confirmed_index(o, from);
    if (!confirmed) return confirmed.error();
    const auto node = from.status();
    if (!node) return node.error();
    auto copied =
        copy_once(o, from, o.stale ? node->applied : *confirmed, folder, to.filename().string(), suffix);
    if (copied && o.stale) report(o, "stale", staleness_of(*node));
    if (copied || !is_failure_of_node(copied.error())) return copied;
    auto why = copied.error();
    why.detail = "the copy from " + node->self.name + " failed: " + why.detail;
    const bool restarts_free = why.kind == failure_kind::conflict && ++restarts <= restarts_max;
    if (!restarts_free && --turns_left == 0) return why;
    report(o, "warning",
           why.detail + (endpoints.size() > 1 ? "; trying the next endpoint" : "; trying again"));
    std::ranges::rotate(endpoints, endpoints.begin() + 1);
  }
}

result<unnamed_snapshot> copy_snapshot_unnamed(const backup_arguments& o) {
  std::error_code ec;
  const auto directory = std::filesystem::temp_directory_path(ec);
  if (ec)
    return failure{failure_kind::invalid,
                   "no directory for temporary files: " + ec.message() + "; set TMPDIR"};
  const auto path = (directory / ("troupe-backup-" + std::to_string(random_number()))).string();
  const auto mask = ::umask(S_IRWXG | S_IRWXO);
  auto copied = copy_snapshot(o, path);
  ::umask(mask);
  if (!copied) return copied.error();
  const temporary_file named{path};
  const int descriptor = ::open(path.c_str(), O_RDONLY | O_CLOEXEC);
  if (descriptor < 0) return failure{failure_kind::invalid, path + ": " + std::strerror(errno)};
  copied->path = path_of_descriptor(descriptor);
  return unnamed_snapshot{*std::move(copied), descriptor};
}

static exit_code run_backup(const backup_arguments& o) {
  const auto stream = open_backup_stream(o.file);
  if (!stream) return say(o, stream.error());
  if (*stream) return back_up_to_stream(o, **stream);
  std::error_code ec;
  const auto found = std::filesystem::status(o.file, ec);
  const auto refuse = [&](const std::string& why) {
    return say(o, {failure_kind::invalid, o.file + " " + why});
  };
  if (std::filesystem::exists(found) && !std::filesystem::is_regular_file(found))
    return refuse("is not a regular file");
  if (std::filesystem::exists(found) && !o.force) return refuse("exists; --force replaces it");
  auto copied = copy_snapshot(o, o.file);
  if (!copied) return say(o, copied.error());
  const snapshot_result done{copied->meta.index, copied->meta.term, copied->bytes};
  return show(o, o.json_output ? snapshot_json(done) : snapshot_text(done));
}

void add_backup_command(CLI::App& app, cli_actions& actions) {
  const auto given = std::make_shared<backup_arguments>();
  auto& o = *given;
  auto* backup = add_command(app, "backup", "save a backup of the whole cluster to a local file");
  backup
      ->add_option("FILE", o.file,
                   "the backup; it appears only when complete and verified; - is standard output")
      ->required()
      ->check(not_empty);
  backup->add_flag("--force", o.force, "replace FILE if it exists");
  backup->add_flag("--stale", o.stale,
                   "work without a quorum: copy the newest state among the endpoints, which may be stale");
  add_wait(*backup, o.wait_ms, "how long the node may take to write its snapshot");
  actions[backup] = run_with(given, run_backup);
}

} // namespace troupe::client
