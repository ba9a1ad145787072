#pragma once

// The factors by which the boosts of one search multiply scores; command/ranking_options.hpp has their
// meaning.

#include "command/search.hpp"
#include "search/text/inverted_index.hpp"
#include "search/text/slot_set.hpp"

namespace troupe::search {

/// Refers to the index. For one thread.
class score_boosts {
public:
  score_boosts(const inverted_index& index, pace pacing) : index_(index), pacing_(pacing) {}

  /// `text`: the boost as it was written.
  void add_field(std::string text, std::string_view field, double weight);
  void add_condition(std::string text, slot_set holding, double weight);

  /// Positive and finite. Fastest for ascending slots.
  double factor(slot_t s) const;
  /// No factor is larger. Reads the whole columns.
  double factor_max() const;
  /// Those whose factor is not 1.
  std::vector<score_factor> explain(slot_t s) const;

private:
  struct boost {
    std::string text;
    double weight = 1;
    std::optional<slot_set> holding;                     ///< of a condition
    std::shared_ptr<const field_columns::column> column; ///< of a field
    mutable std::size_t last_fact = 0;                   ///< that was read
  };

  double factor_of(const boost& one, slot_t s) const;

  const inverted_index& index_;
  pace pacing_;
  std::vector<boost> boosts_;
};

} // namespace troupe::search
