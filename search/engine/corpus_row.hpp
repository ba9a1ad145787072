#pragma once

// What the corpus keeps of one document, in 32 bytes. Keys of up to 16 bytes need no allocation.

#include "base/blob.hpp"
#include "command/transaction.hpp"
#include "search/documents/allocation.hpp"

#include <algorithm>
#include <cstdint>
#include <string_view>
#include <utility>

namespace troupe::search {

class corpus_row {
public:
  corpus_row() = default;
  /// Makes a row that only reserves the key. It is not present() until set() is called.
  explicit corpus_row(std::string_view key) {
    if (key.size() <= sizeof key_.bytes) {
      std::ranges::copy(key, key_.bytes);
      packed_ = std::uint64_t{key.size()} << size_shift;
    } else {
      key_.heap = {new char[key.size()], key.size()};
      std::ranges::copy(key, key_.heap.bytes);
      packed_ = on_heap << size_shift;
    }
  }
  corpus_row(corpus_row&& other) noexcept { swap(other); }
  corpus_row& operator=(corpus_row&& other) noexcept {
    corpus_row{std::move(other)}.swap(*this);
    return *this;
  }
  corpus_row(const corpus_row&) = delete;
  corpus_row& operator=(const corpus_row&) = delete;
  ~corpus_row() {
    if (size_field() == on_heap) delete[] key_.heap.bytes;
  }

  std::string_view key() const {
    if (size_field() == on_heap) return {key_.heap.bytes, key_.heap.size};
    return {key_.bytes, size_field()};
  }
  /// Returns the memory that is allocated for a long key, or 0.
  std::size_t heap_bytes() const { return size_field() == on_heap ? allocated_bytes(key_.heap.size) : 0; }
  /// Returns whether the row has a value.
  bool present() const { return (packed_ & present_bit) != 0; }
  const blob& value() const { return value_; }
  media_type type() const { return static_cast<media_type>(packed_ & type_mask); }
  revision_t mod_revision() const { return revision_t{packed_ >> revision_shift}; }

  /// Stores the value and makes the row present(). Precondition: the revision is below 2^53.
  void set(blob value, media_type type, revision_t mod_revision) {
    value_ = std::move(value);
    packed_ = mod_revision.value << revision_shift | size_field() << size_shift | present_bit |
              static_cast<std::uint64_t>(type);
  }

private:
  // The bits of packed_, from the lowest: type (2), present (1), size of the key (5), revision (56).
  static constexpr std::uint64_t type_mask = 3;
  static constexpr std::uint64_t present_bit = 4;
  static constexpr unsigned size_shift = 3;
  static constexpr std::uint64_t on_heap = 31; ///< in place of the size: the key is in key_.heap
  static constexpr unsigned revision_shift = 8;

  struct heap_key {
    char* bytes;
    std::size_t size;
  };
  union key_room {
    char bytes[sizeof(heap_key)];
    heap_key heap;
  };

  std::uint64_t size_field() const { return packed_ >> size_shift & on_heap; }
  void swap(corpus_row& other) noexcept {
    std::swap(key_, other.key_);
    std::swap(value_, other.value_);
    std::swap(packed_, other.packed_);
  }

  key_room key_{};
  blob value_;
  std::uint64_t packed_ = 0;
};
static_assert(sizeof(corpus_row) == 32);

} // namespace troupe::search
