#pragma once

// A value reader loads the values of an answer from disk, so that the storage actor goes on meanwhile. Each
// has a thread of its own.

#include "actors/messages/storage_messages.hpp"
#include "actors/node_memory.hpp"

namespace troupe {

/// The storage actor's handle of one value reader.
struct value_reader {
  /// A read that needs a value from disk is refused as overloaded if even the least busy reader has a
  /// waiting() above this.
  static constexpr long waiting_max = 1'024;

  value_reader_actor actor;
  std::shared_ptr<const void> ticket = std::make_shared<char>(); ///< Each cold_read holds a copy.

  /// Returns how many reads wait for this reader, plus one for each of the few copies of this object.
  long waiting() const { return ticket.use_count(); }
};

/// Returns whether `test` holds for all values and vectors of an answer. It stops at the first for which it
/// does not. `test` may change the blob that it is given.
template <class Test>
bool all_values(query_result& found, Test test) {
  return std::ranges::all_of(found.items, test, &key_value::value) &&
         std::ranges::all_of(found.vectors, test, &item_vectors::vectors);
}

/// Loads the values in the result of a write on the calling thread. An applied write cannot be refused, so if
/// the values do not fit the memory limit, or cannot be read, all its results are dropped, and it gets
/// `truncated` and a warning.
void load_values_of_write(node_memory& memory, command_result& applied);

/// Loads the values of each cold_read, and sends the answer to its sink. Sends a refusal instead if they do
/// not fit the memory limit, or cannot be read.
value_reader_actor::behavior_type value_reader_behavior(value_reader_actor::pointer self,
                                                        std::shared_ptr<node_memory> memory);

} // namespace troupe
