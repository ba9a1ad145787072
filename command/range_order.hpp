#pragma once

// Which keys of a range a read selects, and in which order. Part of feature level 10.

#include "base/ids.hpp"

#include <cstdint>

namespace troupe {

/// Keys that are equal in it come in ascending order, also when the order is reversed.
enum class sort_target : std::uint8_t {
  key = 0,
  create_revision = 1,
  mod_revision = 2,
  version = 3,
  value = 4
};
constexpr bool is_valid(sort_target v) {
  return v <= sort_target::value;
}

/// Inclusive bounds for the revisions of a key.
struct revision_filter {
  revision_t min_mod = {};
  revision_t max_mod{UINT64_MAX};
  revision_t min_create = {};
  revision_t max_create{UINT64_MAX};

  bool accepts(revision_t create, revision_t mod) const {
    return min_mod <= mod && mod <= max_mod && min_create <= create && create <= max_create;
  }
  friend bool operator==(const revision_filter&, const revision_filter&) = default;
};

template <class Archive>
void serialize(Archive& ar, revision_filter& v, unsigned) {
  ar& v.min_mod;
  ar& v.max_mod;
  ar& v.min_create;
  ar& v.max_create;
}

} // namespace troupe
