#pragma once

// The slots of a column's facts: a compressed sequence of stored slot numbers (see slot_table), in groups of
// 64. Where a group has consecutive slots, as it does when all documents have the field, only the first is
// stored. Where all are within 255 of the first, as with the elements of arrays, each takes a byte.

#include "search/documents/allocation.hpp"
#include "search/text/slot_table.hpp"

#include <cstdint>
#include <vector>

namespace troupe::search {

class fact_slots {
public:
  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  /// Whether each slot from the first to the last has exactly one fact.
  bool is_consecutive() const { return is_consecutive_; }
  slot_t operator[](std::size_t i) const {
    if (is_consecutive_) return first_ + static_cast<slot_t>(i);
    const auto& g = groups_[i / group_facts];
    const auto within = static_cast<slot_t>(i % group_facts);
    if (g.list == consecutive) return g.first + within;
    const auto at = std::size_t{g.list & ~is_far} * group_facts + within;
    return g.first + ((g.list & is_far) != 0 ? far_[at] : near_[at]);
  }
  /// Returns the last stored slot number. Precondition: there is one.
  slot_t back() const { return (*this)[size_ - 1]; }

  /// Appends a stored slot number, and widens the encoding of the last group if the number does not fit it.
  void push_back(slot_t stored) {
    if (size_ == 0) first_ = stored;
    is_consecutive_ = is_consecutive_ && stored - first_ == size_;
    const auto within = static_cast<slot_t>(size_++ % group_facts);
    if (within == 0) push_tightly(groups_, {stored, consecutive});
    auto& g = groups_.back();
    const slot_t offset = stored - g.first;
    if (g.list == consecutive) {
      if (offset == within) return;
      g.list = static_cast<std::uint32_t>(near_.size() / group_facts);
      for (slot_t i = 0; i < within; ++i)
        push_tightly(near_, static_cast<std::uint8_t>(i));
    }
    if ((g.list & is_far) == 0) {
      if (offset <= UINT8_MAX) return push_tightly(near_, static_cast<std::uint8_t>(offset));
      g.list = static_cast<std::uint32_t>(far_.size() / group_facts) | is_far;
      for (const auto earlier : std::span{near_}.last(within))
        push_tightly(far_, slot_t{earlier});
      near_.resize(near_.size() - within);
    }
    push_tightly(far_, offset);
  }

  std::uint64_t memory_bytes() const {
    return capacity_bytes(groups_) + capacity_bytes(near_) + capacity_bytes(far_);
  }

private:
  static constexpr std::size_t group_facts = 64;
  static constexpr std::uint32_t consecutive = UINT32_MAX;
  static constexpr std::uint32_t is_far = 1U << 31;
  struct group {
    slot_t first;
    /// Where the group's offsets are, counted in groups: in `near_`, or in `far_` if the bit `is_far` is set.
    /// `consecutive` means that none are stored.
    std::uint32_t list;
  };

  std::vector<group> groups_;
  std::vector<std::uint8_t> near_; ///< offsets from the first slot of the group
  std::vector<slot_t> far_;        ///< the same, for groups with an offset above 255
  std::size_t size_ = 0;
  slot_t first_ = 0;
  bool is_consecutive_ = true;
};

} // namespace troupe::search
