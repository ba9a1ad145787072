#include "client/cli/backup.hpp"

#include "client/cli/json.hpp"
#include "client/cli/options.hpp"
#include "client/cli/progress.hpp"
#include "client/cli/table.hpp"

#include <unistd.h>

#include <array>
#include <chrono>
#include <csignal>
#include <filesystem>
#include <random>
#include <thread>
#include <utility>

namespace troupe::client {

namespace {

/// How often a copy begins again because the node was lost or has closed the file.
constexpr int copies_max = 3;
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

/// The first answer: what the snapshot has to cover. Nodes of earlier versions drop the question.
result<backup_part> ask_what_to_cover(client& from, const backup_request& what) {
  auto covers = from.read_backup(what);
  if (covers || covers.error().kind != failure_kind::timed_out) return covers;
  const auto status = from.status();
  if (!status) return covers;
  return failure{failure_kind::unavailable,
                 status->self.name + " answers, but not when it is asked for a backup (" +
                     covers.error().detail +
                     "). If its version is older than this program's, copy a file as "
                     "docs/recovery.md, \"Backup\", describes"};
}

/// Waits until the node has written the snapshot, and returns its first part.
result<backup_part> first_part(const cli_options& o, client& from, const backup_request& what) {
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

result<storage::snapshot_info> copy_once(const cli_options& o, client& from, const std::string& folder,
                                         const std::string& name, const std::string& suffix) {
  backup_request next{random_number(), {}, 0};
  auto part = ask_what_to_cover(from, next);
  if (!part) return part.error();
  next.covers = part->covers;
  part = first_part(o, from, next);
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
                 "what the node sent is damaged, so nothing was kept; take the backup from "
                 "another node, with --endpoints: " +
                     info.error().detail};
}

} // namespace

temporary_file::temporary_file(std::string path) : path_(std::move(path)) {
  temporary_name = path_.c_str();
  struct sigaction action {};
  action.sa_handler = remove_temporary_file;
  for (std::size_t i = 0; i < ending_signals.size(); ++i) {
    ::sigaction(ending_signals[i], nullptr, &former_actions[i]);
    // nohup has SIGHUP ignored.
    if (former_actions[i].sa_handler != SIG_IGN) ::sigaction(ending_signals[i], &action, nullptr);
  }
}

temporary_file::~temporary_file() {
  ::unlink(path_.c_str());
  for (std::size_t i = 0; i < ending_signals.size(); ++i)
    ::sigaction(ending_signals[i], &former_actions[i], nullptr);
  temporary_name = nullptr;
}

failure file_failure(const error& e) {
  return {failure_kind::invalid, e.detail};
}

result<storage::snapshot_info> copy_snapshot(const cli_options& o, client& from, const std::string& path) {
  const std::filesystem::path to{path};
  const auto folder = to.has_parent_path() ? to.parent_path().string() : std::string{"."};
  // Two backups to one name must not write to one file.
  const auto suffix = "." + std::to_string(random_number()) + ".tmp";
  const temporary_file unfinished{folder + "/" + to.filename().string() + suffix};
  for (int copies = 1;; ++copies) {
    auto copied = copy_once(o, from, folder, to.filename().string(), suffix);
    if (copied || copied.error().kind != failure_kind::conflict || copies == copies_max) return copied;
  }
}

exit_code run_backup(const cli_options& o) {
  std::error_code ec;
  const auto found = std::filesystem::status(o.file, ec);
  const auto refuse = [&](const std::string& why) {
    return say(o, {failure_kind::invalid, o.file + " " + why});
  };
  if (std::filesystem::exists(found) && !std::filesystem::is_regular_file(found)) return refuse("is no file");
  if (std::filesystem::exists(found) && !o.force) return refuse("exists; --force replaces it");
  client store{o.endpoints, o.client};
  auto copied = copy_snapshot(o, store, o.file);
  if (!copied) return say(o, copied.error());
  const snapshot_result done{copied->meta.index, copied->meta.term, copied->bytes};
  return show(o, o.json_output ? snapshot_json(done) : snapshot_text(done));
}

void add_backup_command(CLI::App& app, cli_options& o, cli_actions& actions) {
  auto* backup = add_command(app, "backup", "copy the whole state from a node into a file on this machine");
  backup->add_option("FILE", o.file, "gets its name when it is complete and checked")
      ->required()
      ->check(not_empty);
  backup->add_flag("--force", o.force, "replace FILE if it exists");
  add_wait(*backup, o, "how long the node may take to write its snapshot");
  actions[backup] = run_backup;
}

} // namespace troupe::client
