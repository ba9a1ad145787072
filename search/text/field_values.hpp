#pragma once

#include "command/collection.hpp"
#include "search/text/inverted_index.hpp"

#include <functional>

namespace troupe::search {

/// Returns the types that a field has in some documents of one index, together with those of `known`.
/// `among` are live slots, or null for all of them.
field_types types_of_field(const inverted_index& index, const slot_set* among, std::string_view field,
                           pace pacing = {}, field_types known = {});

/// Tells what some documents of one or several indexes have in a field. No answer depends on other documents.
/// It is valid until an index changes.
class field_values {
public:
  explicit field_values(pace pacing) : pacing_(pacing) {}

  /// `among` are live slots, or null for all of them.
  void add(const inverted_index& index, const slot_set* among) { sources_.push_back({&index, among}); }

  field_types types_of(const std::string& field);
  bool has_field(const std::string& field) { return types_of(field) != field_types{}; }
  bool has_string(const std::string& field, std::string_view text) const;
  /// Returns the first string of the field that fits. It gives up after `most` different ones.
  std::optional<std::string> find_string(const std::string& field, std::size_t most,
                                         const std::function<bool(std::string_view)>& fits) const;

private:
  struct source {
    const inverted_index* index;
    const slot_set* among;

    auto column(std::string_view field) const { return index->columns().find(index->fields().find(field)); }
  };

  pace pacing_;
  std::vector<source> sources_;
  typed_fields known_types_;
};

} // namespace troupe::search
