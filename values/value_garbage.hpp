#pragma once

// The values that have no handle any more. Each waits until no snapshot that may still be read names it.

#include "base/value_pool.hpp"

#include <algorithm>
#include <deque>
#include <map>
#include <vector>

namespace troupe {

/// A value's number is the sum of the sizes before it. The values of one *extent* of numbers are written and
/// erased apart from the others, which bounds the time and the free space that a step needs.
inline constexpr std::uint64_t value_extent_bytes = 32 << 20;

/// Not thread-safe.
class value_garbage {
public:
  struct extent {
    std::vector<std::uint64_t> numbers;
    std::uint64_t bytes = 0;
    std::uint64_t failures = 0; ///< It counts the attempts that found no space to erase these values.
  };

  void begin_snapshot(index_t index) {
    snapshots_.try_emplace(index, std::make_shared<std::uint32_t>(++generation_));
    bytes_in_newest_ = 0;
  }
  /// Of the snapshot that was begun last.
  std::uint32_t generation() const { return generation_; }
  std::uint64_t bytes_in_newest() const { return bytes_in_newest_; }
  std::shared_ptr<const void> hold(index_t snapshot) const {
    const auto found = snapshots_.find(snapshot);
    return found == snapshots_.end() ? nullptr : found->second;
  }
  void forget_snapshots_before(index_t index) { first_kept_ = std::max(first_kept_, index); }

  /// `generation`: as in value_handle.
  void add(const value_reference& value, std::uint32_t generation) {
    waiting_[generation].push_back(value);
    if (generation != 0 && generation == generation_) bytes_in_newest_ += value.size;
  }

  /// The bytes that may be erased now. One call releases a bounded number of further values.
  std::uint64_t erasable_bytes() {
    std::erase_if(snapshots_,
                  [this](const auto& one) { return one.first < first_kept_ && one.second.use_count() == 1; });
    const auto oldest = snapshots_.empty() ? UINT32_MAX : *snapshots_.begin()->second;
    for (int work = 20'000; work > 0 && !waiting_.empty() && waiting_.begin()->first < oldest; --work) {
      auto& values = waiting_.begin()->second;
      const auto place = values.back().number / value_extent_bytes;
      if (const auto damaged = set_aside_.extract(place)) give_back(damaged.mapped());
      auto& to = extents_[place];
      to.numbers.push_back(values.back().number);
      to.bytes += values.back().size;
      bytes_ += values.back().size;
      values.pop_back();
      if (values.empty()) waiting_.erase(waiting_.begin());
    }
    return bytes_;
  }

  /// Returns the extent with the most garbage, of those that have failed least often. On a full disk each
  /// thus gets its turn, and one that needs no space frees some. Precondition: there are erasable bytes.
  extent take() {
    const auto most = std::ranges::max_element(extents_, {}, [](const auto& one) {
      return std::pair{UINT64_MAX - one.second.failures, one.second.bytes};
    });
    bytes_ -= most->second.bytes;
    return std::move(extents_.extract(most).mapped());
  }
  void give_back(const extent& taken) {
    join(extents_, taken);
    bytes_ += taken.bytes;
  }
  /// Keeps an extent until it has more garbage. A damaged value that is still needed prevents its erasure.
  void set_aside(const extent& taken) { join(set_aside_, taken); }

private:
  static void join(std::map<std::uint64_t, extent>& all, const extent& added) {
    auto& to = all[added.numbers.front() / value_extent_bytes];
    to.numbers.insert(to.numbers.end(), added.numbers.begin(), added.numbers.end());
    to.bytes += added.bytes;
    to.failures += added.failures;
  }

  std::uint32_t generation_ = 0;
  std::uint64_t bytes_in_newest_ = 0;
  std::map<index_t, std::shared_ptr<std::uint32_t>> snapshots_; ///< their generations, which ascend too
  index_t first_kept_;
  std::map<std::uint32_t, std::deque<value_reference>> waiting_; ///< by generation
  std::map<std::uint64_t, extent> extents_;
  std::map<std::uint64_t, extent> set_aside_;
  std::uint64_t bytes_ = 0; ///< of `extents_`
};

} // namespace troupe
