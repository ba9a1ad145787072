#pragma once

// What happened to the key space: each committed entry is applied once and in order to a state machine that
// never restarts, takes no snapshot and frees nothing. What watchers see, and when keys end, is compared with
// it.

#include "base/entry.hpp"
#include "command/watch.hpp"
#include "storage/state/state_machine.hpp"

#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <vector>

namespace troupe::simulation {

class key_history {
public:
  /// Without this call nothing is recorded.
  void record() { records_ = true; }
  /// Call with all entries that a node is to apply, before it does. Returns what is wrong, if one that was
  /// refused has changed the state.
  std::optional<std::string> committed(const std::vector<entry>& entries, std::int64_t now_ms);
  /// A client was told of this revision.
  void told(revision_t revision) { told_ = std::max(told_, revision); }

  /// The newest revision that a client was told of.
  revision_t told() const { return told_; }
  revision_t revision() const { return machine_.revision(); }
  revision_t compacted() const { return machine_.compacted(); }
  /// What a watch has to see of these revisions.
  std::vector<revision_events> seen_by(const watch_request& w, revision_t from, revision_t upto) const;
  /// The values of the keys of a watch at this revision.
  std::vector<key_value> values_of(const watch_request& w, revision_t at) const;

  /// How a key was removed.
  struct removal {
    revision_t revision;
    term_t term;              ///< of the entry that removed it
    std::int64_t time_ms = 0; ///< when the first node was to apply this entry
  };
  /// The last removal of a key that is not there; null: it is there, or never was.
  const removal* removal_of(const std::string& key) const;
  /// Whether keys or leases exist that will end by themselves.
  bool ends_to_come() const { return machine_.next_end_ms() || !machine_.leases().empty(); }

private:
  /// False if a refused entry has changed the state.
  bool note(const entry& e, std::int64_t now_ms);

  bool records_ = false;
  storage::state_machine machine_;
  revision_t told_;
  std::vector<revision_events> events_; ///< ascending
  std::map<std::string, removal> removed_;
};

} // namespace troupe::simulation
