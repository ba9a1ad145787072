#pragma once

#include "command/operations/traits.hpp"
#include "command/range_order.hpp"

#include <vector>

namespace troupe {

struct range_result {
  std::vector<key_value> items;
  bool more = false; ///< the limit has left keys out
  /// If it was asked for: the number of all keys of the range, regardless of limit and filter.
  std::optional<std::uint64_t> count = {};

  shown_values values() const { return items; }
  bool wrote() const { return false; }
  friend bool operator==(const range_result&, const range_result&) = default;
};

/// Reads the keys k with start <= k < end (empty end: no upper bound). Only `limit` shortens the result: one
/// that is too large refuses the whole transaction.
struct range_operation {
  std::string start;
  std::string end;
  std::optional<std::uint32_t> limit = {}; ///< none: all keys. 0 is for a count alone
  bool keys_only = false;
  bool reverse = false;
  bool count = false; ///< asks for range_result::count
  sort_target sort = sort_target::key;
  revision_filter filter = {};
  /// None: the newest state, with the effects of earlier operations. A revision that is compacted, or did not
  /// exist before the transaction, refuses it.
  std::optional<revision_t> at = {};

  using result_type = range_result;
  format_version format() const { return command_format_version_rich; }
  bool may_grow() const { return false; }
  key_footprint footprint() const { return {key_span::range(start, end), true, write_kind::none, nullptr}; }
  result<void> validate(const command_bounds&) const { return {}; }

  friend bool operator==(const range_operation&, const range_operation&) = default;
};

template <class Archive>
void serialize(Archive& ar, range_operation& v, unsigned) {
  serialize_bound(ar, v.start);
  serialize_bound(ar, v.end);
  ar& v.limit;
  ar& v.keys_only;
  ar& v.reverse;
  ar& v.count;
  ar& v.sort;
  ar& v.filter;
  ar& v.at;
}
template <class Archive>
void serialize(Archive& ar, range_result& v, unsigned) {
  ar& v.items;
  ar& v.more;
  ar& v.count;
}

} // namespace troupe
