#pragma once

// The count, the extremes and the exact sum of some numbers. A double stands for the shortest decimal number
// that is rounded to it, which is the one that was written unless that had more than 15 digits. So the sum
// does not depend on the order of the numbers, and ten times 0.1 is 1.

#include "base/json_number.hpp"
#include "command/facet_options.hpp"

#include <cmath>
#include <limits>

namespace troupe::search {

__extension__ using wide_integer = __int128;

/// The number `digits` * 10^`exponent`.
struct scaled_integer {
  wide_integer digits = 0;
  int exponent = 0;

  /// Returns the shortest decimal form of a number.
  static scaled_integer of(json_number number);
  /// Returns it as a JSON number, without an exponent if it is an integer of up to 24 digits.
  std::string text() const;
};

class number_summary {
public:
  void add(double number, std::uint32_t times = 1) {
    // Adding and subtracting this rounds to a whole number.
    constexpr double rounder = 0x1.8p52;
    const double units = (number * unit_ + rounder) - rounder;
    if (!(std::abs(units) < 1e15 && units / unit_ == number)) [[unlikely]]
      return add(json_number{number}, times);
    count_ += times;
    sum_.digits += wide_integer{static_cast<std::int64_t>(units)} * times;
    // No whole number beyond a double's digits is rounded to this one.
    if (number < min_.nearest) min_ = number;
    if (number > max_.nearest) max_ = number;
  }
  void add(json_number number, std::uint32_t times = 1);
  void add(const number_summary& other);

  std::uint64_t count() const { return count_; }
  /// Returns a statistic, rounded to 64 bits or more. Precondition: count() is not 0.
  long double approximate(facet_order::statistic which) const;
  facet_range shown_as(std::string field) const;

private:
  void widen(json_number least, json_number most);
  void add_to_sum(scaled_integer number);
  std::string sum_text() const;
  double average() const;

  /// Most fields have a few decimal places, and their numbers add up here as integers.
  scaled_integer sum_;
  double unit_ = 1;                  ///< 10^-sum_.exponent
  std::vector<scaled_integer> rest_; ///< the sums of the other numbers, one for each exponent
  std::uint64_t count_ = 0;
  json_number min_ = std::numeric_limits<double>::infinity();
  json_number max_ = -std::numeric_limits<double>::infinity();
};

} // namespace troupe::search
