#pragma once

#include "command/operations/traits.hpp"

#include <vector>

namespace troupe {

struct delete_range_result {
  std::uint64_t deleted = 0;            ///< keys that were there before
  std::vector<key_value> previous = {}; ///< if they were asked for; ascending

  shown_values values() const { return previous; }
  bool wrote() const { return deleted != 0; }
  friend bool operator==(const delete_range_result&, const delete_range_result&) = default;
};

/// Deletes every key k with start <= k < end (empty end: no upper bound) that exists when the entry is
/// applied, also those that earlier operations of the transaction wrote. Ranges with more keys than
/// limits::deleted_range_keys_max refuse the whole transaction.
struct delete_range_operation {
  std::string start;
  std::string end;

  bool contains(std::string_view key) const { return key_span::range(start, end).contains(key); }
  bool previous = false; ///< asks for delete_range_result::previous

  using result_type = delete_range_result;
  format_version format() const {
    if (previous) return command_format_version_rich;
    return command_format_version_delete_range;
  }
  bool may_grow() const { return false; }
  key_footprint footprint() const { return {key_span::range(start, end), true, write_kind::value, nullptr}; }
  result<void> validate(const command_bounds&) const { return {}; }

  friend bool operator==(const delete_range_operation&, const delete_range_operation&) = default;
};

template <class Archive>
void serialize(Archive& ar, delete_range_operation& v, unsigned level) {
  serialize_bound(ar, v.start);
  serialize_bound(ar, v.end);
  if (level >= levels::rich_transactions) ar& v.previous;
}
template <class Archive>
void serialize(Archive& ar, delete_range_result& v, unsigned level) {
  ar& v.deleted;
  if (level >= levels::rich_transactions) ar& v.previous;
}

} // namespace troupe
