#pragma once

#include "command/collection.hpp"
#include "search/text/inverted_index.hpp"

#include <functional>

namespace troupe::search {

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
    bool shows(slot_t stored) const;
  };

  /// Whether fits(i) holds for the place of any of the facts.
  template <class Fits>
  bool any_fact(const fact_slots& facts, const Fits& fits) const;

  pace pacing_;
  std::vector<source> sources_;
  typed_fields known_types_;
};

} // namespace troupe::search
