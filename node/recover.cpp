#include "node/recover.hpp"

#include "base/deliberate_bug.hpp"
#include "base/entry_archive.hpp"
#include "node/recover_replay.hpp"
#include "storage/snapshots/read_view.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace troupe {

namespace {

constexpr std::size_t recoveries_bytes_max = 256u << 10;
/// No real counter reaches this: a million per second for two thousand years.
constexpr std::uint64_t counter_max = std::uint64_t{1} << 56;
constexpr std::uint64_t first_number_max = exact_number_max - 2 * skipped_numbers_min;

std::string recoveries_path(const std::string& folder) {
  return folder + "/recoveries.log";
}

result<std::string> read_whole(file_system& files, const std::string& path, std::size_t bytes_max) {
  auto f = files.open(path, open_mode::read);
  if (!f) return f.error();
  auto size = (*f)->size();
  if (!size) return size.error();
  if (*size > bytes_max) return error{errc::too_large, path + " is larger than any valid file of its kind"};
  std::string bytes(*size, '\0');
  auto got = (*f)->read(0, bytes.data(), bytes.size());
  if (!got) return got.error();
  bytes.resize(*got);
  return bytes;
}

result<void> write_whole(file_system& files, const std::string& folder, const std::string& path,
                         std::string_view bytes) {
  auto temporary = path + ".tmp";
  auto f = files.open(temporary, open_mode::replace);
  if (!f) return f.error();
  if (auto done = (*f)->write(0, bytes); !done) return done;
  if (auto done = (*f)->sync(); !done) return done;
  if (auto done = files.rename(temporary, path); !done) return done;
  return files.sync_folder(folder);
}

std::string names_of(const membership& members) {
  std::string out;
  for (auto& m : members.members)
    out += (out.empty() ? "" : ",") + m.id.name;
  return out;
}

/// Prepares the output folder: removes the files of an interrupted recovery, and refuses a folder that
/// contains anything else.
result<void> make_empty(file_system& files, const storage::data_folder& folder) {
  auto names = files.list(folder.path());
  if (!names) return names.error();
  auto has = [&](std::string_view name) {
    return std::find(names->begin(), names->end(), name) != names->end();
  };
  if (has("node.id"))
    return error{errc::invalid_argument, folder.path() + " is already the data directory of a node"};
  // The root of a new file system contains lost+found.
  bool fresh = std::all_of(names->begin(), names->end(),
                           [](auto& name) { return name == "LOCK" || name == "lost+found"; });
  bool left_behind = std::any_of(names->begin(), names->end(),
                                 [](auto& name) { return name.starts_with(recovery_unfinished); });
  if (!fresh && !left_behind) return error{errc::invalid_argument, folder.path() + " is not empty"};
  auto mark = folder.path() + "/" + std::string(recovery_unfinished);
  if (auto marked = write_whole(files, folder.path(), mark, ""); !marked) return marked;
  for (auto& sub : {folder.wal_folder(), folder.snapshot_folder()})
    if (auto gone = storage::remove_files(files, sub); !gone) return gone;
  return {};
}

/// `name` is that of a backup. Without it the file gets the usual name of a snapshot.
result<snapshot_meta> write_snapshot(file_system& files, const std::string& folder,
                                     storage::state_machine& state, const storage::renumbering& numbers,
                                     const std::string& name = {}) {
  if (auto made = files.make_folder(folder); !made) return made.error();
  auto view = open_read_view(state, 0);
  if (!view) return error{errc::unavailable, "the state has too many read views"};
  view->renumber(numbers);
  auto writer = name.empty() ? storage::snapshot_writer::begin(files, folder, view->meta())
                             : storage::snapshot_writer::begin_backup(files, folder, name, view->meta());
  if (!writer) return writer.error();
  while (!view->done())
    if (auto added = writer->append(view->next_chunk()); !added) return added.error();
  auto written = writer->finish();
  if (!written) return written.error();
  return written->meta;
}

result<void> write_log(file_system& files, const std::string& folder, const snapshot_meta& snapshot) {
  storage::wal_options options;
  options.folder = folder;
  options.segment_bytes = recovery_segment_bytes;
  storage::recovered_log nothing;
  auto log = storage::wal::open(files, options, nothing);
  if (!log) return log.error();
  if (auto done = (*log)->save(hard_state{snapshot.term, {}}); !done) return done;
  if (auto done = (*log)->reset_to(snapshot); !done) return done;
  return (*log)->sync();
}

std::string number(std::uint64_t n) {
  return std::to_string(n);
}

std::string audit_line(const surveyed_folder& from, const recovery_plan& plan) {
  std::string lost;
  for (auto& id : plan.lost)
    lost += (lost.empty() ? "" : ",") + id.name;
  return "recovered from=" + from.path + " old_cluster=" + from.members().cluster.to_string() +
         " old_storage=" + from.storage.to_string() + " old_members=" + names_of(from.members()) +
         " lost_members=" + (lost.empty() ? "none" : lost) + " last_index=" + number(from.last.value) +
         " last_term=" + number(from.last_term.value) + (from.missing.empty() ? "" : " log_damaged=yes") +
         (from.losses.keys.empty() ? "" : " lost_keys=" + number(from.losses.keys.size())) +
         (from.losses.vectors.empty() ? "" : " lost_vectors=" + number(from.losses.vectors.size())) +
         " writes_may_be_lost=yes";
}

/// The first revision and log index of the new cluster. Both use the same number, so that a client that has
/// seen either can tell which number to exceed.
result<std::uint64_t> first_number_after(const storage::state_machine& state, const recovery_order& order) {
  const auto seen = order.above;
  if (seen >= first_number_max)
    return error{errc::invalid_argument, "no cluster has given the revision " + number(seen)};
  std::pair<const char*, std::uint64_t> counted[]{{"log index", state.applied().value},
                                                  {"revision", state.revision().value}};
  auto highest = seen;
  for (auto& [name, value] : counted) {
    if (value >= first_number_max)
      return error{errc::corrupt,
                   std::string("no cluster can have reached the ") + name + " " + number(value)};
    highest = std::max(highest, value);
  }
  if (deliberately(bug::repeat_numbers_after_restore)) return highest + 1;
  if (highest < order.unix_us && order.unix_us < first_number_max) return order.unix_us;
  // The clock is wrong, or the revision was raised above it. Its time still tells two restores apart.
  return highest + skipped_numbers_min + order.unix_us % skipped_numbers_min;
}

/// Checks the counters that continue from the old cluster: a damaged value must not leave them close to
/// overflow.
result<void> check_counters(const storage::state_machine& state, term_t term) {
  std::pair<const char*, std::uint64_t> counters[]{
      {"term", std::max(term, state.applied_term()).value},
      {"log time", static_cast<std::uint64_t>(state.leader_time_ms())}};
  for (auto& [name, value] : counters)
    if (value > counter_max)
      return error{errc::corrupt,
                   std::string("no cluster can have reached the ") + name + " " + number(value)};
  return {};
}

/// The initial state of a new cluster.
struct initial_state {
  storage::state_machine& state;
  /// Up to this revision the state is known to have been committed in the old cluster.
  revision_t certain;
  term_t term;
  const member& self; ///< the only member
};

/// Writes the folder of a new cluster. `what` becomes the last line of recoveries.log, after the lines in
/// `earlier`.
result<recovered_folder> build(file_system& files, const initial_state& from, const recovery_order& order,
                               const std::vector<std::string>& earlier, const std::string& what) {
  auto& [state, certain, term, self] = from;
  if (auto checked = check_counters(state, term); !checked) return checked.error();
  auto first = first_number_after(state, order);
  if (!first) return first.error();
  membership alone{order.cluster, {self}};
  alone.members.front().storage = order.storage;
  alone.members.front().voter = true;
  entry begin;
  begin.term = term;
  begin.index = state.applied() + 1;
  begin.kind = entry_kind::membership;
  begin.leader_time_ms = state.leader_time_ms();
  begin.payload = blob{encode(alone)};
  state.apply(begin);

  auto folder = storage::data_folder::open(files, order.output);
  if (!folder) return folder.error();
  if (auto empty = make_empty(files, *folder); !empty) return empty.error();
  const storage::renumbering numbers{index_t{*first}, revision_t{*first}, certain};
  auto snapshot = write_snapshot(files, folder->snapshot_folder(), state, numbers);
  if (!snapshot) return snapshot.error();
  if (auto written = write_log(files, folder->wal_folder(), *snapshot); !written) return written.error();

  std::string lines;
  for (auto& line : earlier)
    lines += line + "\n";
  lines += order.record + " " + what + " node=" + self.id.name + " new_cluster=" + order.cluster.to_string() +
           " new_storage=" + order.storage.to_string() + " begins_at=" + number(*first) +
           " begins_at_term=" + number(begin.term.value) + "\n";
  if (auto written = write_whole(files, order.output, recoveries_path(order.output), lines); !written)
    return written.error();
  if (auto synced = files.sync_folder(storage::folder_above(order.output)); !synced) return synced.error();

  folder_record record{{alone, true}, true};
  storage::node_identity identity{order.storage, self.id, encode(record), state.level()};
  if (auto written = storage::write_node_identity(files, order.output, identity); !written)
    return written.error();
  if (auto done = files.remove(order.output + "/" + std::string(recovery_unfinished)); !done)
    return done.error();
  if (auto synced = files.sync_folder(order.output); !synced) return synced.error();
  return recovered_folder{numbers.index, begin.term, numbers.revision, state.keys()};
}

} // namespace

