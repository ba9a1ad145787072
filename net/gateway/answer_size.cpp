#include "net/gateway/answer_size.hpp"

namespace troupe::net {

std::size_t bytes_of(const watch_result& result) {
  std::size_t bytes = 0;
  if (result.events)
    for (auto& one : *result.events)
      for (auto& change : one.changes) {
        bytes += change.now.key.size() + change.now.value.size();
        if (change.before) bytes += change.before->key.size() + change.before->value.size();
      }
  return bytes;
}

std::size_t bytes_read(const answer_body& body) {
  std::size_t bytes = 0;
  if (auto* read = std::get_if<query_result>(&body))
    for (auto& item : read->items)
      bytes += item.key.size() + item.value.size();
  if (auto* found = std::get_if<search_result>(&body))
    for (auto& hit : found->hits)
      bytes += hit.key.size() + hit.value.size();
  if (auto* changes = std::get_if<watch_result>(&body)) bytes += bytes_of(*changes);
  if (auto* listing = std::get_if<access_listing>(&body)) bytes += 256 * listing->tokens.size();
  return bytes;
}

} // namespace troupe::net
