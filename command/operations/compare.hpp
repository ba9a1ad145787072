#pragma once

#include "command/decimal.hpp"
#include "command/operations/traits.hpp"

namespace troupe {

enum class compare_target : std::uint8_t {
  value = 0,
  mod_revision = 1,
  create_revision = 2,
  version = 3,
  exists = 4,
  lease = 5, ///< its id; 0 for a key without one
  number = 6 ///< the value as a decimal number. The comparison fails if it is none. Part of feature level 25
};
enum class compare_op : std::uint8_t { equal = 0, not_equal = 1, less = 2, greater = 3 };

/// A condition on one key. An absent key has revisions and version 0 and `exists` 0; comparisons of its value
/// fail, except not_equal. Values are compared lexicographically as bytes, regardless of their media types.
struct compare {
  std::string key;
  compare_target target = compare_target::exists;
  compare_op op = compare_op::equal;
  blob value;               ///< operand when target is value or number
  std::uint64_t number = 0; ///< operand of every other target; exists compares with 0 or 1
  /// Makes it a condition on every key k with key <= k < end (empty: no upper bound). A range without keys
  /// counts as one absent key.
  std::optional<std::string> end = {};
  bool must_exist = false; ///< it fails for an absent key, whatever it compares

  // As the traits of an operation.
  format_version format() const {
    if (target == compare_target::number) return command_format_version_level_25;
    const bool rich = end || must_exist || target == compare_target::lease;
    return rich ? command_format_version_rich : command_format_version;
  }
  key_footprint footprint() const {
    return {end ? key_span::range(key, *end) : key_span::one(key), true, write_kind::none, nullptr};
  }
  result<void> validate(const command_bounds& bounds) const {
    if (target == compare_target::number && !decimal::read(value.view()))
      return error{errc::invalid_argument, "a numeric compare needs a decimal number of at most " +
                                               std::to_string(decimal::bytes_max) + " bytes"};
    return validate_value(key, value, bounds);
  }

  friend bool operator==(const compare&, const compare&) = default;
};

constexpr bool is_valid(compare_target v) {
  return v <= compare_target::number;
}
constexpr bool is_valid(compare_op v) {
  return v <= compare_op::greater;
}

template <class Archive>
void serialize(Archive& ar, compare& v, unsigned level) {
  serialize_bound(ar, v.key);
  ar& v.target;
  ar& v.op;
  ar& v.value;
  ar& v.number;
  if (level >= levels::rich_transactions) {
    ar& v.end;
    ar& v.must_exist;
  }
  if constexpr (Archive::is_loading::value) {
    if (!v.end && v.key.empty()) throw archive_error("empty key");
    if (v.end && v.end->size() > limits::key_bytes_max) throw archive_error("bound of a range too long");
  }
}

} // namespace troupe
