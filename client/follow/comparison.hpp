#pragma once

// Makes a collection equal to its source. The first copy is such a comparison, and so is each repair.

#include "client/follow/target.hpp"

namespace troupe::follow {

struct differences {
  std::uint64_t created = 0;
  std::uint64_t updated = 0;
  std::uint64_t deleted = 0;
  std::uint64_t unchanged = 0;
};

/// Keeps 16 bytes for each record of the collection, and none for the rows. All arguments must outlive it.
class comparison {
public:
  /// Refuses differences that are too harmful to repair.
  using guard = std::function<result<void>(const differences&)>;
  /// Is called often, with the name of the pass and the rows or records that it has seen.
  using pulse = std::function<void(const std::string& what, std::uint64_t done)>;

  comparison(source_rows& from, target& to, pulse tell) : from_(from), to_(to), tell_(std::move(tell)) {}

  /// Only counts. It reads no row if the collection is empty.
  result<differences> count();
  /// Asks the guard before it writes anything, and again before it deletes. The last batch may still wait in
  /// the target afterwards.
  result<differences> repair(const guard& allows);

private:
  /// If two keys have the same hash, the worst result is a record that is not deleted.
  struct stored_record {
    std::uint64_t key = 0;
    std::uint64_t content = 0;
  };

  static stored_record hashed(std::string_view key, std::string_view value, std::string_view vectors);
  std::optional<std::size_t> place_of(const stored_record& wanted) const;
  result<differences> pass_over_rows(bool writes);

  source_rows& from_;
  target& to_;
  pulse tell_;
  std::vector<stored_record> stored_; ///< in the order of their hashes
  std::vector<bool> has_row_;         ///< for each of them, in the last pass
};

} // namespace troupe::follow
