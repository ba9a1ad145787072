#pragma once

// Which cluster and which version a client talks to, and what may be sent there. Sessions, leases and
// revisions are numbers that count only within one cluster, and a cluster that was wiped and created again
// has the same addresses. A process never changes its cluster, so one answer per link tells it. Pure.

#include "client/lease_origins.hpp"
#include "client/open_calls.hpp"

namespace troupe::client {

class linked_node {
public:
  /// The link leads to a node that has not answered yet.
  void replace();
  void knows(feature_level level) { level_ = level; }
  /// Returns the cluster that this one has replaced, or none.
  cluster_id belongs_to(cluster_id cluster);
  void finished(const open_call& c, const call_result& result) { leases_.note(c.body, result); }

  /// The last one that a node has named.
  cluster_id cluster() const { return cluster_; }
  /// 0: the node has not answered yet.
  feature_level level() const { return level_; }
  /// Whether the node has yet to say if it is of the same cluster as the one before.
  bool awaits_cluster() const { return cluster_ && !checked_; }
  /// Whether the call cannot be sent before more is known about the node.
  bool must_wait(const open_call& c) const;
  /// The result of a call that names leases of a former cluster, or of a search that the node is too old for.
  std::optional<call_result> result_without_sending(const open_call& c) const;
  /// Leaves out of a request what belongs to a former cluster.
  void fit(const open_call& c, request& r) const;
  void report_replaced_cluster(const open_call& c, answer& a) const;

private:
  bool is_of_former_cluster(const open_call& c) const { return c.cluster && c.cluster != cluster_; }

  cluster_id cluster_;
  lease_origins leases_;
  feature_level level_ = 0;
  bool checked_ = false; ///< the node has named its cluster
};

} // namespace troupe::client
