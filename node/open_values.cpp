#include "node/open_values.hpp"

namespace troupe {

namespace {

/// Leaves a directory alone that is not RocksDB's. The file that shows this is its last, and so goes last.
result<void> remove_store(file_system& files, const std::string& directory) {
  auto names = files.list(directory);
  if (!names) return names.error().code == errc::not_found ? result<void>{} : names.error();
  while (!names->empty() && !names->back().starts_with("OPTIONS-"))
    names->pop_back();
  if (names->empty()) return {};
  for (const auto& name : *names)
    if (auto gone = files.remove((directory + "/").append(name)); !gone) return gone;
  return files.sync_folder(directory);
}

/// Other sparse snapshots are about to lose their values.
result<void> keep_only_newest_snapshot(file_system& files, const opened_data& data) {
  if (!data.newest_snapshot) return {};
  const auto removed =
      storage::remove_old_snapshots(files, data.folder.snapshot_folder(), *data.newest_snapshot, 1);
  return removed ? result<void>{} : removed.error();
}

result<storage::snapshot_info> write_complete_snapshot(file_system& files, const open_data_options& options,
                                                       const opened_data& data) {
  auto from = storage::snapshot_reader::open_complete(files, data.newest_snapshot->path, data.values);
  if (!from) return from.error();
  // Keys take about as much again in memory as in the sparse file.
  if (const auto needed = from->info().bytes + data.newest_snapshot->bytes; needed > options.memory_bytes)
    return error{errc::too_large,
                 "the data does not fit in memory: it needs " + std::to_string(needed >> 20) +
                     " MiB without its indexes, and the memory limit leaves " +
                     std::to_string(options.memory_bytes >> 20) + " MiB. Keep [storage] values = \"disk\""};
  auto to = storage::snapshot_writer::begin(files, data.folder.snapshot_folder(), from->info().meta);
  if (!to) return to.error();
  for (;;) {
    const auto chunk = from->next();
    if (!chunk) return chunk.error();
    if (!*chunk) return to->finish();
    if (auto added = to->append(**chunk); !added) return added.error();
  }
}

} // namespace

result<void> open_values(file_system& files, const open_data_options& options, opened_data& data) {
  auto& newest = data.newest_snapshot;
  const bool is_sparse = newest && newest->is_sparse;
  if (!options.values_on_disk && !is_sparse) return {};
  const auto directory = data.folder.value_folder();
  if (options.also_lost_log) {
    data.salvaged = std::make_shared<salvaged_values>(directory);
    return {};
  }
  if (auto made = files.make_folder(directory); !made) return made;
  if (auto synced = files.sync_folder(data.folder.path()); !synced) return synced;
  // Without a sparse snapshot all values come again. A damaged newer one might be put back, and would need
  // these.
  const auto access = !options.values_on_disk            ? store_access::read_only
                      : !is_sparse && data.notes.empty() ? store_access::replace
                                                         : store_access::read_write;
  auto store = options.open_store(directory, access);
  if (!store) return store.error();
  data.values = std::make_shared<value_cache>(
      *std::move(store),
      options.values_on_disk.value_or(value_cache_options{.unwritten_bytes_max = UINT64_MAX}));
  auto begun = data.values->begin_restore(is_sparse ? std::optional{newest->meta.index} : std::nullopt);
  if (!begun || options.values_on_disk) return begun;
  const auto complete = write_complete_snapshot(files, options, data);
  if (!complete) return complete.error();
  newest = *complete;
  data.values.reset();
  return keep_only_newest_snapshot(files, data);
}

result<void> remove_unused_values(file_system& files, const open_data_options& options,
                                  const opened_data& data) {
  if (options.also_lost_log) return {};
  if (!data.values) return remove_store(files, data.folder.value_folder());
  if (auto removed = keep_only_newest_snapshot(files, data); !removed) return removed;
  return data.values->allow_writes();
}

} // namespace troupe
