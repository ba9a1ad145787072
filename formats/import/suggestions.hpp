#pragma once

// Finds places, lists and possible keys in the records that a table or a JSON file gives.

#include "formats/import/json_records.hpp"

#include <absl/container/flat_hash_set.h>

#include <array>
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

/// Finds the columns of text whose cells are lists of short elements.
class list_finder {
public:
  /// Only columns of the type text are looked at, and of these as many as a point_finder does.
  explicit list_finder(const std::vector<std::pair<std::string, column_type>>& columns);

  void add(const std::vector<json_member>& record);
  std::vector<choice> suggestions() const;

private:
  /// What the cells would be with one separator.
  struct division {
    std::uint64_t lists = 0; ///< cells with several elements
    std::uint64_t elements = 0;
    absl::flat_hash_set<std::size_t> hashes;
    absl::flat_hash_set<std::size_t> sizes;
    bool has_long_element = false;
  };
  static constexpr std::string_view separators = "|;,";
  struct field {
    std::uint64_t cells = 0;
    std::uint64_t bracketed = 0;
    std::array<division, separators.size()> divisions;
  };
  static bool has_lists(const field& seen);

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
