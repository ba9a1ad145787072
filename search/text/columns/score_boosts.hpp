#pragma once

// The factors by which the boosts of one search multiply scores; docs/guides/tuning-search.md has their
// meaning.

#include "command/search.hpp"
#include "search/text/columns/field_places.hpp"
#include "search/text/columns/number_columns.hpp"

namespace troupe::search {

/// The index must outlive it. Use it from one thread only, even its const functions. In the add functions,
/// `text` is the boost as it was written, for explain(), and `weight` must be positive. A boost gives the
/// factor 1 to a document that has no suitable value.
class score_boosts {
public:
  score_boosts(const inverted_index& index, pace pacing) : index_(index), pacing_(pacing) {}

  /// Adds a boost by the document's largest number or numeral n in the field. Its factor is `weight` to the
  /// power of log10(1 + n), or of -log10(1 - n) for negative n, and kept between 1e-9 and 1e9. Does nothing
  /// if the index has no such field.
  void add_field(std::string text, std::string_view field, double weight);
  /// Adds a boost that gives the slots in `holding` the factor `weight`.
  void add_condition(std::string text, slot_set holding, double weight);
  /// Adds a boost that decays with the time in the field, a string or a Unix time. The
  /// factor is `weight` at the Unix time `now_ms`, and its difference from 1 halves with each `half`
  /// milliseconds before or after that. Of several times the nearest counts. Adds nothing if the index has no
  /// such field. Preconditions: `half` is positive, and all calls pass the same `now_ms`.
  void add_age(std::string text, std::string_view field, double weight, double half, std::int64_t now_ms);
  /// Adds a boost that decays in the same way, with each `half` metres of distance from `from`. It copies
  /// `places`. Preconditions: `half` is positive, and all calls pass the same `from`.
  void add_distance(std::string text, const field_places& places, double weight, double half,
                    const geo_near& from);

  /// Returns the product of all boosts for a document, which is positive and finite. It is fastest when
  /// called for ascending slots.
  double factor(slot_t s) const;
  /// Returns an upper bound of factor(). The first call reads the whole columns of the boosts from
  /// add_field().
  double factor_max() const;
  /// Removes from `among` slots whose factor is below `least`. It may leave some of them, above all with
  /// several boosts.
  void keep_at_least(double least, slot_set& among) const;
  /// Returns the boosts whose factor for this document is not 1.
  std::vector<score_factor> explain(slot_t s) const;

private:
  /// One boost. Unless it is a condition, its factor follows from the document's largest "measure": a number,
  /// or the negated age or distance.
  struct boost {
    std::string text;
    double weight = 1;
    double half = 0;                         ///< 0: it does not decay
    number_columns columns = {};             ///< set for a number or an age
    std::optional<slot_set> holding = {};    ///< set for a condition
    std::optional<field_places> places = {}; ///< set for a distance
    mutable std::size_t last_fact = 0;       ///< where the last lookup ended
    mutable double most = 0;                 ///< its largest factor; 0: not yet known

    /// Returns the factor for a measure; 1 for -infinity, which stands for no value.
    double factor_at(double measure) const;
    /// Returns the measure that has this factor: the inverse of factor_at().
    double measure_for(double factor) const;
  };

  /// Returns the number itself or, for a decay, the negated milliseconds between that time and now.
  double measure_of(const boost& one, double number) const;
  double measure_of(const boost& one, json_number number) const { return measure_of(one, number.nearest); }
  /// Returns the measure of a string for a decay: -infinity unless it is a time.
  double measure_of(const boost& /*one*/, term_id keyword) const;
  /// Returns the factor of one boost for a document. For a number or an age it updates `last_fact`.
  double factor_of(const boost& one, slot_t s) const;
  /// Returns those of the slots that have at least this measure. Precondition: the boost is not a condition.
  slot_set reaching(const boost& one, double measure, slot_set among) const;

  const inverted_index& index_;
  pace pacing_;
  std::vector<boost> boosts_;
  std::int64_t now_ms_ = 0;
  geo_near from_;
};

} // namespace troupe::search
