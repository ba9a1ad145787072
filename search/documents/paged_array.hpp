#pragma once

// An array in pages. A vector needs its old and its new memory at once when it grows, which a node near its
// memory limit does not have; a deque takes a page even when it is empty, in each of thousands of
// collections.

#include "search/documents/allocation.hpp"

#include <utility>

namespace troupe::search {

/// References to elements are valid until the size changes.
template <class T>
class paged_array {
public:
  /// The number of elements in a page. A page stays below 16 KiB, because jemalloc adds 4 KiB to each
  /// allocation from that size on.
  static constexpr std::size_t page_size = std::bit_floor(std::size_t{14} * 1024 / sizeof(T));

  std::size_t size() const { return size_; }
  T& operator[](std::size_t i) { return pages_[i / page_size][i % page_size]; }
  const T& operator[](std::size_t i) const { return pages_[i / page_size][i % page_size]; }

  /// Appends value-initialised elements until there are at least `size`.
  void grow_to(std::size_t size) {
    while (size_ < size) {
      if (size_ % page_size == 0) pages_.emplace_back();
      auto& last = pages_.back();
      const auto added = std::min(size - size_, page_size - last.size());
      make_room(last, pages_.size() > gradual_pages ? page_size : last.size() + added, page_size);
      last.resize(last.size() + added);
      size_ += added;
    }
  }
  void push_back(T value) {
    grow_to(size_ + 1);
    pages_.back().back() = std::move(value);
  }
  /// Keeps at most the first `size` elements, and frees the memory of the others.
  void truncate(std::size_t size) {
    if (size >= size_) return;
    size_ = size;
    pages_.resize((size + page_size - 1) / page_size);
    pages_.shrink_to_fit();
    if (size % page_size == 0) return;
    pages_.back().resize(size % page_size);
    pages_.back().shrink_to_fit();
  }

  std::size_t memory_bytes() const {
    if (pages_.empty()) return 0;
    return capacity_bytes(pages_) + (pages_.size() - 1) * page_size * sizeof(T) +
           capacity_bytes(pages_.back());
  }

private:
  /// This many pages grow step by step. Later ones are allocated whole.
  static constexpr std::size_t gradual_pages = 32;

  std::vector<std::vector<T>> pages_;
  std::size_t size_ = 0;
};

} // namespace troupe::search
