#pragma once

// The factors by which the boosts of one search multiply scores; docs/guides/tuning-search.md has their
// meaning.

#include "command/search.hpp"
#include "search/text/columns/field_places.hpp"

namespace troupe::search {

/// Refers to the index. For one thread.
class score_boosts {
public:
  score_boosts(const inverted_index& index, pace pacing) : index_(index), pacing_(pacing) {}

  /// `text`: the boost as it was written.
  void add_field(std::string text, std::string_view field, double weight);
  void add_condition(std::string text, slot_set holding, double weight);
  // The weight applies at the origin. Its difference from 1 halves with each `half` of milliseconds or
  // metres.
  void add_age(std::string text, std::string_view field, double weight, double half, std::int64_t now_ms);
  void add_distance(std::string text, const field_places& places, double weight, double half,
                    const geo_near& from);

  /// Positive and finite. Fastest for ascending slots.
  double factor(slot_t s) const;
  /// No factor is larger. The first call reads the whole columns.
  double factor_max() const;
  /// Erases slots whose factor is below `least`; with several boosts not all of them.
  void keep_at_least(double least, slot_set& among) const;
  /// Those whose factor is not 1.
  std::vector<score_factor> explain(slot_t s) const;

private:
  /// Its factor follows from a document's largest measure: a number, or the negated age or distance.
  struct boost {
    std::string text;
    double weight = 1;
    double half = 0;                                          ///< 0: it is no decay
    std::shared_ptr<const field_columns::column> column = {}; ///< of a field
    std::optional<slot_set> holding = {};                     ///< of a condition
    std::optional<field_places> places = {};                  ///< of a distance
    mutable std::size_t last_fact = 0;                        ///< that was read
    mutable double most = 0;                                  ///< of its factors; 0: not yet known

    double factor_at(double measure) const;
    double measure_for(double factor) const;
  };

  double measure_of(const boost& one, double number) const;
  double measure_of(const boost& one, json_number number) const { return measure_of(one, number.nearest); }
  double measure_of(const boost& one, term_id keyword) const;
  double factor_of(const boost& one, slot_t s) const;
  slot_set reaching(const boost& one, double measure, slot_set among) const;

  const inverted_index& index_;
  pace pacing_;
  std::vector<boost> boosts_;
  std::int64_t now_ms_ = 0;
  geo_near from_;
};

} // namespace troupe::search
