#pragma once

// What is left of the deletions that compaction has dropped: enough to prove, usually, that a range had none
// after some revision. It has a fixed size, and no key names.
//
// Each row is a hash table over one kind of key prefix, and a cell holds the newest deletion of any key that
// falls into it. All keys of a range share some of these prefixes, and each of those cells is an upper bound
// for the range. Rows, cells and hash are part of the snapshot format.

#include "base/ids.hpp"

#include <cstdint>
#include <string_view>
#include <vector>

namespace troupe::storage {

class deletion_summary {
public:
  static constexpr std::size_t rows = 12;
  static constexpr std::size_t row_cells = 512;

  struct cell {
    std::uint16_t place = 0;
    revision_t revision;
  };

  /// Up to `unknown_until`, any key may have been deleted.
  explicit deletion_summary(revision_t unknown_until = {}) : unknown_until_(unknown_until) {}

  void add(std::string_view key, revision_t deleted);
  /// Precondition: the place is below rows * row_cells.
  void add(cell known);
  /// No key k with start <= k < end (empty end: no upper bound) was added with a later revision than this.
  revision_t newest_in(std::string_view start, std::string_view end) const;

  revision_t unknown_until() const { return unknown_until_; }
  /// Those above unknown_until(), ascending by place.
  std::vector<cell> cells() const;

private:
  revision_t unknown_until_;
  std::vector<revision_t> cells_; ///< empty until the first deletion
};

} // namespace troupe::storage
