#pragma once

#include "actors/cluster/identity_context.hpp"

namespace troupe {

/// Holds the content of node.id, and makes each change of it durable before it returns.
///
/// A function that returns false could not write the file, and has asked the supervisor to stop the node. The
/// caller must then not act on the change, although record() shows it.
class identity_file {
public:
  explicit identity_file(identity_context& ctx)
      : ctx_(ctx), identity_(ctx.options.identity), record_(ctx.options.record) {}

  const folder_record& record() const { return record_; }
  /// Returns the membership that this data directory has accepted, if any. It has one once it is in a
  /// cluster.
  const std::optional<membership>& accepted() const { return record_.bootstrap.accepted; }
  feature_level level() const { return identity_.level; }

  /// Records the progress of the bootstrap.
  [[nodiscard]] bool record_bootstrap(const raft::bootstrap_record& reached);
  /// Records that this node was added to a cluster by the entry at `at`. The log counts as started at once:
  /// the node acknowledges nothing before that is durable, and from then on a missing log is a lost log.
  [[nodiscard]] bool record_join(const membership& members, raft::log_position at);
  /// Replaces the accepted membership.
  [[nodiscard]] bool record_members(membership members);
  /// Records that the log has an entry. Only the first call writes.
  [[nodiscard]] bool record_log_start();
  /// Raises level() to `level`, if that is higher. If the disk is full, the level stays as it is, and the
  /// Raft actor asks again. Any other error stops the node.
  void raise_level(feature_level level);

private:
  bool write_record();
  result<void> try_to_write(const storage::node_identity& identity) const;
  void fail_stop(const error& why) const;

  identity_context& ctx_;
  storage::node_identity identity_;
  folder_record record_;
};

} // namespace troupe
