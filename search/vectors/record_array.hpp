#pragma once

// An array of records of equal size that grows by blocks: growing neither copies the records nor reserves
// memory for twice as many. Only the first block grows, because most collections have few records. A large
// array lies in huge pages, since a walk through the graph would miss the TLB at nearly every record.

#include "base/assert.hpp"

#include <sys/mman.h>

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <cstdlib>
#include <memory>
#include <span>
#include <type_traits>
#include <utility>
#include <vector>

namespace troupe::search {

/// Pointers to records are valid until the next append(). Running out of memory ends the process.
template <class T>
class record_array {
  static_assert(std::is_arithmetic_v<T>);

public:
  /// `width`: number of T in a record, at least 1.
  explicit record_array(std::size_t width) : width_(width) {}

  T* operator[](std::uint32_t at) const { return blocks_[at / block_records] + at % block_records * width_; }
  std::uint32_t size() const { return size_; }

  /// Appends a record, whose content is undefined, and returns it.
  T* append() {
    if (size_ == capacity_) grow();
    return (*this)[size_++];
  }

  std::uint64_t memory_bytes() const {
    const auto rest_of_page = -reinterpret_cast<std::uintptr_t>(unused_.data()) % huge_page;
    return bytes_of(capacity_) + rest_of_page + blocks_.capacity() * sizeof(T*) +
           owned_.capacity() * sizeof owned_[0];
  }

private:
  static constexpr std::size_t block_records = 256;
  static constexpr std::size_t huge_page = std::size_t{2} << 20;
  struct release {
    std::size_t mapped; ///< bytes; 0: it is from the heap
    void operator()(void* memory) const { mapped == 0 ? std::free(memory) : void(::munmap(memory, mapped)); }
  };

  std::size_t bytes_of(std::size_t records) const { return records * width_ * sizeof(T); }

  void grow() {
    const auto records = std::min(std::size_t{size_} + size_ / 2 + 1, block_records);
    auto* block = static_cast<T*>(bytes_of(size_) < huge_page ? from_heap(bytes_of(records))
                                                              : from_huge_pages(bytes_of(records)));
    if (size_ < block_records && size_ > 0) {
      std::copy_n(blocks_[0], size_ * width_, block);
      blocks_.clear();
      owned_.erase(owned_.begin());
    }
    blocks_.push_back(block);
    capacity_ = (blocks_.size() - 1) * block_records + records;
  }

  void* from_heap(std::size_t bytes) {
    constexpr std::size_t cache_line = 64;
    auto* memory = std::aligned_alloc(cache_line, (bytes + cache_line - 1) / cache_line * cache_line);
    TROUPE_ASSERT(memory != nullptr, "out of memory");
    return owned_.emplace_back(memory, release{0}).get();
  }

  /// Not from the heap, which would keep the advice for other data. Untouched pages take no memory.
  void* from_huge_pages(std::size_t bytes) {
    if (unused_.size() < bytes) {
      auto size = std::max(bytes_of(size_), 8 * huge_page) + bytes;
      auto* memory = ::mmap(nullptr, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
      TROUPE_ASSERT(memory != MAP_FAILED, "out of memory");
      owned_.emplace_back(memory, release{size});
      ::madvise(memory, size, MADV_HUGEPAGE); // small pages work too
      std::align(huge_page, bytes, memory, size);
      unused_ = {static_cast<std::byte*>(memory), size};
    }
    return std::exchange(unused_, unused_.subspan(bytes)).data();
  }

  std::size_t width_;
  std::size_t capacity_ = 0;
  std::uint32_t size_ = 0;
  std::vector<T*> blocks_;
  std::vector<std::unique_ptr<void, release>> owned_;
  std::span<std::byte> unused_; ///< of the last mapping
};

} // namespace troupe::search
