#include "search/text/columns/fact_comparison.hpp"

#include "base/ascii.hpp"
#include "search/documents/scalars.hpp"
#include "search/documents/times.hpp"
#include "search/text/columns/sort_value.hpp"

#include <array>
#include <cmath>
#include <limits>

namespace troupe::search {

namespace {

using node_type = query_node::type;
using sign = query_node::comparison;

constexpr std::size_t known_strings_max = 4'096;

template <class T>
bool holds(sign op, const T& left, const T& right) {
  switch (op) {
  case sign::equal: return left == right;
  case sign::not_equal: return left != right;
  case sign::less: return left < right;
  case sign::less_equal: return left <= right;
  case sign::greater: return left > right;
  case sign::greater_equal: return left >= right;
  }
  return false;
}

/// Returns the least and the greatest number that satisfy a comparison; for `!=`, the one that does not.
std::pair<double, double> bounds_of(sign op, double number) {
  constexpr auto infinity = std::numeric_limits<double>::infinity();
  switch (op) {
  case sign::less: return {-infinity, std::nextafter(number, -infinity)};
  case sign::less_equal: return {-infinity, number};
  case sign::greater: return {std::nextafter(number, infinity), infinity};
  case sign::greater_equal: return {number, infinity};
  case sign::equal:
  case sign::not_equal: break;
  }
  return {number, number};
}

/// Returns whether every string can be compared with the value of the node.
bool is_also_any_string(const query_node& node) {
  return node.tag == node_type::keyword || node.tag == node_type::time || node.quoted;
}

} // namespace

bool differs_from_string(const query_node& node, std::string_view text) {
  if (is_also_any_string(node)) return text != node.text;
  if (node.tag == node_type::boolean)
    return ascii::equal_ignoring_case(text, node.number != 0 ? "false" : "true");
  // Codes such as "02101" are strings just because of their leading zeros.
  while (text.size() > 1 && text[0] == '0' && ascii::is_digit(text[1]))
    text.remove_prefix(1);
  return is_json_number(text) && parse_json_number(text) != node.number;
}

fact_comparison::fact_comparison(const query_node& node, sign op, const keyword_table& keywords, pace pacing)
    : node_(node), op_(op), keywords_(keywords), pacing_(pacing), spelt_(keywords.find(node.text)),
      bounds_(bounds_of(op, node.number.nearest)) {}

bool fact_comparison::takes_numbers() const {
  return node_.tag == node_type::number || node_.tag == node_type::time;
}

bool fact_comparison::takes_booleans() const {
  return node_.tag == node_type::boolean;
}

bool fact_comparison::takes_keywords() const {
  if (node_.tag == node_type::time) return true;
  if (node_.tag != node_type::keyword && node_.text.empty()) return false;
  return op_ != sign::equal || spelt_ != term_dictionary::none;
}

bool fact_comparison::takes_long_strings() const {
  // field_columns::matches() takes out those that are equal to a long string.
  return op_ == sign::not_equal && is_also_any_string(node_);
}

bool fact_comparison::holds_for_number(json_number number) const {
  if (node_.tag == node_type::time) return holds(op_, microseconds_of(number.nearest), node_.number.nearest);
  return holds(op_, number, node_.number);
}

bool fact_comparison::holds_for_string(std::string_view text) const {
  if (node_.tag != node_type::time)
    return op_ == sign::not_equal ? differs_from_string(node_, text)
                                  : holds(op_, text, std::string_view{node_.text});
  const auto time = time_of_string(text);
  if (!time) return op_ == sign::not_equal;
  if (const auto rounded = static_cast<double>(*time); rounded != node_.number.nearest || node_.text.empty())
    return holds(op_, rounded, node_.number.nearest);
  // Sorting knows all digits.
  return holds(op_, value_of_string(text).text, value_of_string(node_.text).text);
}

std::uint64_t fact_comparison::bits(std::span<const double> numbers) {
  if (node_.tag == node_type::time || node_.number.beyond != 0) {
    pacing_.spend(5 * numbers.size());
    return bits_where(numbers, [&](double one) { return holds_for_number(one); });
  }
  const auto within = bits_between(numbers, bounds_.first, bounds_.second);
  return op_ == sign::not_equal ? within ^ all_bits(numbers.size()) : within;
}

std::uint64_t fact_comparison::bits(std::span<const json_number> numbers) {
  pacing_.spend(5 * numbers.size());
  return bits_where(numbers, [&](json_number one) { return holds_for_number(one); });
}

std::uint64_t fact_comparison::bits(std::span<const std::uint8_t> booleans) {
  pacing_.spend(booleans.size());
  const std::array fits{holds(op_, false, node_.number != 0), holds(op_, true, node_.number != 0)};
  return bits_where(booleans, [&](std::uint8_t one) { return fits[one]; });
}

std::uint64_t fact_comparison::bits(std::span<const term_id> keywords) {
  if (node_.tag != node_type::time) {
    if (op_ == sign::equal) return bits_equal(keywords, spelt_);
    if (op_ == sign::not_equal && is_also_any_string(node_))
      return bits_equal(keywords, spelt_) ^ all_bits(keywords.size());
  }
  pacing_.spend(40 * keywords.size());
  if (known_.empty()) known_.resize(known_strings_max, {term_id{term_dictionary::none}, false});
  const auto holds_for_keyword = [&](term_id one) {
    if (node_.tag == node_type::time)
      if (const auto second = keywords_.second(one)) {
        // Only within a second of the bound does the fraction matter.
        const auto time = static_cast<double>(*second) * 1e6;
        if (std::abs(time - node_.number.nearest) > 1e6) return holds(op_, time, node_.number.nearest);
      }
    return holds_for_string(keywords_.text(one).view());
  };
  return bits_where(keywords, [&](term_id one) {
    auto& cached = known_[one % known_strings_max];
    if (cached.first != one) cached = {one, holds_for_keyword(one)};
    return cached.second;
  });
}

} // namespace troupe::search
