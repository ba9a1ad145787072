#pragma once

// The protocol's side of a watch (frontend::watch).

#include "net/frontend/reply_handler.hpp"
#include "net/transport/node_budget.hpp"

#include <algorithm>
#include <chrono>

namespace troupe::net {

/// Names one watch, and no later one.
using watch_id = std::uint64_t;

/// The revision up to which a watcher that asked for what happens `from` on knows everything after this
/// answer. If that is still to come, the answer may be older, but the watcher does not go back.
inline revision_t watched_until(std::optional<revision_t> from, const watch_result& result) {
  const revision_t before{from && from->value > 0 ? from->value - 1 : 0};
  return std::max(before, result.revision);
}

struct watch_call {
  watch_request wanted;
  credentials from = {};
  /// After this time without a change the sink gets an update without changes, which also keeps proxies from
  /// closing the connection.
  std::chrono::milliseconds silence_max{15'000};
  bool without_leader = false; ///< as in local_options
};

struct watch_update {
  revision_t until; ///< with this update the client has all changes up to this revision
  /// From watch_sink::render(), counted in the node's memory while they are held. Null: there are none.
  shared_bytes changes = nullptr;
  std::size_t revisions = 0; ///< in `changes`
};

struct begun_watch {
  watch_id id = 0;
  watch_update first;
};

/// Serves one watch or several. Its callbacks may call the front end.
class watch_sink {
public:
  virtual ~watch_sink() = default;

  /// The changes as the protocol sends them. Watchers of the same keys share the bytes, so these must depend
  /// on nothing but the class of the sink and form().
  virtual std::string render(const std::vector<revision_events>& events) const = 0;
  virtual std::uint32_t form() const { return 0; }

  /// No further update follows before frontend::resume_watch().
  virtual void on_update(watch_id id, watch_update&& update) = 0;
  /// The watch is over. `why` is a watch_result that is not ok, or a refusal: the token no longer allows it,
  /// the node stops, or it has been unable to answer for ten seconds.
  virtual void on_end(watch_id id, const answer_body& why) = 0;
};

} // namespace troupe::net
