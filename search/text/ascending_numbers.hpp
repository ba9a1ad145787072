#pragma once

// A sorted sequence of 64-bit numbers, stored as variable-length differences. For every 32nd difference, a
// mark keeps its offset and the whole number before it, so that reading can begin near any number.

#include "search/documents/varint.hpp"

#include <algorithm>
#include <cstdint>
#include <vector>

namespace troupe::search {

class ascending_numbers {
public:
  std::size_t size() const { return size_; }
  std::size_t encoded_bytes() const { return used_; }
  /// Returns the last number, or 0 if there is none.
  std::uint64_t back() const { return last_; }

  /// Makes room for a total of this many encoded bytes.
  void reserve(std::size_t bytes) { bytes_.reserve(bytes + growth); }
  /// Frees the spare capacity if it is more than half of the buffer.
  void shrink() {
    if (bytes_.capacity() > 2 * bytes_.size()) bytes_.shrink_to_fit();
  }
  /// Precondition: n >= back().
  void push_back(std::uint64_t n) {
    if (size_++ % mark_period == 0) marks_.push_back({last_, used_});
    if (bytes_.size() - used_ < varint_bytes_max) bytes_.resize(used_ + growth);
    used_ = static_cast<std::size_t>(write_varint(&bytes_[used_], n - last_) - bytes_.data());
    last_ = n;
  }

  /// Calls use(n) for the numbers that are at least `least`, in ascending order, until it returns false.
  template <class Use>
  void each_from(std::uint64_t least, Use use) const {
    if (marks_.empty()) return;
    const auto later = std::partition_point(marks_.begin() + 1, marks_.end(),
                                            [least](const mark& m) { return m.before < least; });
    auto n = (later - 1)->before;
    const auto* const end = bytes_.data() + used_;
    for (const auto* at = bytes_.data() + (later - 1)->at; at != end;) {
      n += read_varint(at);
      if (n >= least && !use(n)) return;
    }
  }

  std::uint64_t memory_bytes() const { return bytes_.capacity() + marks_.capacity() * sizeof(mark); }

private:
  static constexpr std::size_t mark_period = 32;
  static constexpr std::size_t growth = 256;
  struct mark {
    std::uint64_t before; ///< the number that precedes the difference at `at`
    std::size_t at;       ///< an offset in `bytes_`
  };

  std::vector<std::uint8_t> bytes_;
  std::vector<mark> marks_;
  std::size_t used_ = 0; ///< how many of `bytes_` hold numbers
  std::size_t size_ = 0;
  std::uint64_t last_ = 0;
};

} // namespace troupe::search
