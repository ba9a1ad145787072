#pragma once

// Filters and orders documents by their geographic points in a field. Distances are on a sphere of the
// earth's mean radius, and differ from those on the ellipsoid by at most 0.6 %.

#include "command/places.hpp"
#include "search/documents/points.hpp"
#include "search/text/columns/leading_slots.hpp"
#include "search/text/inverted_index.hpp"

namespace troupe::search {

/// A document with several points is within an area if any of them is, and its distance is that of the
/// nearest. The object is valid until the index changes.
class field_places {
public:
  /// Finds points only if `field` was passed to add_points() for indexing. The other functions use this
  /// field, and ignore the `field` of a geo_near or geo_box.
  field_places(const inverted_index& index, pace pacing, std::string_view field);

  /// Removes from `among` the slots without a point in the circle. Precondition: `circle` has a radius, in
  /// metres.
  void keep_within(const geo_near& circle, slot_set& among) const;
  /// Removes from `among` the slots without a point in the box, which may cross the date line.
  void keep_within(const geo_box& box, slot_set& among) const;
  /// Returns the distance in metres, rounded to millimetres, or nothing if the document has no point.
  std::optional<double> distance_of(slot_t s, const geo_near& from) const;
  /// Applies the distance from `from` as a sort key to `choice`, as narrow_by_field() does with a field.
  /// Documents without a point come last in either direction. Precondition: `choice.wanted` is not 0.
  void narrow_by_distance(const geo_near& from, bool descending, slot_choice& choice) const;
  /// Returns false if invalid_among() would certainly find nothing. Takes constant time.
  bool may_have_invalid() const { return !column_->booleans.slots.empty(); }
  /// Returns those of the slots that have something in the field that is not a valid point.
  slot_set invalid_among(const slot_set& among) const;

private:
  /// Keeps in `among` the slots with a point between these latitudes, inclusive and in the units of
  /// grid_point, for which fits(grid_point) holds.
  template <class Fits>
  void keep_between(std::int64_t south, std::int64_t north, slot_set& among, Fits fits) const;

  const slot_table& slots_;
  pace pacing_;
  std::shared_ptr<const field_columns::column> column_; ///< never null
};

} // namespace troupe::search
