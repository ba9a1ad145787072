#pragma once

// Number formats that make a code of a whole number, such as 00000\-0000, "SKU-"0000 or (###) ###-####.
// Units, currencies and thousands separators only decorate a quantity, and are no masks.

#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::importer {

class digit_mask {
public:
  /// Nothing if the format is no mask.
  static std::optional<digit_mask> of_code(std::string_view code);
  /// Nothing if no section of the format makes a code of this number.
  std::optional<std::string> apply(std::string_view digits, double value) const;

private:
  struct section {
    std::string relation; ///< of a condition such as [<=99999]; empty: it has none
    double bound = 0;
    std::string places;                    ///< '0', '#' or '?' for each digit
    std::vector<std::string> literals{""}; ///< before each place, and after the last
    bool has_other_symbols = false;

    bool is_code() const;
    bool applies_to(double value) const;
    void read_brackets(std::string_view inside);
  };
  std::vector<section> sections_;
};

} // namespace troupe::importer
