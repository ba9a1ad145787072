#pragma once

#include "formats/import/json_records.hpp"

#include <map>

namespace troupe::importer {

/// Numbers the different sets of fields that the records of a file have, so that an import can tell what a
/// record has in common with the object that it replaces. The arguments are valid JSON objects.
class field_sets {
public:
  /// Returns 0 once the sets are too many to keep.
  std::uint32_t number_of(std::string_view record);
  /// Whether the object has fields beside its key, and the set has none of them. That is never so for the set
  /// 0.
  bool lacks_all_of(std::uint32_t set, std::string_view object, std::string_view key_field);
  /// Returns the path of a field in which the object has a value, and which the set lacks. The set 0 lacks
  /// all.
  std::optional<std::string> first_lacking(std::uint32_t set, std::string_view object) const;

private:
  static constexpr std::size_t names_max = 1'000'000;
  using name_hashes = std::vector<std::size_t>; ///< They are ascending.

  std::map<name_hashes, std::uint32_t> numbers_;
  std::vector<const name_hashes*> sets_;
  std::size_t names_ = 0;
  std::vector<json_member> members_; ///< Its memory is reused.
};

} // namespace troupe::importer
