#pragma once

// Small states with every kind of record, and their snapshots.

#include "command/limits.hpp"
#include "storage/snapshots/snapshot_file.hpp"
#include "tests/storage/state_driver.hpp"
#include "tests/support/fault_file.hpp"

namespace troupe::storage::testing {

inline driver rich_state() {
  driver d;
  membership members{cluster_id{1, 2}, {{node_id{"n1"}, storage_id{3, 4}, "h:1", "h:2", true}}};
  d.m.apply(d.next(entry_kind::membership, blob{encode(members)}));
  auto session = d.apply({{}, {}, open_session{}}).session;
  auto c = putting("stamped", "once");
  c.session = session_stamp{session, sequence_t{2}, sequence_t{1}};
  c.idempotency = idempotency_stamp{"idempotency-key", 5, 6};
  d.apply(c);
  for (int i = 0; i < 4; ++i)
    d.apply(putting("k" + std::to_string(i % 2), std::string(3, 'v')));
  d.apply(deleting("k1"));
  d.apply(putting("a key that is too long for its place in the map", "{}"));
  d.apply(compacting(4));
  return d;
}

/// The same with a model, and values that are embedded, failed and waiting.
inline driver embedded_state() {
  driver d = rich_state();
  d.apply(setting(embedding_provider::builtin, "m@1", 2));
  d.apply(putting("k0", "new"));
  d.apply(putting("k2", "waits"));
  d.put_embedding(embedded_as("k0", d.m.revision().value - 1, 0.5));
  d.put_embedding(noted_as("stamped", 1, embedding_outcome::failed));
  return d;
}

/// At feature level 2, after proposals of two processes.
inline driver proposing_state() {
  driver d = rich_state();
  d.apply({{}, {}, raise_feature_level{2}});
  for (std::uint64_t number : {1, 2, 3, 70, 200}) {
    auto e = d.next(entry_kind::command, encode_command(putting("k0", "proposed")));
    e.from = {incarnation_t{1 + number % 2}, number};
    d.m.apply(e);
  }
  return d;
}

inline result<snapshot_info> write_snapshot(file_system& fs, const std::string& folder, state_machine& m,
                                            std::size_t bytes_max = 100) {
  auto p = open_read_view(m, 0);
  auto writer = snapshot_writer::begin(fs, folder, p->meta());
  if (!writer) return writer.error();
  while (!p->done())
    if (auto ok = writer->append(p->next_chunk(bytes_max)); !ok) return ok.error();
  return writer->finish();
}

inline const std::string folder = "/data/snapshots";

/// Creates the snapshot folder, durable.
inline void prepare(fault_file_system& disk) {
  if (!disk.make_folder(folder) || !disk.sync_folder("/data") || !disk.sync_folder(folder)) std::abort();
}

} // namespace troupe::storage::testing
