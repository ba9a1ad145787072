#pragma once

// A growing byte buffer in an object of 16 bytes. Up to 12 bytes are stored inline, so that the many terms
// that occur once or twice need no allocation.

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
    if (bytes.size() > 3) {
      std::memcpy(to, bytes.data(), bytes.size());
      return;
    }
    // Most postings are that short. memcpy() would wait for memory that is not in the cache; these stores do
    // not.
    to[0] = bytes.front();
    to[bytes.size() / 2] = bytes[bytes.size() / 2];
    to[bytes.size() - 1] = bytes.back();
  }

  /// Keeps the first bytes, and the room for more unless that is most of it.
  void truncate(std::uint32_t size) {
    if (!on_heap() || (size > sizeof storage_ && size >= heap_capacity() / 4)) {
      size_ = size;
      return;
    }
    byte_run smaller;
    smaller.append({data(), size});
    *this = std::move(smaller);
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
    // malloc returns multiples of 16 bytes, of which it uses eight itself; ask for all that it would reserve
    // anyway.
    const std::uint32_t larger = (wanted + wanted / 2 + 15) / 16 * 16 + 8;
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
