// Loads a state machine from the chunks of a snapshot, without the frames of the file. One stretch per chunk.

#include "storage/snapshots/snapshot_loader.hpp"
#include "storage/snapshots/snapshot_records.hpp"
#include "tests/fuzzing/fuzz_target.hpp"
#include "tests/fuzzing/pieces.hpp"
#include "tests/fuzzing/snapshot_check.hpp"

namespace troupe::fuzzing {

namespace snapshot_chunks_target {
namespace {

/// The meta in the first record; the head of the file would contain the same.
snapshot_meta meta_of(std::string_view first_chunk) {
  storage::state_record state;
  if (first_chunk.empty()) return {};
  try {
    input_archive in{first_chunk.substr(1)};
    in >> state;
  } catch (const archive_error&) {
    return {};
  }
  return state.meta;
}

void run(std::string_view input) {
  pieces in{input};
  auto chunk = in.stretch();
  storage::snapshot_loader loader{meta_of(chunk)};
  {
    memory_bound bound{input.size()};
    for (;; chunk = in.stretch()) {
      if (!loader.add(chunk)) return;
      if (in.done()) break;
    }
  }
  if (auto state = loader.finish()) check_loaded(*state);
}

} // namespace
} // namespace snapshot_chunks_target

constinit const target snapshot_chunks{"snapshot_chunks", snapshot_chunks_target::run};

} // namespace troupe::fuzzing
