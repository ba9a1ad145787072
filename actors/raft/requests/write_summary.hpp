#pragma once

// What the Raft actor needs to know about a command. Decoding a large one takes long, so it is done once.

#include "actors/raft/requests/write_admission.hpp"
#include "command/key_ranges.hpp"

namespace troupe {

struct write_summary {
  /// A bulk write gives or patches at least so many values, or at least one in a command of `bulk_bytes`.
  static constexpr std::size_t bulk_operations = 16;
  static constexpr std::size_t bulk_bytes = 64 << 10;

  write_cost cost;
  /// From the first key of a bulk write to its last. Null for any other command.
  std::shared_ptr<const key_ranges::range> bulk_keys = nullptr;
};

/// Whether the command is light whatever it contains, as most puts and deletes are. It decodes nothing.
bool is_surely_light(std::string_view command);

/// `has_model` is as for storage::work_of(). `window` is the work of a command that is too large to be
/// estimated by the storage actor.
write_summary summary_of(std::string_view encoded, bool has_model, storage::work_t window);

} // namespace troupe
