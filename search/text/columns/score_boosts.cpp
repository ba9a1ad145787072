#include "search/text/columns/score_boosts.hpp"

#include <algorithm>
#include <cmath>

namespace troupe::search {

namespace {

/// Of one boost, so that the product of all stays finite.
constexpr double boost_factor_max = 1e9;

double factor_of_number(double weight, double number) {
  const auto decades = std::copysign(std::log10(1 + std::abs(number)), number);
  return std::clamp(std::pow(weight, decades), 1 / boost_factor_max, boost_factor_max);
}

} // namespace

void score_boosts::add_field(std::string text, std::string_view field, double weight) {
  if (auto column = index_.columns().find(index_.fields().find(field)))
    boosts_.push_back({std::move(text), weight, std::nullopt, std::move(column)});
}

void score_boosts::add_condition(std::string text, slot_set holding, double weight) {
  boosts_.push_back({std::move(text), weight, std::move(holding), nullptr});
}

/// Of several numbers the largest counts.
double score_boosts::factor_of(const boost& one, slot_t s) const {
  if (one.holding) return one.holding->contains(s) ? one.weight : 1;
  pacing_.spend(80);
  const auto& table = index_.slots();
  const auto& numbers = one.column->numbers;
  // Where all documents have the field once, the fact is as far from the last one as the slot is.
  if (!numbers.repeats && !numbers.slots.empty()) {
    const auto guess = one.last_fact + s - table.from_stored(numbers.slots[one.last_fact]);
    const bool is_right = guess < numbers.slots.size() && table.from_stored(numbers.slots[guess]) == s;
    one.last_fact = is_right ? guess : std::min(numbers.first_of(table, s), numbers.slots.size() - 1);
    if (is_right && one.column->large_numbers.slots.empty())
      return factor_of_number(one.weight, numbers.values[guess]);
  }
  std::optional<double> largest;
  for (const auto number : numbers.of_slot(table, s))
    largest = std::max(number, largest.value_or(number));
  for (const auto number : one.column->large_numbers.of_slot(table, s))
    largest = std::max(number.nearest, largest.value_or(number.nearest));
  return factor_of_number(one.weight, largest.value_or(0));
}

double score_boosts::factor(slot_t s) const {
  double product = 1;
  for (const auto& one : boosts_)
    product *= factor_of(one, s);
  return product;
}

double score_boosts::factor_max() const {
  double product = 1 + 1e-9; // covers rounding
  for (const auto& one : boosts_) {
    if (one.holding) {
      product *= std::max(one.weight, 1.0);
      continue;
    }
    double best = 0;
    const auto offer = [&](double number) {
      best = one.weight > 1 ? std::max(best, number) : std::min(best, number);
    };
    pacing_.spend(one.column->size());
    std::ranges::for_each(one.column->numbers.values, offer);
    std::ranges::for_each(one.column->large_numbers.values, offer, &json_number::nearest);
    product *= factor_of_number(one.weight, best);
  }
  return product;
}

std::vector<score_factor> score_boosts::explain(slot_t s) const {
  std::vector<score_factor> out;
  for (const auto& one : boosts_)
    if (const auto by = factor_of(one, s); by != 1) out.push_back({one.text, by});
  return out;
}

} // namespace troupe::search