result<surveyed_folder> survey(file_system& files, const std::string& folder,
                               std::shared_ptr<value_pool> spilled) {
  surveyed_folder out;
  out.spilled = std::move(spilled);
  out.path = folder;
  out.files = std::make_unique<scratch_files>(files);
  // Check this first, so that no lock file is created in a folder of something else.
  auto known = files.exists(folder + "/node.id");
  if (!known) return known.error();
  if (!*known) return error{errc::not_found, folder + " has no node.id, so it is not a data directory"};
  // Lock before reading, because a process may be writing to the folder.
  if (auto lock = out.files->lock(folder + "/LOCK"); !lock) {
    if (lock.error().code != errc::locked) return lock.error();
    return error{errc::locked, folder + ": a process is using this directory; stop that node first"};
  }
  auto identity = storage::read_node_identity(files, folder);
  if (!identity) return identity.error();
  if (!*identity) return error{errc::not_found, folder + "/node.id is gone"};
  out.node = (*identity)->node;
  out.storage = (*identity)->storage;
  auto opened = open_for_reading(out);
  if (!opened) return opened.error();
  if (!opened->recovered)
    return error{errc::foreign, folder + ": this node has never been in a cluster that formed"};
  auto* accepted = opened->record.bootstrap.accepted->find(out.node);
  out.missing = opened->missing;
  out.lost_log = (accepted && !accepted->storage) || !out.missing.empty();
  auto& found = *opened->recovered;
  out.state = found.state;
  out.snapshot = found.snapshot;
  out.first = opened->log->first();
  out.last = found.last_index;
  out.last_term = opened->last_term;
  out.commit = std::max(found.commit, found.snapshot.index);
  if (found.snapshot.index.value != 0) out.memberships.push_back(found.snapshot.members);
  for (auto& m : found.memberships)
    out.memberships.push_back(m.members);
  if (out.memberships.empty()) return error{errc::corrupt, folder + ": the log contains no membership"};
  auto* self = out.members().find(out.node);
  if (!self || self->storage != out.storage)
    return error{errc::foreign, folder + ": its log says that " + out.node.name + " was removed or replaced"};
  if (!opened->notes.empty()) out.notes = "a start would report: " + opened->notes;
  out.is_quarantined = opened->replica == replica_state::quarantined;
  if (out.is_quarantined)
    out.notes += "ITS DATA DIFFERS FROM THAT OF THE MAJORITY, so it is taken only if there is no other. ";
  else if (opened->replica == replica_state::differs)
    out.notes += "Its data has differed from that of another node, and no majority has said which is right. ";
  auto losses = opened->salvaged ? apply_all(out, *opened) : value_losses{};
  if (!losses) return losses.error();
  out.losses = *std::move(losses);
  if (!opened->covered_damage.empty())
    out.losses.damage.push_back("the node does not start: " + opened->covered_damage);
  return out;
}

