// Applies entries with arbitrary payloads. The state machine must accept them all, and a snapshot must
// restore the same state. An entry: kind and proposal id (u8), milliseconds since the previous entry (u8),
// payload (a stretch).

#include "base/entry_archive.hpp"
#include "command/codec.hpp"
#include "storage/snapshots/read_view.hpp"
#include "storage/snapshots/snapshot_loader.hpp"
#include "storage/snapshots/state_hash.hpp"
#include "storage/state/state_machine.hpp"
#include "tests/fuzzing/fuzz_target.hpp"
#include "tests/fuzzing/pieces.hpp"

namespace troupe::fuzzing {

namespace apply_target {
namespace {

using storage::state_machine;

entry next_entry(const state_machine& machine, pieces& in, std::int64_t time_ms) {
  auto how = in.byte();
  entry e;
  e.term = term_t{1};
  e.index = machine.applied() + 1;
  e.kind = how % 8 == 7 ? entry_kind::membership : how % 8 == 6 ? entry_kind::noop : entry_kind::command;
  // Few proposal ids at level 1, where each process takes a large part of a snapshot.
  if (how >= 0xe0) e.from = {incarnation_t{1}, std::uint64_t{1} + (how & 8)};
  if (how >= 0x80 && machine.level() >= 2)
    e.from = {incarnation_t{1u + how % 4}, (std::uint64_t{in.byte()} << (how & 32 ? 28 : 0)) + 1};
  // Some entries advance time by minutes, so that sessions and idempotency keys expire.
  e.leader_time_ms = time_ms + std::int64_t{in.byte()} * (how & 16 ? 60'000 : 1);
  e.payload = blob{in.stretch()};
  return e;
}

void ask(const state_machine& machine) {
  range_query everything;
  everything.limit = 1'000;
  everything.bytes_max = 1u << 20;
  auto newest = machine.run(everything);
  require(newest.code == query_outcome::ok, "the present can be read");
  for (auto& item : newest.items)
    require(machine.run(get_query{item.key, {}}).items.size() == 1, "a key of the range can be read");
  everything.at = machine.compacted();
  everything.reverse = true;
  require(machine.run(everything).code == query_outcome::ok, "the oldest kept revision can be read");
  machine.pending_after({}, {}, 1'000);
  machine.changes_after({}, 1'000);
}

void run(std::string_view input) {
  pieces in{input};
  state_machine machine;
  std::int64_t time_ms = 1'700'000'000'000;
  for (int i = 0; i < 64 && !in.done(); ++i) {
    auto e = next_entry(machine, in, time_ms);
    time_ms = e.leader_time_ms;
    // A node stops before it applies a membership that cannot be decoded; the log refuses it.
    if (e.kind == entry_kind::membership && !decode<membership>(e.payload.view(), "membership")) continue;
    // A node also stops before entries that only a later version supports.
    if (!machine.can_apply(e)) continue;
    // No node proposes leases or users below their feature level, and a snapshot of that level has no place
    // for them.
    const auto needed = e.kind == entry_kind::command ? level_needed(e.payload.view()) : feature_level_first;
    if (needed >= 6 && needed > machine.level() && !raises_level(e.payload.view())) continue;
    machine.apply(e);
  }
  ask(machine);
  while (machine.compact_some(16)) {
  }
  ask(machine);
  auto view = open_read_view(machine, 0);
  require(view.has_value(), "a state without read views can open one");
  storage::snapshot_loader loader{view->meta()};
  while (!view->done())
    require_success(loader.add(view->next_chunk(64)), "a chunk of a read view can be loaded");
  auto copy = loader.finish();
  require_success(copy, "a read view contains the whole state");
  require(digest_of(*copy) == digest_of(machine), "a snapshot is the state");
}

} // namespace
} // namespace apply_target

constinit const target apply{"apply", apply_target::run};

} // namespace troupe::fuzzing
