#pragma once

// Divides numbers or times into the buckets of a facet. A value is in a bucket if comparing it with the
// bounds says so, as a filter does.

#include "search/documents/pace.hpp"
#include "search/text/columns/calendar.hpp"

#include <absl/container/btree_map.h>

#include <algorithm>
#include <bit>

namespace troupe::search {

/// Numbers the buckets from 0, in the order in which they are met. Times are in microseconds.
class buckets {
public:
  /// About `values` will be looked up.
  buckets(bucket_size size, calendar zone, std::uint64_t values, pace pacing);

  /// Returns the number of a value's bucket. Precondition: the value is finite.
  std::uint32_t of(double value) {
    const auto cell = static_cast<std::int64_t>(std::clamp(value * cells_in_one_, -0x1p62, 0x1p62));
    auto& known = recent_[static_cast<std::size_t>(cell) & (recent_.size() - 1)];
    if (!(known.from <= value && value < known.to)) [[unlikely]]
      known = as_recent(*find(value));
    return known.number;
  }
  std::uint32_t of(json_number value) { return find(value)->second.number; }

  std::size_t size() const { return by_end_.size(); }
  /// Returns the first buckets in ascending order: the number of each, and its entry without a count.
  std::vector<std::pair<std::uint32_t, facet_value>> first(std::size_t most) const;

private:
  /// A bound is infinite at an open end.
  using bounds = std::pair<json_number, json_number>;
  struct bucket {
    json_number from;
    std::uint32_t number = 0;
  };
  using bucket_map = absl::btree_map<json_number, bucket>;
  /// Has the doubles of a bucket.
  struct recent_bucket {
    double from = 0;
    double to = 0;
    std::uint32_t number = 0;
  };

  static recent_bucket as_recent(const bucket_map::value_type& one);
  /// Adds the bucket if it is new.
  bucket_map::const_iterator find(json_number value);
  bounds around(json_number value) const;
  std::string text_of(json_number bound) const;

  bucket_size size_;
  calendar zone_;
  pace pacing_;
  bucket_map by_end_;
  /// The values are cut into cells, of which most lie within one bucket. Each remembers its last bucket here.
  std::vector<recent_bucket> recent_;
  double cells_in_one_;
};

} // namespace troupe::search
