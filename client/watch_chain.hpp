#pragma once

// A watch as a chain of requests, each of which goes on where the last answer ended. Pure: the blocking watch
// and the watching actor send the requests.

#include "client/failure.hpp"
#include "client/requests.hpp"

#include <chrono>

namespace troupe::client {

class watch_chain {
public:
  /// The pause before the next attempt when no node answers.
  static constexpr std::chrono::milliseconds retry_after{200};

  explicit watch_chain(watch_keys what);

  const watch_request& next() const { return request_; }
  /// The cluster whose revisions the chain counts; none before the first answer.
  cluster_id cluster() const { return cluster_; }
  /// Takes the answer of `cluster` to next(), and returns its events; null: none. failure_kind::compacted:
  /// the keys have to be read at revision(), and the chain goes on after it. failure_kind::invalid: the
  /// filter is wrong, and the chain ends.
  result<watch_result::events_pointer> receive(watch_result answer, cluster_id cluster = {});
  /// Whether the chain goes on when next() had no answer for this reason. It does once a node has answered:
  /// before that the addresses may be wrong.
  bool outlives(const failure& why) const;

  /// Everything up to this revision was received; none before the first answer.
  std::optional<revision_t> revision() const;

private:
  watch_request request_;
  cluster_id cluster_;
  bool answered_ = false;
};

} // namespace troupe::client
