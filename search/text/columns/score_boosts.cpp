#include "search/text/columns/score_boosts.hpp"

#include "base/utc_text.hpp"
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
  if (auto column = index_.columns().find(index_.fields().find(field)))
    boosts_.push_back({std::move(text), weight, half, std::move(column)});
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

double score_boosts::measure_of(const boost& one, term_id keyword) const {
  const auto time = one.half > 0 ? time_of(index_.columns().keyword(keyword).view()) : std::nullopt;
  return time ? -std::abs(static_cast<double>(*time) - static_cast<double>(now_ms_)) : no_measure;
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
  offer(one.column->numbers);
  offer(one.column->large_numbers);
  if (one.half > 0) offer(one.column->keywords);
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
    const auto offer = [&](double number) {
      best = one.weight > 1 ? std::max(best, number) : std::min(best, number);
    };
    pacing_.spend(one.column->size());
    std::ranges::for_each(one.column->numbers.values, offer);
    std::ranges::for_each(one.column->large_numbers.values, offer, &json_number::nearest);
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
  each_among(one.column->numbers, index_.slots(), pacing_, among, 5, offer);
  each_among(one.column->large_numbers, index_.slots(), pacing_, among, 5, offer);
  if (one.half == 0) return found;
  // Most texts are too old in any time zone, which their first bytes show without parsing.
  const auto oldest = (static_cast<double>(now_ms_) + measure) / 1'000 - 2 * 86'400;
  const auto first_day = oldest > 0 && oldest < 1e11 ? utc_text(static_cast<std::int64_t>(oldest)) : "";
  std::vector<std::pair<term_id, bool>> judged(4'096, {term_dictionary::none, false}); // dates repeat
  each_among(one.column->keywords, index_.slots(), pacing_, among, 40, [&](slot_t s, term_id id) {
    auto& known = judged[id % 4'096];
    if (known.first != id)
      known = {id, index_.columns().keyword(id).view() >= first_day && measure_of(one, id) >= measure};
    if (known.second) found.insert(s);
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