result<recovery_plan> plan_recovery(const std::vector<surveyed_folder>& folders, bool for_backup) {
  const auto rank = [](const surveyed_folder& f) {
    const auto* self = f.members().find(f.node);
    const auto losses = f.losses.keys.size() + f.losses.vectors.size();
    return std::tuple{!f.is_quarantined, f.last_term, f.last, SIZE_MAX - losses, self && self->voter};
  };
  recovery_plan plan;
  for (std::size_t i = 0; i < folders.size(); ++i) {
    auto& f = folders[i];
    auto& best = folders[plan.chosen];
    if (f.members().cluster != folders.front().members().cluster)
      return error{errc::invalid_argument,
                   f.path + " and " + folders.front().path +
                       " are of different clusters: " + f.members().cluster.to_string() + " and " +
                       folders.front().members().cluster.to_string()};
    for (std::size_t j = 0; j < i; ++j)
      if (folders[j].node == f.node)
        return error{errc::invalid_argument,
                     folders[j].path + " and " + f.path + " are both of node " + f.node.name};
    if (rank(f) > rank(best)) plan.chosen = i;
  }
  auto given = [&](const member& m) {
    return std::any_of(folders.begin(), folders.end(),
                       [&](auto& f) { return f.node == m.id && f.storage == m.storage; });
  };
  const auto whole_log_of = [&](const member& m) {
    const auto found = std::ranges::find_if(
        folders, [&](auto& f) { return f.node == m.id && f.storage == m.storage && !f.lost_log; });
    return found == folders.end() ? nullptr : &*found;
  };
  auto& best = folders[plan.chosen];
  plan.omits_entries = std::ranges::any_of(
      folders, [&](auto& f) { return std::tie(f.last_term, f.last) > std::tie(best.last_term, best.last); });
  plan.has_all_logs = true;
  for (auto& m : best.members().members) {
    if (!m.voter) continue;
    const auto* found = whole_log_of(m);
    ++plan.voters;
    plan.voters_found += found && !found->losses.any();
    plan.has_all_logs = plan.has_all_logs && found;
  }
  for (auto& m : best.members().members)
    if (!given(m)) plan.lost.push_back(m.id);
  if (plan.has_majority() && !for_backup)
    return error{errc::invalid_argument,
                 "these are " + std::to_string(plan.voters_found) + " of " + std::to_string(plan.voters) +
                     " voters, a majority: nothing is lost. Start these nodes, they elect a leader"};
  return plan;
}

