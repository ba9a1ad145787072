#pragma once

// A log with its state and an uploader, as a leader has them, and the target that they write to.

#include "backup/check.hpp"
#include "backup/directory_store.hpp"
#include "backup/uploader.hpp"
#include "storage/log/wal.hpp"
#include "storage/snapshots/state_hash.hpp"
#include "tests/storage/state_driver.hpp"
#include "tests/support/fault_file.hpp"

#include <gtest/gtest.h>

namespace troupe::backup::test {

inline constexpr std::int64_t first_ms = 1'800'000'000'000;
inline constexpr upload_options usual_options{.every_ms = 60'000, .keep_ms = 120'000};

inline archive_key key_of(char filling) {
  return archive_key::from_file(std::string(32, filling)).value();
}

struct target {
  fault_file_system disk;
  std::uint64_t writers = 0;

  archive_access open(std::optional<archive_key> key = {}) {
    return {open_directory_store(disk, "/target", ++writers), std::move(key)};
  }
  cluster_archive archive(std::optional<archive_key> key = {}) {
    auto access = open(std::move(key));
    auto objects = list_archives(*access.store).value();
    return {std::move(access), std::move(objects)};
  }
  std::vector<span> spans() { return spans_of(archive().objects); }
  std::vector<archived> full_backups() {
    auto objects = archive().objects;
    std::erase_if(objects, [](const archived& one) { return !one.is_full(); });
    return objects;
  }
  void damage(const archived& one) { disk.flip_bit("/target/" + one.name(), one.bytes - 20, 3); }
};

class leader {
public:
  explicit leader(target& to, std::optional<archive_key> key = {}, cluster_id cluster = {1, 2})
      : to_(to), cluster_(cluster) {
    storage::recovered_log nothing;
    storage::wal_options options;
    options.folder = "/data/wal";
    options.segment_bytes = 16 << 10;
    log_ = storage::wal::open(disk_, options, nothing).value();
    disk_.make_folder("/data/snapshots").value();
    const membership members{cluster, {{node_id{"n1"}, storage_id{3, 4}, "n1:7000", "n1:8000", true}}};
    commit(entry_kind::membership, blob{encode(members)});
    restart(std::move(key));
  }

  /// Another uploader, which knows only the log and the target, as after a change of leader.
  void restart(std::optional<archive_key> key = {}) { restart_with(to_.open(std::move(key))); }
  void restart_with(archive_access to, upload_options options = usual_options) {
    term = term + 1;
    times_ = {};
    core = std::make_unique<uploader>(std::move(to), options,
                                      std::make_shared<storage::log_reader>(disk_, log_->map(), 1 << 20),
                                      disk_, "/data/snapshots");
    commit(entry_kind::noop, {});
  }

  void pass(std::int64_t ms) {
    unix_ms += ms;
    log_time_ms += ms;
  }
  void apply(const command& c) { commit(entry_kind::command, encode_command(c)); }
  /// Takes 10 ms.
  void put(const std::string& key, const std::string& value = "value") {
    pass(10);
    apply(storage::testing::putting(key, value));
  }

  upload_order order() const {
    return {cluster_, term, state.applied(), state.revision(), unix_ms, unix_ms - log_time_ms, times_};
  }
  upload_order order_with_snapshot() {
    auto with = order();
    const auto meta = write_snapshot();
    with.snapshot = {meta.index, meta.term, unix_ms};
    return with;
  }
  /// One round, and the full backup that the uploader asks for.
  upload_report upload() {
    core->carry_out(order());
    if (core->report().wants_snapshot) core->carry_out(order_with_snapshot());
    while (core->has_work())
      core->step();
    return core->report();
  }
  void drop_log() {
    log_->save_snapshot(write_snapshot(), state.applied() + 1).value();
    log_->sync().value();
  }

  storage::state_machine state;
  std::map<index_t, std::string> hashes;
  std::unique_ptr<uploader> core;
  term_t term{1};
  std::int64_t unix_ms = first_ms;
  std::int64_t log_time_ms = 0;

private:
  void commit(entry_kind kind, blob payload) {
    const entry e{term, state.applied() + 1, kind, log_time_ms, {}, std::move(payload)};
    log_->append({&e, 1}).value();
    log_->sync().value();
    state.apply(e);
    times_.add(e.index, e.index, unix_ms);
    hashes.emplace(state.applied(), hash_of_state(state));
  }

  snapshot_meta write_snapshot() {
    auto view = open_read_view(state, 0).value();
    auto writer = storage::snapshot_writer::begin(disk_, "/data/snapshots", view.meta()).value();
    while (!view.done())
      writer.append(view.next_chunk(100)).value();
    return writer.finish().value().meta;
  }

  target& to_;
  cluster_id cluster_;
  fault_file_system disk_;
  std::unique_ptr<storage::wal> log_;
  commit_times times_;
};

} // namespace troupe::backup::test
