#pragma once

// What the Raft actor knows of the actors that search and embed on this node.

#include "actors/raft/raft_context.hpp"

namespace troupe {

class search_services {
public:
  explicit search_services(raft_context& ctx) : ctx_(ctx) {}

  /// The indexer and the embedder have been spawned, or one was replaced.
  void set_available(bool searches, bool embeds);
  void reported(const search_status& status) { status_ = status; }
  /// Tells the embedder when this node begins or ceases to lead. Call after the leader or the applied index
  /// has changed.
  void report_leadership();
  /// Tells the embedders which models the voters agree on, and hands the leadership to a voter that has the
  /// models in force if this node lacks them. Call about once a second.
  void maintain();

  /// Returns whether an indexer runs on this node. If not, answers the search with an error.
  bool accepts_search(const request& r, const answer_sink_actor& caller);
  /// Likewise for a collections_request.
  bool accepts_listing(const request& r, const answer_sink_actor& caller);
  /// The embedder adds the vectors and sends the write back without write_request::embed.
  void embed(const request& r, const answer_sink_actor& caller);

  const search_status& status() const { return status_; }

private:
  raft_context& ctx_;
  bool searches_ = false;
  bool embeds_ = false;
  leadership reported_;
  std::int64_t next_handover_ms_ = 0;
  search_status status_; ///< as the indexer last reported
};

} // namespace troupe
