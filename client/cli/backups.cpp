// troupe backups. Its commands list and verify read a target or a file, and need no cluster.

#include "backup/check.hpp"
#include "base/utc_text.hpp"
#include "client/bounded_calls.hpp"
#include "client/cli/backup.hpp"
#include "client/cli/backup_stream.hpp"
#include "client/cli/options.hpp"
#include "client/cli/progress.hpp"
#include "client/cli/table.hpp"
#include "formats/import/fields.hpp"
#include "formats/json/writer.hpp"
#include "program/backup_options.hpp"
#include "program/spilled_values.hpp"

#include <filesystem>

namespace troupe::client {

namespace {

using importer::counted;

std::string spans_text(const backup::cluster_archive& archive) {
  std::string out = "cluster " + archive.objects.front().cluster.to_string() + "\n";
  const auto spans = backup::spans_of(archive.objects);
  for (const auto& one : spans) {
    out += "  " + backup::describe_moment(one.from.revision, one.from.unix_ms) + " to " +
           backup::describe_moment(one.to.revision, one.to.unix_ms) + ": " +
           counted(one.full_backups, "full backup") + ", " + size_of(one.bytes) + "\n";
    if (one.is_cut || &one != &spans.back())
      out += "  GAP: " +
             (one.is_cut ? backup::describe_cut(one) : "no moment between these spans can be restored") +
             "\n";
  }
  return spans.empty() ? out + "  nothing can be restored: there is no full backup\n" : out;
}

void add_spans(net::json_writer& out, const backup::cluster_archive& archive) {
  out.add("cluster_id", archive.objects.front().cluster.to_string());
  out.objects("spans", backup::spans_of(archive.objects), [&](const backup::span& one) {
    out.add("from_revision", one.from.revision.value).add("from_time", utc_text_ms(one.from.unix_ms));
    out.add("to_revision", one.to.revision.value).add("to_time", utc_text_ms(one.to.unix_ms));
    out.add("full_backups", one.full_backups).add("bytes", one.bytes).add("objects_missing", one.is_cut);
  });
}

std::string contents_text(const storage::state_machine& state) {
  return counted(state.keys(), "key") + ", " + counted(state.leases().size(), "lease") + ", " +
         counted(state.collections().rows().size(), "collection") + ", access control " +
         (state.access().on_since() ? "on" : "off") + ", feature level " + std::to_string(state.level());
}

void add_contents(net::json_writer& out, const storage::state_machine& state) {
  out.add("revision", state.revision().value).add("index", state.applied().value).add("keys", state.keys());
  out.add("leases", state.leases().size()).add("collections", state.collections().rows().size());
  out.add("access_control", static_cast<bool>(state.access().on_since())).add("feature_level", state.level());
}

result<backup::target_contents> read_contents(const archive_arguments& given) {
  if (const auto usable = check_archive_arguments(given); !usable) return archive_failure(usable.error());
  auto contents = backup::read_target(given.where, given.cluster);
  if (!contents) return archive_failure(contents.error());
  return *std::move(contents);
}

exit_code list_backups(const cli_options& o, const archive_arguments& given) {
  const auto contents = read_contents(given);
  if (!contents) return say(o, contents.error());
  if (o.json_output)
    return show(o, net::json_object([&](net::json_writer& out) {
                     out.objects("clusters", contents->clusters,
                                 [&](const auto& one) { add_spans(out, one); });
                   }) + '\n');
  std::string text;
  for (const auto& one : contents->clusters)
    text += spans_text(one);
  return show(o, text);
}

exit_code verify_backup_file(const cli_options& o, const archive_arguments& given) {
  const auto& name = given.where.target;
  const auto path = backup_to_read(name);
  if (!path) return say(o, path.error());
  config::backup_target file_alone;
  file_alone.target = name;
  if (given.where != file_alone || !given.cluster.empty())
    return say(
        o, {failure_kind::invalid, name + " is a file of troupe backup, and the options are for targets"});
  const auto state =
      storage::load_snapshot(real_file_system(), *path, feature_level_newest, spilled_values());
  if (!state) {
    const auto why = without_path(state.error().detail, *path, name == "-" ? "standard input" : name);
    if (state.error().code != errc::corrupt) return say(o, {failure_kind::invalid, why});
    report(o, "damaged", why);
    return exit_code::no;
  }
  const auto cluster = state->members().cluster.to_string();
  if (o.json_output)
    return show(
        o, net::json_object([&](auto& out) { add_contents(out.add("cluster_id", cluster), *state); }) + '\n');
  return show(o, "cluster " + cluster + "\n  intact: revision " + std::to_string(state->revision().value) +
                     " has " + contents_text(*state) + "\n");
}

std::string checked_text(const backup::checked_archive& found) {
  std::string text;
  for (const auto& problem : found.problems)
    text += "  PROBLEM: " + problem + "\n";
  if (!found.newest) return text;
  return text + (found.problems.empty() ? "  intact: " : "  restorable: ") +
         backup::describe_moment(found.newest->state.revision(), found.newest->unix_ms) + " has " +
         contents_text(found.newest->state) + "\n";
}

std::string checked_json(const backup::cluster_archive& archive, const backup::checked_archive& found) {
  return net::json_object([&](net::json_writer& out) {
    add_spans(out, archive);
    out.add("problems", found.problems);
    if (found.newest) add_contents(out.add("time", utc_text_ms(found.newest->unix_ms)), found.newest->state);
  });
}

result<backup::checked_archive> check_with_progress(const cli_options& o, backup::cluster_archive& archive) {
  progress line{o, "replaying", progress::unit::bytes};
  archive.progress = [&line, done = std::uint64_t{0}](std::uint64_t bytes) mutable {
    line.show(done += bytes, 0);
  };
  archive.values = spilled_values();
  auto found = backup::check_live_archive(archive);
  archive.values = {};
  archive.progress = {};
  if (!found) return archive_failure(found.error());
  return std::move(*found);
}

exit_code verify_backups(const cli_options& o, const archive_arguments& given) {
  std::error_code not_there;
  const auto& name = given.where.target;
  if (name == "-" ||
      (std::filesystem::exists(name, not_there) && !std::filesystem::is_directory(name, not_there)))
    return verify_backup_file(o, given);
  auto contents = read_contents(given);
  if (!contents) return say(o, contents.error());
  std::string text;
  bool intact = true;
  for (auto& archive : contents->clusters) {
    const auto found = check_with_progress(o, archive);
    if (!found) return say(o, found.error());
    intact = intact && found->problems.empty();
    text += o.json_output ? (text.empty() ? "" : ",") + checked_json(archive, *found)
                          : spans_text(archive) + checked_text(*found);
  }
  return show(o, o.json_output ? "{\"clusters\":[" + text + "]}\n" : text,
              intact ? exit_code::ok : exit_code::no);
}

exit_code flush_backups(const cli_options& o, std::uint64_t wait_ms, bool may_begin_archive) {
  const auto options = options_for_long_request(o, wait_ms, "an upload");
  if (!options) return say(o, options.error());
  client store{o.endpoints, *options};
  if (may_begin_archive)
    if (const auto forgotten = bounded_calls{store}.ask<command_result>(set_archive{}); !forgotten)
      return say(o, forgotten.error());
  const auto done = bounded_calls{store}.ask<query_result>(flush_request{});
  if (!done) return say(o, done.error());
  const auto revision = done->revision.value;
  return show(o, (o.json_output ? net::json_object([&](auto& out) { out.add("revision", revision); })
                                : "the archive reaches revision " + std::to_string(revision)) +
                     '\n');
}

} // namespace

failure archive_failure(const error& e) {
  const bool may_pass = e.code == errc::unavailable || e.code == errc::io_error;
  return {may_pass ? failure_kind::unavailable : failure_kind::invalid, e.detail};
}

void add_backups_commands(CLI::App& app, cli_actions& actions) {
  auto* backups = add_command(app, "backups", "list and verify backups, or upload to the continuous one now");
  backups->require_subcommand(1);
  const auto given = std::make_shared<archive_arguments>();

  auto* list = add_command(*backups, "list", "show which moments a continuous backup can restore");
  add_archive_options(*list, *given, "TARGET", "a directory or s3://BUCKET/PREFIX")->required();
  actions[list] = [given](const cli_options& o) { return list_backups(o, *given); };

  auto* verify = add_command(*backups, "verify",
                             "replay a backup and report what it holds; exit code 1: it has a problem");
  add_archive_options(*verify, *given, "SOURCE", "a file of troupe backup, a directory or s3://BUCKET/PREFIX")
      ->required();
  actions[verify] = [given](const cli_options& o) { return verify_backups(o, *given); };

  const auto wait_ms = std::make_shared<std::uint64_t>();
  auto* flush = add_command(*backups, "flush", "upload to the continuous backup now, and wait for it");
  add_wait(*flush, *wait_ms, "how long the upload may take");
  const auto begins = std::make_shared<bool>();
  flush->add_flag("--new-archive", *begins, "begin a new archive if the target has lost the former one");
  actions[flush] = [wait_ms, begins](const cli_options& o) { return flush_backups(o, *wait_ms, *begins); };
}

} // namespace troupe::client
