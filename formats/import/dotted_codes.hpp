#pragma once

// Tells quantities from the versions and codes that look like them: 3.10 and 704.123.580.

#include "formats/import/cell.hpp"

#include <bitset>

namespace troupe::importer {

class dotted_codes {
public:
  /// Takes each cell of a column whose kind is a number.
  void observe(std::string_view cell, cell_kind kind);
  /// Returns "versions" or "codes" for a column that has them, and an empty view for quantities.
  /// `has_decimal_commas`: the rest of the file suggests that points separate thousands.
  std::string_view noun(std::string_view column_name, bool has_decimal_commas) const;
  bool has_versions(std::string_view column_name) const;
  /// The number of cells with several points and no comma.
  std::uint64_t grouped() const { return grouped_; }

private:
  /// The parts of a version are below these. Prices such as 3.50 and 3.99 are not.
  static constexpr std::size_t major_end = 100;
  static constexpr std::size_t minor_end = 50;

  std::uint64_t cells_ = 0;
  std::uint64_t grouped_ = 0;
  std::size_t grouped_bytes_ = 0;
  bool grouped_differ_in_length_ = false;
  bool has_other_fractions_ = false; ///< which no version has, such as 3.05
  bool has_final_zero_ = false;      ///< as 3.10 has
  std::bitset<major_end * minor_end> versions_;
};

} // namespace troupe::importer
