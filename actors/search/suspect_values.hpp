#pragma once

// The values that got no vector although the model worked. Each is tried again alone, after a pause, so that
// it does not hold up the others.

#include "command/transaction.hpp"

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

namespace troupe {

/// Used by the embedder of the leader. Times are milliseconds of the steady clock.
class suspect_values {
public:
  /// The most suspects. Beyond it, the one with the oldest mod revision is forgotten: it may have been
  /// overwritten long ago.
  static constexpr std::size_t values_max = 10'000;
  static constexpr std::int64_t pause_ms_max = 600'000;

  /// Chooses the next batch from `waiting`, which is ordered oldest first. That is one suspect alone, if its
  /// pause is over and no unsuspected value precedes it, or else up to `most` values that are not suspects.
  /// Returns no values if all are suspects in their pause.
  std::vector<key_value> next_batch(std::vector<key_value> waiting, std::size_t most,
                                    std::int64_t now_ms) const;

  /// Records that the model has refused the value, and pauses it for `pause_ms`. Returns how often it has
  /// been refused, this time included.
  unsigned refused(const key_value& value, std::int64_t now_ms, std::int64_t pause_ms);
  /// Records that the value got no answer although there was no outage, which does not count as a refusal.
  /// Its pause is `pause_ms` at first and doubles each time, up to pause_ms_max.
  void unanswered(const key_value& value, std::int64_t now_ms, std::int64_t pause_ms);
  void forget(const key_value& value) { suspects_.erase({value.mod_revision, value.key}); }
  void clear() { suspects_.clear(); }

  /// The mod revision and key after which the next batch begins; if empty, it begins with the oldest value.
  /// The embedder sets it when all values up to there are suspects in their pause, or may have caused an
  /// outage.
  std::pair<revision_t, std::string> skip_to;

private:
  struct suspect {
    unsigned refusals = 0;
    std::int64_t pause_ms = 0; ///< the last pause that unanswered() has set
    std::int64_t due_ms = 0;   ///< when it may be tried again
  };

  /// Returns the entry of the value, and adds one if there is none, within values_max.
  suspect& entry_of(const key_value& value);

  std::map<std::pair<revision_t, std::string>, suspect> suspects_;
};

} // namespace troupe
