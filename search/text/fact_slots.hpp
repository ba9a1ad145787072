#pragma once

// The slots of a column's facts: a sequence of stored slot numbers. Where 64 facts belong to consecutive
// slots, as they do when all documents have the field, only the first is stored.

#include "search/text/slot_table.hpp"

#include <cstdint>
#include <vector>

namespace troupe::search {

class fact_slots {
public:
  std::size_t size() const { return size_; }
  bool empty() const { return size_ == 0; }
  slot_t operator[](std::size_t i) const {
    const auto& g = groups_[i / group_facts];
    const auto within = static_cast<slot_t>(i % group_facts);
    return g.list == consecutive ? g.first + within : lists_[std::size_t{g.list} * group_facts + within];
  }
  slot_t back() const { return (*this)[size_ - 1]; }

  void push_back(slot_t stored) {
    const auto within = static_cast<slot_t>(size_++ % group_facts);
    if (within == 0) groups_.push_back({stored, consecutive});
    auto& g = groups_.back();
    if (g.list == consecutive) {
      if (stored == g.first + within) return;
      g.list = static_cast<std::uint32_t>(lists_.size() / group_facts);
      for (slot_t i = 0; i < within; ++i)
        lists_.push_back(g.first + i);
    }
    lists_.push_back(stored);
  }

  template <class Fits>
  bool any_of(Fits fits) const {
    for (std::size_t i = 0; i < size_; ++i)
      if (fits((*this)[i])) return true;
    return false;
  }

  std::uint64_t memory_bytes() const {
    return groups_.capacity() * sizeof(group) + lists_.capacity() * sizeof(slot_t);
  }

private:
  static constexpr std::size_t group_facts = 64;
  static constexpr std::uint32_t consecutive = UINT32_MAX;
  struct group {
    slot_t first;
    std::uint32_t list; ///< its place in lists_, counted in groups; or `consecutive`
  };

  std::vector<group> groups_;
  std::vector<slot_t> lists_;
  std::size_t size_ = 0;
};

} // namespace troupe::search
