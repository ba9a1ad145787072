#pragma once

// Watching: what happened to some keys, revision by revision. Part of feature level 6.
//
// A watch is a chain of requests. Each is answered when there are changes, or at its timeout, and its answer
// names the revision after which the next one goes on. So a watcher that reads slowly costs a node nothing,
// and any node can continue.

#include "command/transaction.hpp"

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

namespace troupe {

struct watch_request {
  /// The keys k with start <= k < end (empty: no upper bound).
  std::string start;
  std::string end;
  /// The first revision of interest. None: the one after the newest write that was acknowledged before the
  /// request.
  std::optional<revision_t> from;
  /// Only values that match this filter of the search (docs/reference/queries.md), before or after the
  /// change.
  std::string filter;
  bool wait = true;      ///< false: answer at once, even if there are no changes yet
  bool values = true;    ///< of the changed keys
  bool previous = false; ///< also what the keys were before

  friend bool operator==(const watch_request&, const watch_request&) = default;
};

/// What happened to one key at one revision.
struct key_event {
  enum class kind : std::uint8_t {
    put = 0,
    deleted = 1,
    expired = 2, ///< its end came, or that of its lease
  };
  /// For a watch with a filter: how the change concerns the values that match.
  enum class match : std::uint8_t {
    none = 0, ///< the watch has no filter
    begins = 1,
    changes = 2, ///< the value matched before and does so now
    ends = 3,    ///< by another value, or because the key is gone
  };
  kind what = kind::put;
  match matching = match::none;
  /// After the change. Of a key that is gone: the key alone.
  key_value now;
  std::optional<key_value> before; ///< if it was asked for, and the key was there
  /// Sorting the events of a revision by it, stably, puts them into the order of the last operations that
  /// wrote their keys, if the transaction had keep_order. From feature level 10 on.
  std::uint32_t position = 0;
  bool before_is_gone = false; ///< the key was there, but that value is compacted. Never encoded

  friend bool operator==(const key_event&, const key_event&) = default;
};

struct revision_events {
  revision_t revision;
  std::vector<key_event> changes; ///< ascending by key, each key once

  friend bool operator==(const revision_events&, const revision_events&) = default;
};

enum class watch_outcome : std::uint8_t {
  ok = 0,
  /// The changes from `from` on are gone, or cannot be sent for the reason in `detail`: read the keys at
  /// `revision`, and go on after it.
  compacted = 1,
  bad_filter = 2, ///< `detail` says why
};

struct watch_result {
  using events_pointer = std::shared_ptr<const std::vector<revision_events>>;

  watch_outcome code = watch_outcome::ok;
  /// The answer covers everything up to this revision. The next request has `from` = revision + 1.
  revision_t revision;
  events_pointer events; ///< ascending; null: none. Watchers of the same keys share it
  std::string detail;

  friend bool operator==(const watch_result& a, const watch_result& b) {
    const auto same_events = a.events == b.events || (a.events && b.events && *a.events == *b.events);
    return a.code == b.code && a.revision == b.revision && a.detail == b.detail && same_events;
  }
};

} // namespace troupe
