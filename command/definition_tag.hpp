#pragma once

// The entity tags of users, roles and collections, with which a change can require that they are still as
// they were read. A tag is a hash of the definition, so it is not stored. Part of feature level 27.

#include "base/feature_level.hpp"
#include "base/fingerprint.hpp"
#include "base/hash.hpp"

#include <cstdint>
#include <optional>

namespace troupe {

using definition_tag = std::uint64_t;
/// The tag of what does not exist.
inline constexpr definition_tag tag_of_absent = 0;
/// As a condition, it only requires that the definition exists.
inline constexpr definition_tag tag_of_any = 1;

inline bool tag_holds(std::optional<definition_tag> required, definition_tag present) {
  return !required || required == present || (required == tag_of_any && present != tag_of_absent);
}

/// Computes the tag of a definition from its parts. The log has tags, so the hash of a feature level never
/// changes. That before levels::checked_writes often gives alike names the same tag.
class tag_builder {
public:
  explicit tag_builder(feature_level level) : is_strong_(level >= levels::checked_writes) {}

  void number(std::uint64_t value) {
    weak_.number(value);
    strong_ = hash_of_bytes(std::to_string(value), strong_);
  }
  void bytes(std::string_view text) {
    weak_.bytes(text);
    strong_ = hash_of_bytes(text, strong_);
  }
  template <class Strings>
  void strings(const Strings& list) {
    number(list.size());
    for (const auto& one : list)
      bytes(one);
  }

  /// It is neither tag_of_absent nor tag_of_any.
  definition_tag tag() const {
    constexpr unsigned dropped_bits = 16;
    return ((is_strong_ ? strong_ : weak_.value()) >> dropped_bits) + 2;
  }

private:
  bool is_strong_;
  fingerprint weak_;
  std::uint64_t strong_ = 0;
};

} // namespace troupe
