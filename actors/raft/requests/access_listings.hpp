#pragma once

// Answers the listings of users, roles and tokens. One may copy megabytes, so after a large one the next ones
// wait, and consensus goes on in between.

#include "actors/raft/requests/waiting_callers.hpp"

namespace troupe {

class access_listings {
public:
  /// So many bytes are listed between two calls of time_passed(), on average.
  static constexpr std::size_t bytes_per_period = 4 << 20;
  static constexpr std::size_t waiting_max = 1'024;

  explicit access_listings(raft_context& ctx) : ctx_(ctx) {}

  /// The answer shows the table as it is now, by which the caller was authorised. That about one user never
  /// waits.
  void accept(const request& r, const access_request& asked, const answer_sink_actor& caller);
  /// Answers or refuses waiting requests. Call it about every 40 ms.
  void time_passed();

private:
  struct wanted {
    access_request asked;
    principal by;
    storage::access_table table;
    revision_t revision;
  };

  access_listing list(const wanted& one);

  raft_context& ctx_;
  waiting_callers<wanted> waiting_{ctx_, waiting_max};
  std::size_t listed_bytes_ = 0; ///< for which no period has passed yet
};

} // namespace troupe
