#pragma once

#include "command/key_ranges.hpp"

#include <compare>
#include <memory>

namespace troupe {

/// The keys that any of a user's roles grants. It refers to the keys of each role and does not copy them, so
/// its size does not depend on theirs. The questions are those of key_ranges.
class granted_keys {
public:
  using shared_ranges = std::shared_ptr<const key_ranges>;

  void add(const shared_ranges& of_role);

  /// Of the roles' ranges that contain the key, returns the one that reaches farthest. Null if none does.
  const key_ranges::range* range_of(std::string_view key) const;
  bool contains(std::string_view key) const;
  bool covers(std::string_view start, std::string_view end) const;
  bool empty() const { return of_roles_.empty(); }
  bool all() const { return has_all_ || covers({}, {}); }

  /// Whether merged() has to copy and sort the ranges.
  bool has_several_roles() const { return of_roles_.size() > 1; }
  shared_ranges merged() const;
  /// Two are equal if they refer to the same roles, as those were at one time.
  // NOLINTNEXTLINE(modernize-use-nullptr): the comparison with 0 that the compiler writes
  friend auto operator<=>(const granted_keys&, const granted_keys&) = default;

private:
  std::vector<shared_ranges> of_roles_; ///< none is empty
  bool has_all_ = false;                ///< by one role, which then is the only one
};

} // namespace troupe
