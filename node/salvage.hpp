#pragma once

// What `troupe recover` does about values on disk that cannot be read: it finds the keys that have lost them,
// and takes those keys out of the state.

#include "command/key_ranges.hpp"
#include "storage/state/state_machine.hpp"
#include "values/salvaged_values.hpp"

#include <set>
#include <string>
#include <vector>

namespace troupe {

struct value_losses {
  /// These are the reasons why the node does not start, and the errors of the damaged files.
  std::vector<std::string> damage;
  std::vector<std::string> keys;    ///< These keys have lost their values.
  std::vector<std::string> vectors; ///< These keys have lost only their vectors.
  /// A node stops at this log entry, because it needs a lost value. It is 0 if there is none.
  index_t stops_at;
  /// This is the first log entry that was applied with a stand-in, and so may have had another outcome.
  index_t first_guessed;
  /// Such entries may have read the lost values of these keys.
  std::set<std::string> read_in_vain;
  /// Such entries may have written these keys, which are not lost.
  key_ranges uncertain;

  bool any() const { return !damage.empty() || !keys.empty() || !vectors.empty() || stops_at; }
};

/// Carries one state past its lost values. The state was loaded with `values`.
class value_salvage {
public:
  value_salvage(storage::state_machine& state, salvaged_values& values) : state_(state), values_(values) {}

  /// Checks the store in this directory as a start does.
  result<void> check_start(const std::string& directory);
  void apply(const entry& e);
  /// Reads every current value and vector, and removes the lost ones. Call it after the last entry.
  result<value_losses> finish();

private:
  void note_guess(const entry& e);
  void find_losses();
  result<void> check_history();
  result<void> delete_lost_keys();

  storage::state_machine& state_;
  salvaged_values& values_;
  value_losses losses_;
  std::vector<key_ranges::range> written_by_guesses_;
};

} // namespace troupe
