#pragma once

// The entity tags of users, roles and collections, with which a change can require that they are still as
// they were read. A tag is a hash of the definition, so it is not stored. Part of feature level 27.

#include "base/fingerprint.hpp"

#include <cstdint>
#include <optional>

namespace troupe {

using definition_tag = std::uint64_t;
/// The tag of what does not exist.
inline constexpr definition_tag tag_of_absent = 0;
/// As a condition, it only requires that the definition exists.
inline constexpr definition_tag tag_of_any = 1;

/// The result is neither of those two.
inline definition_tag tag_from(const fingerprint& print) {
  constexpr unsigned dropped_bits = 16;
  return (print.value() >> dropped_bits) + 2;
}

inline bool tag_holds(std::optional<definition_tag> required, definition_tag present) {
  return !required || required == present || (required == tag_of_any && present != tag_of_absent);
}

/// Adds a list of strings to the hash of a definition.
template <class Strings>
void add_to_tag(fingerprint& print, const Strings& list) {
  print.number(list.size());
  for (const auto& one : list)
    print.bytes(one);
}

} // namespace troupe
