#pragma once

// Which fields the documents of a view have. The answers do not depend on other documents.

#include "command/collection.hpp"
#include "search/text/index_view.hpp"

#include <string>
#include <string_view>

namespace troupe::search {

class known_fields {
public:
  /// `view` is of this index; null: all documents.
  known_fields(const inverted_index& index, const index_view* view)
      : index_(index), visible_(view != nullptr ? view->visible() : nullptr) {}

  bool contains(std::string_view name) const;
  /// Also for "author" if a document has "author.name".
  bool contains_path(const std::string& name) const;
  /// Whether a document has a string in this field that is too long to be compared.
  bool has_long_strings(std::string_view name) const;
  /// What is wrong with the field of a boost, if documents have it; empty: nothing.
  std::string problem_of_boosted(const std::string& name) const;
  /// The field that was most likely meant by a name that no document has: the same in other letter case, one
  /// or two edits away, or nested. Empty: none. Takes time for each field of the index.
  std::string nearest(std::string_view name) const;
  /// The least nested fields, and among those the first by name. Takes time for each field of the index.
  typed_fields list(std::size_t most) const;

private:
  bool is_visible(field_number f) const;
  field_types types_of(std::string_view name) const;

  const inverted_index& index_;
  const slot_set* visible_;
};

} // namespace troupe::search
