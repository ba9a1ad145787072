#pragma once

// Immutable, shared bytes in one allocation. Actors pass commands and values to each other in this form.

#include <atomic>
#include <cstdint>
#include <string_view>
#include <utility>

namespace troupe {

struct value_handle;

/// A reference to immutable bytes. Copies share the bytes; the reference count is atomic, so copies may be on
/// different threads. The reference is one pointer wide, and the size is stored before the bytes: each value
/// costs 8 + 8 bytes, which matters in a key space of millions of small values.
///
/// Inside a node with values on disk, a blob may be a *handle* (base/value_pool.hpp), which has a size and no
/// view(). Answers never contain one.
class blob {
public:
  static constexpr std::size_t bytes_max = UINT32_MAX;

  blob() noexcept = default;
  /// Copies `bytes`. Throws std::length_error above bytes_max and std::bad_alloc.
  explicit blob(std::string_view bytes);
  blob(const blob& other) noexcept : head_(other.head_) {
    if (head_) head_->references.fetch_add(1, std::memory_order_relaxed);
  }
  blob(blob&& other) noexcept : head_(std::exchange(other.head_, nullptr)) {}
  blob& operator=(blob other) noexcept {
    std::swap(head_, other.head_);
    return *this;
  }
  ~blob() { release(); }

  std::string_view view() const noexcept {
    if (!head_) return {};
    if (is_handle()) viewed_a_handle();
    return {reinterpret_cast<const char*>(head_ + 1), head_->size};
  }
  std::size_t size() const noexcept { return head_ ? head_->size : 0; }
  bool empty() const noexcept { return size() == 0; }

  bool is_handle() const noexcept {
    return head_ && (head_->references.load(std::memory_order_relaxed) & handle_bit) != 0;
  }
  /// A blob with a view(). For a handle it may wait for the disk, and throws unreadable_value.
  blob loaded() const { return is_handle() ? read() : *this; }
  /// CRC-32C, which a handle knows without reading.
  std::uint32_t checksum() const;
  bool shares_bytes_with(const blob& other) const noexcept { return head_ == other.head_; }

  /// Loads handles only if their checksums are equal.
  friend bool operator==(const blob& a, const blob& b) {
    return a.head_ == b.head_ || (a.size() == b.size() && a.has_bytes_of(b));
  }

private:
  friend struct value_handle;
  static constexpr std::uint32_t handle_bit = std::uint32_t{1} << 31; ///< in `references`
  struct header {
    std::atomic<std::uint32_t> references;
    std::uint32_t size;
  };

  void release() noexcept;
  blob read() const;
  bool has_bytes_of(const blob& other) const;
  [[noreturn]] static void viewed_a_handle();

  header* head_ = nullptr; ///< null for the empty blob
};

} // namespace troupe
