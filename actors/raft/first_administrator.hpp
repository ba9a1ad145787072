#pragma once

// Makes raft_options::initial_token the token of the first administrator. Until the cluster has one, this
// node serves no client (readiness.hpp). Several nodes may try with different tokens: the first entry wins.

#include "actors/raft/raft_context.hpp"
#include "actors/raft/requests/client_reads.hpp"

#include <optional>

namespace troupe {

class first_administrator {
public:
  /// The proposal is repeated at this interval, because it may be lost.
  static constexpr std::int64_t propose_again_ms = 500;

  /// `reads` must outlive this object.
  first_administrator(raft_context& ctx, client_reads& reads) : ctx_(ctx), reads_(reads) {}

  /// Proposes the first administrator while access control is off, and logs the outcome once it is on. Warns
  /// once if the feature level is held too low for that. Does nothing without an initial token, or before
  /// this node has caught up. Call it several times a second.
  void advance();

private:
  /// Returns whether this node has applied a read index that it got after its start, and asks for one if it
  /// has none. While a node replays its log, its access table is out of date.
  bool has_caught_up();
  void warn_once(const std::string& problem);
  /// Sends the proposal to the leader, unless the last one is more recent than propose_again_ms.
  void propose();
  /// Logs the time at which the initial token expires, or that it was ignored because the cluster does not
  /// know it.
  void log_outcome() const;

  raft_context& ctx_;
  client_reads& reads_;
  bool asked_ = false;                ///< A request for the read index is under way.
  std::optional<index_t> read_index_; ///< obtained after the start of this process
  std::optional<deadline> again_;     ///< when to propose again; none before the first proposal
  bool warned_ = false;
  bool settled_ = false; ///< The outcome has been logged.
};

} // namespace troupe
