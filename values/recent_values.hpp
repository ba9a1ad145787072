#pragma once

#include "values/value_store.hpp"

#include <absl/container/flat_hash_map.h>

#include <list>

namespace troupe {

/// An LRU cache of values. Not thread-safe.
class recent_values {
public:
  /// Empty: it is not here.
  blob find(std::uint64_t number) {
    const auto found = places_.find(number);
    if (found == places_.end()) return {};
    by_use_.splice(by_use_.begin(), by_use_, found->second);
    return found->second->second;
  }
  void add(numbered_value value) {
    const auto [place, is_new] = places_.try_emplace(value.first);
    if (!is_new) return;
    bytes_ += value.second.size() + entry_bytes;
    place->second = by_use_.insert(by_use_.begin(), std::move(value));
  }
  void erase(std::uint64_t number) {
    const auto found = places_.find(number);
    if (found == places_.end()) return;
    bytes_ -= found->second->second.size() + entry_bytes;
    by_use_.erase(found->second);
    places_.erase(found);
  }
  /// One call evicts a bounded number of values.
  void shrink_to(std::uint64_t bytes) {
    for (int work = 10'000; work > 0 && bytes_ > bytes; --work)
      erase(by_use_.back().first);
  }
  std::uint64_t bytes() const { return bytes_; }

private:
  static constexpr std::size_t entry_bytes = 64;

  std::list<numbered_value> by_use_; ///< the most recent first
  absl::flat_hash_map<std::uint64_t, std::list<numbered_value>::iterator> places_;
  std::uint64_t bytes_ = 0;
};

} // namespace troupe
