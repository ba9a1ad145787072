#pragma once

// Estimates the memory of allocations, and grows vectors so that little of it stays unused.

#include <algorithm>
#include <bit>
#include <cstddef>
#include <cstdint>
#include <vector>

namespace troupe::search {

/// Returns what jemalloc reserves for a request of this size: multiples of 16, and from 128 on four sizes for
/// each doubling.
inline std::size_t allocated_bytes(std::size_t bytes) {
  const auto step = std::max<std::size_t>(16, std::bit_floor(bytes) / 4);
  return (bytes + step - 1) & ~(step - 1);
}

template <class T>
std::size_t capacity_bytes(const std::vector<T>& v) {
  return v.capacity() * sizeof(T);
}

/// Makes room for a total of `size` elements. If it has to grow the vector, it reserves about a quarter more
/// instead of doubling, but at most `most` elements. Precondition: `size` is at most `most`.
template <class T>
void make_room(std::vector<T>& v, std::size_t size, std::size_t most = SIZE_MAX) {
  if (size > v.capacity()) [[unlikely]]
    v.reserve(std::min(most, allocated_bytes((size + size / 4) * sizeof(T)) / sizeof(T)));
}

/// Appends the value, and grows the vector as make_room() does.
template <class T>
void push_tightly(std::vector<T>& v, T value) {
  make_room(v, v.size() + 1);
  v.push_back(value);
}

} // namespace troupe::search
