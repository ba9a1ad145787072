#pragma once

// The protocol's side of a watch (frontend::watch).

#include "net/frontend/reply_handler.hpp"
#include "net/transport/node_budget.hpp"

#include <algorithm>
#include <chrono>

namespace troupe::net {

/// Names one watch, and no later one.
using watch_id = std::uint64_t;

/// Returns the revision up to which a watcher needs no further changes after this result. `from` is the first
/// revision that it asked for, if any. The value is the result's revision, but at least `from` - 1, so that a
/// watch that begins in the future does not go back.
inline revision_t watched_until(std::optional<revision_t> from, const watch_result& result) {
  const revision_t before{from && from->value > 0 ? from->value - 1 : 0};
  return std::max(before, result.revision);
}

/// The refusal of a watch for which there is no room, or that has to make room for another.
inline refusal too_many_watches() {
  return {refusal_kind::overloaded, 1'000,
          "too many watches are open on this node, and no other user or subject has more of them"};
}

struct watch_call {
  watch_request wanted;
  credentials from = {}; ///< the caller; checked again for each update
  /// After this time without a change the sink gets an update without changes, which also keeps proxies from
  /// closing the connection.
  std::chrono::milliseconds silence_max{15'000};
  bool without_leader = false; ///< the watch goes on while the node has no leader (local_options)
};

struct watch_update {
  revision_t until; ///< with this update the client has all changes up to this revision
  /// The bytes from watch_sink::render(), counted in the memory budget while they are held. Null if the
  /// update has no changes.
  shared_bytes changes = nullptr;
  std::size_t revisions = 0; ///< how many revisions `changes` holds
};

/// The result of frontend::watch(). The protocol sends `first` itself; the sink does not get it.
struct begun_watch {
  watch_id id = 0;
  watch_update first;
};

/// Receives the updates of one watch or several. A protocol implements it, and the front end calls it on the
/// thread of the event loop. Its callbacks may call the front end.
class watch_sink {
public:
  virtual ~watch_sink() = default;

  /// Returns the changes as the bytes that the protocol sends. Watchers of the same keys may share the bytes,
  /// so these must depend on nothing but the events, the class of the sink and form(). It may be
  /// called on another thread, which may also be the one to destroy the sink.
  virtual std::string render(const std::vector<revision_events>& events) const = 0;
  /// Returns a number for the options that affect render(). Sinks of one class share bytes only if their
  /// numbers are equal.
  virtual std::uint32_t form() const { return 0; }

  /// Delivers the next update, which may have no changes. No further one follows until the protocol calls
  /// frontend::resume_watch().
  virtual void on_update(watch_id id, watch_update&& update) = 0;
  /// Reports that the watch is over; not called after frontend::cancel_watch(). `why` is a watch_result that
  /// is not ok, or a refusal: the token no longer allows the watch, the node stops, another party needs its
  /// room, or for ten seconds it has been unable to answer or has had no memory for the update.
  virtual void on_end(watch_id id, const answer_body& why) = 0;
};

} // namespace troupe::net
