#pragma once

// A growing byte buffer in an object of 16 bytes. Up to 12 bytes are stored inline, so that the many fields
// that occur once or twice need no allocation.

#include "search/documents/allocation.hpp"

#include <algorithm>
#include <cstdint>
#include <cstring>
#include <span>
#include <utility>

namespace troupe::search {

class byte_run {
public:
  byte_run() noexcept = default;
  byte_run(byte_run&& other) noexcept : size_(std::exchange(other.size_, 0)) {
    std::memcpy(storage_, other.storage_, sizeof storage_);
  }
  byte_run& operator=(byte_run&& other) noexcept {
    if (this == &other) return *this;
    clear();
    size_ = std::exchange(other.size_, 0);
    std::memcpy(storage_, other.storage_, sizeof storage_);
    return *this;
  }
  ~byte_run() { clear(); }

  const std::uint8_t* data() const { return on_heap() ? pointer() : storage_; }
  std::uint8_t* data() { return on_heap() ? pointer() : storage_; }
  std::size_t size() const { return size_; }
  std::size_t heap_bytes() const { return on_heap() ? heap_capacity() : 0; }

  void append(std::span<const std::uint8_t> bytes) {
    if (bytes.empty()) return;
    const auto wanted = size_ + static_cast<std::uint32_t>(bytes.size());
    if (wanted > capacity()) grow(wanted);
    auto* to = wanted > sizeof storage_ ? pointer() : storage_;
    to += size_;
    size_ = wanted;
    std::memcpy(to, bytes.data(), bytes.size());
  }

  void clear() {
    if (on_heap()) delete[] pointer();
    size_ = 0;
  }

private:
  bool on_heap() const { return size_ > sizeof storage_; }
  std::uint32_t capacity() const { return on_heap() ? heap_capacity() : sizeof storage_; }
  std::uint8_t* pointer() const {
    std::uint8_t* p;
    std::memcpy(&p, storage_, sizeof p);
    return p;
  }
  std::uint32_t heap_capacity() const {
    std::uint32_t n;
    std::memcpy(&n, storage_ + sizeof(std::uint8_t*), sizeof n);
    return n;
  }
  void grow(std::uint32_t wanted) {
    const auto larger = static_cast<std::uint32_t>(allocated_bytes(wanted + wanted / 4));
    auto* fresh = new std::uint8_t[larger];
    std::memcpy(fresh, data(), size_);
    if (on_heap()) delete[] pointer();
    std::memcpy(storage_, &fresh, sizeof fresh);
    std::memcpy(storage_ + sizeof fresh, &larger, sizeof larger);
  }

  std::uint8_t storage_[12] = {}; ///< the bytes themselves, or a heap pointer and its capacity
  std::uint32_t size_ = 0;
};
static_assert(sizeof(byte_run) == 16);

} // namespace troupe::search
