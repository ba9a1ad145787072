#pragma once

#include "command/operations/traits.hpp"

namespace troupe {

enum class compare_target : std::uint8_t {
  value = 0,
  mod_revision = 1,
  create_revision = 2,
  version = 3,
  exists = 4
};
enum class compare_op : std::uint8_t { equal = 0, not_equal = 1, less = 2, greater = 3 };

/// A condition on one key. An absent key has revisions and version 0 and `exists` 0; comparisons of its value
/// fail, except not_equal. Values are compared lexicographically as bytes, regardless of their media types.
struct compare {
  std::string key;
  compare_target target = compare_target::exists;
  compare_op op = compare_op::equal;
  blob value;               ///< operand when target is value
  std::uint64_t number = 0; ///< operand of every other target; exists compares with 0 or 1

  // As the traits of an operation.
  format_version format() const { return command_format_version; }
  key_footprint footprint() const { return {key_span::one(key), true, write_kind::none, nullptr}; }
  result<void> validate(const command_bounds& bounds) const { return validate_value(key, value, bounds); }

  friend bool operator==(const compare&, const compare&) = default;
};

constexpr bool is_valid(compare_target v) {
  return v <= compare_target::exists;
}
constexpr bool is_valid(compare_op v) {
  return v <= compare_op::greater;
}

template <class Archive>
void serialize(Archive& ar, compare& v, unsigned) {
  serialize_key(ar, v.key);
  ar& v.target;
  ar& v.op;
  ar& v.value;
  ar& v.number;
}

} // namespace troupe
