#pragma once

// Filters and orders documents by their points in a field. Distances are on a sphere of the earth's mean
// radius, and differ from those on the ellipsoid by at most 0.6 %.

#include "command/places.hpp"
#include "search/documents/points.hpp"
#include "search/text/columns/leading_slots.hpp"
#include "search/text/inverted_index.hpp"

namespace troupe::search {

/// Refers to the index. Of several points of a document one has to be within an area, and the nearest counts.
class field_places {
public:
  field_places(const inverted_index& index, pace pacing, std::string_view field);

  /// Precondition: it has a radius.
  void keep_within(const geo_near& circle, slot_set& among) const;
  void keep_within(const geo_box& box, slot_set& among) const;
  /// In metres; none without a point.
  std::optional<double> distance_of(slot_t s, const geo_near& from) const;
  /// As narrow_by_field().
  void narrow_by_distance(const geo_near& from, bool descending, slot_choice& choice) const;
  bool may_have_invalid() const { return !column_->booleans.slots.empty(); }
  /// Those of these slots that have something in the field that is no valid point.
  slot_set invalid_among(const slot_set& among) const;

private:
  template <class Fits>
  void keep_between(std::int64_t south, std::int64_t north, slot_set& among, Fits fits) const;

  const slot_table& slots_;
  pace pacing_;
  std::shared_ptr<const field_columns::column> column_; ///< never null
};

} // namespace troupe::search
