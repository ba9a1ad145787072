#pragma once

#include "command/operations/traits.hpp"

namespace troupe {

struct delete_range_result {
  std::uint64_t deleted = 0; ///< keys that were there before
  friend bool operator==(const delete_range_result&, const delete_range_result&) = default;
};

/// Deletes every key k with start <= k < end (empty end: no upper bound) that exists when the entry is
/// applied, also those that earlier operations of the transaction wrote. Ranges with more keys than
/// limits::deleted_range_keys_max refuse the whole transaction.
struct delete_range_operation {
  std::string start;
  std::string end;

  bool contains(std::string_view key) const { return key_span::range(start, end).contains(key); }

  using result_type = delete_range_result;
  format_version format() const { return command_format_version_delete_range; }
  bool may_grow() const { return false; }
  key_footprint footprint() const { return {key_span::range(start, end), true, write_kind::value, nullptr}; }
  result<void> validate(const command_bounds&) const { return {}; }

  friend bool operator==(const delete_range_operation&, const delete_range_operation&) = default;
};

template <class Archive>
void serialize(Archive& ar, delete_range_operation& v, unsigned) {
  serialize_bound(ar, v.start);
  serialize_bound(ar, v.end);
}
template <class Archive>
void serialize(Archive& ar, delete_range_result& v, unsigned) {
  ar& v.deleted;
}

} // namespace troupe
