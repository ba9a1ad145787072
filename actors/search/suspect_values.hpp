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
  /// When there are more, the oldest is forgotten: it may have been overwritten long ago.
  static constexpr std::size_t values_max = 10'000;
  static constexpr std::int64_t pause_ms_max = 600'000;

  /// The next batch out of the values that wait, oldest first: one suspect whose pause is over, or up to
  /// `most` others. Empty when all are suspects in their pause.
  std::vector<key_value> next_batch(std::vector<key_value> waiting, std::size_t most,
                                    std::int64_t now_ms) const;

  /// The value was tried alone and refused. Returns how often that has happened.
  unsigned refused(const key_value& value, std::int64_t now_ms, std::int64_t pause_ms);
  /// The value was tried alone and got no answer. That is not counted, but the pause doubles each time.
  void unanswered(const key_value& value, std::int64_t now_ms, std::int64_t pause_ms);
  void forget(const key_value& value) { suspects_.erase({value.mod_revision, value.key}); }
  void clear() { suspects_.clear(); }

  /// The next batch begins after this value, or else with the oldest one. It is set when all values up to it
  /// are suspects in their pause.
  std::pair<revision_t, std::string> skip_to;

private:
  struct suspect {
    unsigned refusals = 0;
    std::int64_t pause_ms = 0;
    std::int64_t due_ms = 0;
  };

  suspect& entry_of(const key_value& value);

  std::map<std::pair<revision_t, std::string>, suspect> suspects_;
};

} // namespace troupe
