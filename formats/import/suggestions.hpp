#pragma once

// Finds places and possible keys in the records that a table or a JSON file gives.

#include "formats/import/json_records.hpp"

#include <absl/container/flat_hash_set.h>

#include <map>

namespace troupe::importer {

class point_finder {
public:
  static constexpr std::uint64_t records_max = 1'000;
  static constexpr std::size_t fields_max = 1'000;

  void add(const std::vector<json_member>& record);
  /// `with_objects`: also for fields that are points already, where the option only fills the setting geo.
  std::vector<choice> suggestions(bool with_objects) const;

private:
  struct field {
    std::string longitude; ///< the name of its partner, if it is a latitude
    bool is_object = false;
    bool fits = true; ///< all its values are places
  };
  std::map<std::string, field> fields_;
};

/// Finds the fields in which each record has a short text or a whole number of its own.
class key_finder {
public:
  /// Beyond it the least likely fields are given up.
  static constexpr std::size_t hashes_max = 2'000'000;
  static constexpr std::size_t fields_max = 32;

  void add(const std::vector<json_member>& record);
  /// The likeliest first.
  std::vector<std::string> unique_fields() const;

private:
  struct field {
    std::string name;
    absl::flat_hash_set<std::size_t> hashes = {};
  };
  std::vector<field> fields_;
  std::uint64_t records_ = 0;
};

/// As "show_id" or "SKU".
bool is_named_like_key(std::string_view name);

} // namespace troupe::importer