result<recovered_folder> rebuild(file_system& files, const std::vector<surveyed_folder>& folders,
                                 const recovery_plan& plan, const recovery_order& order) {
  auto& from = folders[plan.chosen];
  auto data = open_for_reading(from);
  if (!data) return data.error();
  // Snapshots contain only committed entries. For entries after the snapshot the log does not tell.
  const auto certain = data->state->revision();
  if (auto applied = apply_as_surveyed(from, *data); !applied) return applied.error();
  auto earlier = read_recoveries(files, from.path);
  if (!earlier) return earlier.error();
  const initial_state begin{*data->state, certain, std::max(from.state.term, from.last_term) + 1,
                            *from.members().find(from.node)};
  return build(files, begin, order, *earlier, audit_line(from, plan));
}

result<recovered_folder> save_as_backup(file_system& files, const surveyed_folder& from,
                                        const recovery_order& order) {
  const auto exists = files.exists(order.output);
  if (!exists) return exists.error();
  if (*exists) return error{errc::invalid_argument, order.output + " exists; choose another name"};
  auto data = open_for_reading(from);
  if (!data) return data.error();
  auto& state = *data->state;
  const auto certain = state.revision();
  if (auto applied = apply_as_surveyed(from, *data); !applied) return applied.error();
  const auto first = first_number_after(state, order);
  if (!first) return first.error();
  const storage::renumbering numbers{index_t{*first}, revision_t{*first}, certain};
  const auto written = write_snapshot(files, storage::folder_above(order.output), state, numbers,
                                      order.output.substr(order.output.rfind('/') + 1));
  if (!written) return written.error();
  return recovered_folder{numbers.index, written->term, numbers.revision, state.keys()};
}

result<membership> members_in(file_system& files, const std::string& snapshot) {
  auto reader = storage::snapshot_reader::open(files, snapshot);
  if (!reader) return reader.error();
  return reader->info().meta.members;
}

result<recovered_folder> restore(file_system& files, const std::string& snapshot, const member& self,
                                 const recovery_order& order, std::shared_ptr<value_pool> spilled) {
  auto state = storage::load_snapshot(files, snapshot, feature_level_newest, std::move(spilled));
  if (!state) return state.error();
  return restore(files, *state, snapshot, self, order);
}

result<recovered_folder> restore(file_system& files, storage::state_machine& state, const std::string& source,
                                 const member& self, const recovery_order& order) {
  auto& old = state.members();
  auto what = "restored from=" + source + " old_cluster=" + old.cluster.to_string() +
              " old_members=" + names_of(old) + " last_index=" + number(state.applied().value) +
              " last_term=" + number(state.applied_term().value);
  const initial_state begin{state, state.revision(), state.applied_term() + 1, self};
  return build(files, begin, order, {}, what);
}

result<std::vector<std::string>> read_recoveries(file_system& files, const std::string& folder) {
  std::vector<std::string> lines;
  auto text = read_whole(files, recoveries_path(folder), recoveries_bytes_max);
  if (!text && text.error().code == errc::not_found) return lines;
  if (!text) return text.error();
  for (std::size_t begin = 0; begin < text->size();) {
    auto end = std::min(text->find('\n', begin), text->size());
    lines.push_back(text->substr(begin, end - begin));
    begin = end + 1;
  }
  return lines;
}

} // namespace troupe
