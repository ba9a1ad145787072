#include "search/text/columns/score_boosts.hpp"

#include "search/documents/scalars.hpp"
#include "search/documents/times.hpp"

#include <algorithm>
#include <cmath>

namespace troupe::search {

namespace {

/// Of one boost, so that the product of all stays finite.
constexpr double boost_factor_max = 1e9;
constexpr double no_measure = -HUGE_VAL;

} // namespace

double score_boosts::boost::factor_at(double measure) const {
  if (measure == no_measure) return 1;
  if (half > 0) return 1 + (weight - 1) * std::exp2(measure / half);
  const auto decades = std::copysign(std::log10(1 + std::abs(measure)), measure);
  return std::clamp(std::pow(weight, decades), 1 / boost_factor_max, boost_factor_max);
}

double score_boosts::boost::measure_for(double factor) const {
  if (half > 0) return half * std::log2((factor - 1) / (weight - 1));
  const auto decades = std::log(factor) / std::log(weight);
  return std::copysign(std::pow(10, std::abs(decades)) - 1, decades);
}

void score_boosts::add_field(std::string text, std::string_view field, double weight) {
  add_age(std::move(text), field, weight, 0, now_ms_);
}

void score_boosts::add_condition(std::string text, slot_set holding, double weight) {
  boosts_.push_back({.text = std::move(text), .weight = weight, .holding = std::move(holding)});
}

void score_boosts::add_age(std::string text, std::string_view field, double weight, double half,
                           std::int64_t now_ms) {
  now_ms_ = now_ms;
  if (number_columns columns{index_, field, half == 0}; columns.stored)
    boosts_.push_back({std::move(text), weight, half, std::move(columns)});
}

void score_boosts::add_distance(std::string text, const field_places& places, double weight, double half,
                                const geo_near& from) {
  from_ = from;
  boosts_.push_back({.text = std::move(text), .weight = weight, .half = half, .places = places});
}

double score_boosts::measure_of(const boost& one, double number) const {
  return one.half > 0 ? -std::abs(static_cast<double>(time_of(number)) - static_cast<double>(now_ms_))
                      : number;
}

double score_boosts::measure_of(const boost& /*one*/, term_id keyword) const {
  const auto time = time_of_string(index_.columns().keyword(keyword).view());
  const auto milliseconds = time.value_or(0) / 1'000;
  return time ? -std::abs(static_cast<double>(milliseconds - now_ms_)) : no_measure;
}

double score_boosts::factor_of(const boost& one, slot_t s) const {
  if (one.holding) return one.holding->contains(s) ? one.weight : 1;
  if (one.places) return one.factor_at(-one.places->distance_of(s, from_).value_or(HUGE_VAL));
  pacing_.spend(80);
  const auto& table = index_.slots();
  auto largest = no_measure;
  const auto offer = [&](const auto& facts) {
    if (facts.slots.empty()) return;
    // Where all documents have the field once, the fact is as far from the last one as the slot is.
    const auto last = std::min(one.last_fact, facts.slots.size() - 1);
    const auto is_own = [&](std::size_t i) {
      return i < facts.slots.size() && table.from_stored(facts.slots[i]) == s;
    };
    const auto guess = last + s - table.from_stored(facts.slots[last]);
    one.last_fact = !facts.repeats && is_own(guess) ? guess : facts.first_of(table, s);
    for (auto i = one.last_fact; is_own(i); ++i)
      largest = std::max(largest, measure_of(one, facts.values[i]));
  };
  one.columns.each(offer);
  if (one.half > 0) offer(one.columns.stored->keywords);
  return one.factor_at(largest);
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
    if (one.holding || one.half > 0) one.most = std::max(one.weight, 1.0);
    if (one.most > 0) {
      product *= one.most;
      continue;
    }
    double best = 0;
    one.columns.each([&](const auto& numbers) {
      pacing_.spend(numbers.values.size());
      for (const json_number number : numbers.values)
        best = one.weight > 1 ? std::max(best, number.nearest) : std::min(best, number.nearest);
    });
    one.most = one.factor_at(best);
    product *= one.most;
  }
  return product;
}

slot_set score_boosts::reaching(const boost& one, double measure, slot_set among) const {
  if (one.places) {
    one.places->keep_within(geo_near{{}, from_.lat, from_.lng, std::max(-measure, 0.0)}, among);
    return among;
  }
  slot_set found(index_.slots().end());
  const auto offer = [&](slot_t s, auto fact) {
    if (measure_of(one, fact) >= measure) found.insert(s);
  };
  one.columns.each(
      [&](const auto& numbers) { each_among(numbers, index_.slots(), pacing_, among, 5, offer); });
  if (one.half == 0) return found;
  // The whole seconds are known without reading the text.
  each_among(one.columns.stored->keywords, index_.slots(), pacing_, among, 20, [&](slot_t s, term_id id) {
    const auto second = index_.columns().keywords().second(id);
    if (second && 1'000 - std::abs(static_cast<double>(*second * 1'000 - now_ms_)) >= measure) offer(s, id);
  });
  return found;
}

void score_boosts::keep_at_least(double least, slot_set& among) const {
  const auto share = least / factor_max() * (1 - 1e-6); // of its largest factor, that each boost has to give
  if (share >= 1) return among.clear();
  for (const auto& one : boosts_) {
    const auto needed = share * one.most;
    const auto lowest = one.weight >= 1 ? 1 : one.holding || one.half > 0 ? one.weight : 1 / boost_factor_max;
    if (needed <= lowest) continue;
    const auto affected = one.holding ? *one.holding : reaching(one, one.measure_for(needed), among);
    one.weight > 1 ? among.intersect(affected) : among.subtract(affected);
  }
}

std::vector<score_factor> score_boosts::explain(slot_t s) const {
  std::vector<score_factor> out;
  for (const auto& one : boosts_)
    if (const auto by = factor_of(one, s); by != 1) out.push_back({one.text, by});
  return out;
}

} // namespace troupe::search
