#pragma once

// Reads the values of an answer from disk, so that `storage` goes on meanwhile. Spawned detached.

#include "actors/messages/storage_messages.hpp"
#include "actors/node_memory.hpp"

namespace troupe {

struct value_reader {
  static constexpr long waiting_max = 1'024;

  value_reader_actor actor;
  std::shared_ptr<const void> ticket = std::make_shared<char>();

  /// With the few copies of this object.
  long waiting() const { return ticket.use_count(); }
};

/// Whether `test` holds for all values and vectors of an answer.
template <class Test>
bool all_values(query_result& found, Test test) {
  return std::ranges::all_of(found.items, test, &key_value::value) &&
         std::ranges::all_of(found.vectors, test, &item_vectors::vectors);
}

/// Loads the values in the result of a write on the calling thread. An applied write cannot be refused, so
/// its results are truncated if they do not fit the memory limit, or cannot be read.
void load_values_of_write(node_memory& memory, command_result& applied);

value_reader_actor::behavior_type value_reader_behavior(value_reader_actor::pointer self,
                                                        std::shared_ptr<node_memory> memory);

} // namespace troupe
