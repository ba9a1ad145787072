#include "client/watch_chain.hpp"

#include <algorithm>
#include <utility>

namespace troupe::client {

watch_chain::watch_chain(watch_keys what) {
  if (what.key.empty()) {
    narrow_to_prefix(request_.start, request_.end, what.prefix);
  } else {
    request_.start = what.key;
    request_.end = std::move(what.key) + '\0'; // the smallest key after it
  }
  request_.from = what.from;
  // A request without a revision begins later when it is repeated at another node, so it must not wait.
  request_.wait = what.from.has_value();
  request_.filter = std::move(what.filter);
  request_.values = what.values;
  request_.previous = what.previous;
}

result<watch_result::events_pointer> watch_chain::receive(watch_result answer, cluster_id cluster) {
  if (answer.code == watch_outcome::bad_filter)
    return failure{failure_kind::invalid, "filter: " + answer.detail};
  answered_ = request_.wait = true;
  // The revisions of another cluster may be lower.
  if (answer.code == watch_outcome::compacted && cluster != cluster_) request_.from.reset();
  cluster_ = cluster;
  // A node that is behind answers with an older revision.
  request_.from = std::max(request_.from.value_or(revision_t{}), answer.revision + 1);
  if (answer.code == watch_outcome::compacted)
    return failure{failure_kind::compacted,
                   (answer.detail.empty() ? "these changes are no longer in the history" : answer.detail) +
                       "; read the keys at revision " + std::to_string(answer.revision.value) +
                       ", and watch from the next one"};
  return std::move(answer.events);
}

bool watch_chain::outlives(const failure& why) const {
  return answered_ && (why.kind == failure_kind::unavailable || why.kind == failure_kind::timed_out);
}

std::optional<revision_t> watch_chain::revision() const {
  if (!request_.from) return std::nullopt;
  return revision_t{std::max<std::uint64_t>(request_.from->value, 1) - 1};
}

} // namespace troupe::client
