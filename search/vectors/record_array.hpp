#pragma once

// An array of records of equal size that grows by blocks: growing neither copies the records nor reserves
// memory for twice as many. Only the first block grows, because most collections have few records.

#include "base/assert.hpp"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <type_traits>
#include <vector>

namespace troupe::search {

/// Pointers to records are valid until the next append(). Running out of memory ends the process.
template <class T>
class record_array {
  static_assert(std::is_arithmetic_v<T>);

public:
  /// `width`: number of T in a record, at least 1.
  explicit record_array(std::size_t width) : width_(width) {}

  T* operator[](std::uint32_t at) const {
    return blocks_[at / block_records].get() + at % block_records * width_;
  }
  std::uint32_t size() const { return size_; }

  /// Appends a record, whose content is undefined, and returns it.
  T* append() {
    if (size_ == capacity_) grow();
    return (*this)[size_++];
  }

  std::uint64_t memory_bytes() const {
    return std::uint64_t{capacity_} * width_ * sizeof(T) + blocks_.capacity() * sizeof(blocks_[0]);
  }

private:
  static constexpr std::size_t block_records = 256;
  struct release {
    void operator()(T* block) const { std::free(block); }
  };

  void grow() {
    constexpr std::size_t cache_line = 64;
    const bool is_first = size_ < block_records;
    const auto records = std::min(std::size_t{size_} + size_ / 2 + 1, block_records);
    const auto bytes = (records * width_ * sizeof(T) + cache_line - 1) / cache_line * cache_line;
    auto* block = static_cast<T*>(std::aligned_alloc(cache_line, bytes));
    TROUPE_ASSERT(block != nullptr, "out of memory");
    if (is_first && size_ > 0) {
      std::copy_n(blocks_[0].get(), size_ * width_, block);
      blocks_.clear();
    }
    blocks_.emplace_back(block);
    capacity_ = (blocks_.size() - 1) * block_records + records;
  }

  std::size_t width_;
  std::size_t capacity_ = 0;
  std::uint32_t size_ = 0;
  std::vector<std::unique_ptr<T[], release>> blocks_;
};

} // namespace troupe::search
