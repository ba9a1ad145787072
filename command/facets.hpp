#pragma once

// Facets: the counts of a field's values among the matches of a search, their buckets, and their statistics.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

namespace troupe {

struct facet_request {
  std::string field;
  std::optional<std::uint32_t> limit = {}; ///< none: see entries_max()
  /// Only values in which each of these words begins a word are listed. Part of feature level 16.
  std::string query = {};
  // The members below are part of feature level 30. command/facet_options.hpp reads them.
  /// Counts buckets in place of values: "month" or another unit of time, a width such as "0.5", or ascending
  /// bounds such as "[10,20,50]".
  std::string by = {};
  std::string zone = {};               ///< of a unit of time, such as "Europe/Berlin"; empty: UTC
  std::vector<std::string> stats = {}; ///< the fields whose numbers are summarised for each entry
  std::string sort = {};               ///< such as "sum(cents):desc"; empty: the most frequent first

  /// Returns `limit`, or else 10 for values and limits::facet_buckets_max for buckets.
  std::uint32_t entries_max() const;

  friend bool operator==(const facet_request& a, const facet_request& b);
};

/// The statistics of the numbers that some values have in a field. Each element of an array counts.
struct facet_range {
  std::string field;
  double min = 0;
  double max = 0;
  /// The digits of a whole number that the double has rounded; otherwise empty. Part of feature level 16.
  std::string exact_min = {};
  std::string exact_max = {};
  // The members below are part of feature level 30.
  std::uint64_t count = 0; ///< of the numbers; if it is 0, `min`, `max` and `average` mean nothing
  std::string sum = {};    ///< a JSON number with all its digits; empty from a node below that level
  double average = 0;

  /// The exact numbers, as JSON writes them.
  std::string min_text() const;
  std::string max_text() const;

  friend bool operator==(const facet_range&, const facet_range&) = default;
};

/// A value of a JSON field or a bucket of values, and in how many documents it occurs. command/facet_text.hpp
/// has the filter for it.
struct facet_value {
  enum class type : std::uint8_t { string, number, boolean };

  /// A string itself; a number or boolean as JSON writes it. Of a bucket it is the lower bound, which belongs
  /// to the bucket: a number, or a string with a time. That is empty if the bucket has no such bound.
  std::string value;
  std::uint64_t count = 0;
  type tag = type::string;
  // The members below are part of feature level 30.
  /// Set for a bucket: its upper bound, which does not belong to it. It is written as `value` is.
  std::optional<std::string> to = {};
  std::vector<facet_range> stats = {}; ///< for each of facet_request::stats

  friend bool operator==(const facet_value&, const facet_value&) = default;
};

struct facet_result {
  std::string field;
  std::vector<facet_value> values;
  /// If `values` is cut, the number of entries that there are; otherwise 0. Part of feature level 30.
  std::uint64_t cut_from = 0;

  friend bool operator==(const facet_result&, const facet_result&) = default;
};

} // namespace troupe
