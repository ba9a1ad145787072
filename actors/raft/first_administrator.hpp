#pragma once

// Makes raft_options::initial_token the token of the first administrator. Until the cluster has one, this
// node serves no client (readiness.hpp). Several nodes may try with different tokens: the first entry wins.

#include "actors/raft/raft_context.hpp"
#include "actors/raft/requests/client_reads.hpp"

#include <optional>

namespace troupe {

class first_administrator {
public:
  /// Of the command initial_administrator.
  static constexpr feature_level level = levels::initial_administrator;
  /// A proposal may be lost.
  static constexpr std::int64_t propose_again_ms = 500;

  /// `reads` has to live as long.
  first_administrator(raft_context& ctx, client_reads& reads) : ctx_(ctx), reads_(reads) {}

  /// Call several times a second.
  void advance();

private:
  bool has_caught_up();
  void propose();
  void log_outcome() const;

  raft_context& ctx_;
  client_reads& reads_;
  bool asked_ = false;
  std::optional<index_t> read_index_; ///< of a moment after the start of this process
  std::optional<deadline> again_;
  bool warned_ = false;
  bool settled_ = false;
};

} // namespace troupe
