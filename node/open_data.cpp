#include "node/open_data.hpp"

#include "config/units.hpp"
#include "node/open_values.hpp"
#include "node/recover.hpp"
#include "raft/identity_errors.hpp"
#include "storage/folder/divergence_file.hpp"
#include "storage/folder/superseded_file.hpp"

#include <algorithm>

namespace troupe {

namespace {

cannot_start refused(std::string why) {
  return {exit_code::refused, std::move(why)};
}

cannot_start start_failure(const error& e) {
  return {is_disk_in_doubt(e) ? exit_code::storage : exit_code::refused, e.detail};
}

result<bool> is_empty(file_system& files, const std::string& folder) {
  auto names = files.list(folder);
  if (!names && names.error().code == errc::not_found) return true;
  if (!names) return names.error();
  return names->empty();
}

result<folder_record> read_record(const storage::node_identity& identity) {
  if (identity.cluster_record.empty()) return folder_record{};
  return decode<folder_record>(identity.cluster_record, "node.id, cluster record");
}

bool is_removed(const storage::node_identity& identity, const folder_record& record) {
  const auto& known = record.bootstrap.accepted;
  if (!known || !record.bootstrap.formed) return false;
  const auto* m = known->find(identity.node);
  return !m || (m->storage && m->storage != identity.storage);
}

/// Leaves node.id, so that the next start repeats this after a crash.
result<void> erase_data(file_system& files, const storage::data_folder& folder) {
  for (const auto& sub : {folder.wal_folder(), folder.snapshot_folder(), folder.value_folder()})
    if (auto gone = storage::remove_files(files, sub); !gone) return gone;
  for (const auto* name :
       {"/watermark", "/diverged", "/text.index", "/vectors.index", "/vectors.index.collections"})
    if (auto gone = files.remove(folder.path() + name); !gone && gone.error().code != errc::not_found)
      return gone;
  return files.sync_folder(folder.path());
}

result<storage::node_identity> identify(file_system& files, const storage::data_folder& folder,
                                        const open_data_options& options) {
  auto found = storage::read_node_identity(files, folder.path());
  if (!found) return found.error();
  if (*found) {
    if ((*found)->node != options.self)
      return error{errc::foreign,
                   folder.path() + " belongs to node " + (*found)->node.name + ", this is node " +
                       options.self.name + "; start it with the id " + (*found)->node.name +
                       " to go on with that data, or give it another directory with --data-dir"};
    if ((*found)->level > options.known_level)
      return error{errc::foreign, folder.path() + " was used at feature level " +
                                      std::to_string((*found)->level) +
                                      " by a later version of trouped; this one supports levels up to " +
                                      std::to_string(options.known_level)};
    const bool of_replica = is_read_replica((*found)->storage);
    if (of_replica != is_read_replica(options.fresh_storage) && !options.also_lost_log)
      return error{errc::foreign, folder.path() + " was created " + (of_replica ? "with" : "without") +
                                      " --read-replica, and can only be used that way"};
    const auto record = read_record(**found);
    if (!record) return record.error();
    if (!is_read_replica(options.fresh_storage) || !is_removed(**found, *record)) return **found;
    if (auto erased = erase_data(files, folder); !erased) return erased.error();
  }
  auto unfinished = files.exists(folder.path() + "/" + std::string(recovery_unfinished));
  if (!unfinished) return unfinished.error();
  if (*unfinished)
    return error{errc::foreign,
                 folder.path() + " was left by `troupe recover` before it was finished; run it again"};
  for (auto& sub : {folder.wal_folder(), folder.snapshot_folder()}) {
    auto empty = is_empty(files, sub);
    if (!empty) return empty.error();
    if (!*empty)
      return error{errc::foreign, sub + " is not empty, but there is no node.id that identifies its node"};
  }
  storage::node_identity fresh{options.fresh_storage, options.self, {}};
  if (auto done = storage::write_node_identity(files, folder.path(), fresh); !done) return done.error();
  return fresh;
}

/// Completes node.id after a crash between writing the first log entry and recording its existence
/// (log_started). Without that record the loss of the whole log would look like a new node, which would vote
/// again. The same applies to the entry that raises the feature level.
result<void> complete_identity(file_system& files, opened_data& data, bool log_has_begun) {
  auto started = data.record.log_started || log_has_begun;
  auto level = std::max(data.identity.level, data.state->level());
  if (data.record.log_started == started && data.identity.level == level) return {};
  auto record = data.record;
  auto identity = data.identity;
  record.log_started = started;
  if (started) identity.cluster_record = encode(record);
  identity.level = level;
  if (auto done = storage::write_node_identity(files, data.folder.path(), identity); !done) return done;
  data.record = std::move(record);
  data.identity = std::move(identity);
  return {};
}

term_t term_at(const storage::recovered_log& log, index_t index) {
  term_t term;
  for (auto& [first, t] : log.term_runs)
    if (first <= index) term = t;
  return index >= log.first && index <= log.last ? term : term_t{};
}

/// Runs `step`; if the disk is full, releases the reserved space and tries again.
template <class Step>
result<void> with_reserve(storage::wal& log, Step step) {
  result<void> done = step();
  if (done || done.error().code != errc::disk_full) return done;
  if (auto held = log.reserve().acquire(); !held) return held.error();
  if (auto released = log.reserve().release(); !released) return released.error();
  return step();
}

/// Makes the log and the newest snapshot consistent after a crash between writing a snapshot and recording it
/// in the log.
result<void> reconcile(storage::wal& log, storage::recovered_log& found, const snapshot_meta& snapshot) {
  if (snapshot.index < found.snapshot.index && found.first > snapshot.index + 1)
    return error{errc::corrupt, "the log begins at index " + std::to_string(found.first.value) +
                                    ", after a snapshot at index " +
                                    std::to_string(found.snapshot.index.value) +
                                    " that is missing or damaged; the newest good one is at index " +
                                    std::to_string(snapshot.index.value)};
  if (snapshot.index <= found.snapshot.index) return {};
  // A crash can leave a received snapshot without the hard state of its term. The node has not voted in that
  // term, because a vote would have been made durable first.
  if (found.state.term < snapshot.term) {
    found.state = {snapshot.term, {}};
    if (auto saved = with_reserve(log, [&] { return log.save(found.state); }); !saved) return saved.error();
  }
  bool in_log = snapshot.index <= found.last &&
                (snapshot.index < found.first || term_at(found, snapshot.index) == snapshot.term);
  auto done = with_reserve(
      log, [&] { return in_log ? log.save_snapshot(snapshot, found.first) : log.reset_to(snapshot); });
  if (!done) return done.error();
  if (auto synced = log.sync(); !synced) return synced.error();
  found.snapshot = snapshot;
  if (in_log) return {};
  found.first = snapshot.index + 1;
  found.last = snapshot.index;
  found.term_runs.clear();
  found.tail.clear();
  found.memberships.clear();
  found.members = snapshot.members;
  found.members_index = snapshot.index;
  return {};
}

raft::recovered core_start(storage::recovered_log& found, const snapshot_meta& snapshot,
                           std::int64_t state_time_ms) {
  raft::recovered out;
  out.state = found.state;
  out.snapshot = snapshot;
  out.terms = found.term_runs;
  out.last_index = std::max(found.last, snapshot.index);
  out.commit = found.commit;
  out.leader_time_ms = state_time_ms;
  if (!found.tail.empty())
    out.leader_time_ms = std::max(out.leader_time_ms, found.tail.back().leader_time_ms);
  for (auto& [index, members] : found.memberships)
    if (index > snapshot.index) out.memberships.push_back({index, members});
  // The log may refer to a later snapshot that is damaged, and that record may hold the only known
  // membership.
  if (out.memberships.empty() && found.members_index > snapshot.index)
    out.memberships.push_back({found.members_index, found.members});
  out.tail = std::move(found.tail);
  return out;
}

/// Loads the newest undamaged snapshot, or creates an empty state.
result<void> load_state(file_system& files, const open_data_options& options, opened_data& data) {
  const auto folder = data.folder.snapshot_folder();
  if (auto made = files.make_folder(folder); !made) return made.error();
  if (auto removed = storage::remove_unfinished_snapshots(files, folder); !removed) return removed.error();
  auto search = storage::newest_good_snapshot(files, folder);
  if (!search) return search.error();
  for (auto& d : search->damaged)
    data.notes += "damaged snapshot " + d.path + " skipped: " + d.why.detail + "; ";
  data.newest_snapshot = search->newest_good;
  if (auto opened = open_values(files, options, data); !opened) return opened;
  auto values = options.spilled;
  if (data.values) values = data.values;
  if (data.salvaged) values = data.salvaged;
  auto loaded = data.newest_snapshot
                    ? storage::load_snapshot(files, data.newest_snapshot->path, options.known_level, values)
                    : storage::state_machine{options.known_level, values};
  if (data.values) data.values->end_restore();
  if (!loaded) return loaded.error();
  data.state = std::make_shared<storage::state_machine>(std::move(*loaded));
  return {};
}

storage::wal_options options_of_log(const opened_data& data, const open_data_options& options,
                                    const snapshot_meta& snapshot) {
  storage::wal_options out;
  out.folder = data.folder.wal_folder();
  out.segment_bytes = options.segment_bytes;
  out.reserve_path = data.folder.path() + "/reserve";
  out.reserve_bytes = options.reserve_bytes;
  out.recovered_tail_bytes_max = options.tail_bytes;
  out.create = !data.record.log_started;
  out.watermark_path = data.folder.watermark_path();
  out.storage = data.identity.storage;
  if (options.also_lost_log) out.salvage = snapshot;
  return out;
}

/// Only for a copy of the files. A sparse snapshot cannot be restored, so it is recovered with an empty log.
result<std::unique_ptr<storage::wal>> replace_log(file_system& files, storage::wal_options options,
                                                  storage::recovered_log& found, const error& why) {
  if (auto made = files.make_folder(options.folder); !made) return made.error();
  if (auto gone = storage::remove_files(files, options.folder); !gone) return gone.error();
  if (auto gone = files.remove(options.watermark_path); !gone && gone.error().code != errc::not_found)
    return gone.error();
  options.create = true;
  auto log = storage::wal::open(files, options, found = {});
  found.missing = why.detail + "; all entries after the snapshot are lost";
  return log;
}

/// Advice for a directory whose log cannot be read at all.
std::string last_resort(const opened_data& data) {
  if (!data.newest_snapshot || data.newest_snapshot->is_sparse) return {};
  return ". If no other node and no backup has more, the writes up to log index " +
         std::to_string(data.newest_snapshot->meta.index.value) +
         " are left for `troupe restore --snapshot " + data.newest_snapshot->path + " --new-dir`";
}

} // namespace

std::variant<opened_data, cannot_start> open_data(file_system& files, const open_data_options& options) {
  auto folder = storage::data_folder::open(files, options.folder);
  if (!folder) return start_failure(folder.error());
  auto identity = identify(files, *folder, options);
  if (!identity) return start_failure(identity.error());
  auto record = read_record(*identity);
  if (!record) return start_failure(record.error());

  if (auto& known = record->bootstrap.accepted; known && record->bootstrap.formed) {
    const member self{identity->node, identity->storage, {}, {}, true};
    auto* m = known->find(self.id);
    if (m && !m->storage && !options.also_lost_log)
      return cannot_start{exit_code::storage, raft::identity_error::lost_log(self, *known)};
    if (is_removed(*identity, *record)) return refused(raft::identity_error::removed(self, *known));
    const auto mark = storage::superseded_path(options.folder);
    const auto is_marked = files.exists(mark);
    if (!is_marked) return start_failure(is_marked.error());
    if (m && *is_marked && !options.also_lost_log)
      return refused(raft::identity_error::second_cluster(*m, mark));
  }

  opened_data out{std::move(*folder), *identity,    *record, nullptr, nullptr,
                  std::nullopt,       std::nullopt, {},      {},      {}};
  if (auto loaded = load_state(files, options, out); !loaded) {
    auto why = loaded.error();
    if (lacks_disk_space(why) && out.values)
      why.detail +=
          "; the values need space for a second copy: add space, or undo a change of [storage] values";
    if (is_disk_in_doubt(why) && out.newest_snapshot && out.newest_snapshot->is_sparse && !out.salvaged)
      why.detail +=
          ". Nothing was changed. Replace this node; if no majority is left without it, `troupe recover` "
          "saves what can be read (docs/operate/values-on-disk.md)";
    return start_failure(why);
  }

  auto recoveries = read_recoveries(files, options.folder);
  if (!recoveries) return start_failure(recoveries.error());
  out.recoveries = std::move(*recoveries);
  const auto replica = storage::read_divergence(files, options.folder);
  if (!replica) return start_failure(replica.error());
  out.replica = *replica;

  const auto snapshot = out.newest_snapshot ? out.newest_snapshot->meta : snapshot_meta{};
  const auto wal_options = options_of_log(out, options, snapshot);
  storage::recovered_log found;
  auto log = storage::wal::open(files, wal_options, found);
  if (!log && out.salvaged && log.error().code == errc::corrupt)
    log = replace_log(files, wal_options, found, log.error());
  if (!log && out.record.log_started) {
    auto empty = is_empty(files, wal_options.folder);
    if (empty && *empty)
      return refused(wal_options.folder +
                     " is empty, but this node has had a log: without it the node has lost its votes. "
                     "Restore the directory, or replace the node as docs/operate/recovery.md says" +
                     last_resort(out));
  }
  if (!log && log.error().code == errc::corrupt && options.also_lost_log)
    return cannot_start{exit_code::storage, log.error().detail + last_resort(out)};
  if (!log && log.error().code == errc::corrupt)
    return cannot_start{exit_code::storage, log.error().detail +
                                                ". Replace this node; if no majority is left without it, see "
                                                "`troupe recover` in docs/operate/recovery.md"};
  if (!log && lacks_disk_space(log.error()))
    return refused(
        log.error().detail + "; the log needs " +
        config::format_size(options.reserve_bytes + 2 * options.segment_bytes) +
        " of free space ([storage] reserve_bytes and twice segment_bytes, and more with values on disk)");
  if (!log) return start_failure(log.error());
  out.log = std::move(*log);
  out.notes += found.notes;
  out.missing = found.missing;
  out.covered_damage = found.covered_damage;

  if (auto agreed = reconcile(*out.log, found, snapshot); !agreed) return start_failure(agreed.error());
  out.last_term = found.tail.empty() ? snapshot.term : found.tail.back().term;
  // A node that joined starts with an empty log and may already have voted.
  bool begun = found.last.value != 0 || snapshot.index.value != 0 || out.record.joined_at;
  if (begun && !out.record.bootstrap.formed)
    return refused(options.folder + " holds a log, but its node.id names no cluster");
  auto noted = with_reserve(*out.log, [&] { return complete_identity(files, out, begun); });
  if (!noted) return start_failure(noted.error());
  if (auto removed = remove_unused_values(files, options, out); !removed)
    return start_failure(removed.error());
  if (begun) {
    out.recovered = core_start(found, snapshot, out.state->leader_time_ms());
    out.recovered->storage = out.identity.storage;
  }
  return out;
}

} // namespace troupe
