#include "node/light_messages.hpp"

#include "actors/messages/indexer_messages.hpp"
#include "actors/messages/storage_messages.hpp"

#include <algorithm>

namespace troupe {

namespace {

/// A larger batch shows that the front end is busy. Its requests share the cost of waking another thread,
/// which then works while the front end reads the next ones.
constexpr std::size_t light_batch_max = 4;

template <class Batch>
const Batch* batch_in(const caf::type_erased_tuple& message) {
  return !message.empty() && message.match_element<Batch>(0) ? &message.get_as<Batch>(0) : nullptr;
}

bool reads_or_searches(const request& asked) {
  return std::holds_alternative<read_request>(asked.body) ||
         std::holds_alternative<search_request>(asked.body);
}

} // namespace

light_messages light_for_raft() {
  const auto contains = [](const caf::type_erased_tuple& message) {
    const auto* batch = batch_in<request_batch>(message);
    return batch != nullptr && batch->requests.size() <= light_batch_max &&
           std::ranges::all_of(batch->requests, reads_or_searches);
  };
  // It passes the requests on when it gets its own process_ready. All its messages are fit for the actor
  // loop, and so are short.
  return {contains, 2};
}

light_messages light_for_storage() {
  return {[](const caf::type_erased_tuple& message) {
    const auto* batch = batch_in<query_batch>(message);
    return batch != nullptr && batch->queries.size() <= light_batch_max;
  }};
}

light_messages light_for_indexer() {
  return {[](const caf::type_erased_tuple& message) {
    const auto* batch = batch_in<search_batch>(message);
    return batch != nullptr && batch->searches.size() <= light_batch_max;
  }};
}

} // namespace troupe
