#pragma once

#include <absl/hash/hash.h>
#include <absl/strings/string_view.h>

#include <cstddef>
#include <string_view>

namespace troupe::search {

/// Returns a hash for hash tables. It differs between processes, so it must not show in a result or a file.
/// The text is converted because, where absl has a string_view of its own, it would hash the standard one
/// with std::hash, which is slower and has no seed.
inline std::size_t hash_of_text(std::string_view text) {
  return absl::Hash<absl::string_view>{}(absl::string_view{text.data(), text.size()});
}

/// Enlarges a hash set if it is full, by inserting its elements again in ascending order. The set must hold
/// exactly the numbers below its size, hashed by the texts that they stand for. Growing by itself, it would
/// read those texts in random order, with two cache misses each, and keep both tables meanwhile.
template <class Set>
void grow_in_order(Set& numbers) {
  const auto count = numbers.size();
  if (count < numbers.capacity() - numbers.capacity() / 8) return;
  numbers.clear();
  numbers.reserve(count + 1);
  for (typename Set::value_type n = 0; n < count; ++n) {
    if (n + 8 < count) numbers.prefetch(n + 8);
    numbers.insert(n);
  }
}

} // namespace troupe::search
