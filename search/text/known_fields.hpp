#pragma once

// Which fields the documents of a view have. A document has a field if a number, a boolean or a string is
// indexed in it; null and empty arrays do not count. The answers do not depend on other documents.

#include "command/collection.hpp"
#include "search/text/index_view.hpp"

#include <string>
#include <string_view>

namespace troupe::search {

class known_fields {
public:
  /// `view` must be a view of this index; null stands for all documents. Both must outlive this object.
  known_fields(const inverted_index& index, const index_view* view)
      : index_(index), visible_(view != nullptr ? view->visible() : nullptr) {}

  /// Returns whether a document has a field with exactly this name.
  bool contains(std::string_view name) const;
  /// Returns whether a document has this field or one inside it, such as "author.name" for "author".
  bool contains_path(const std::string& name) const;
  /// Returns a warning if documents have this field but none has a number in it, so that a boost by it has no
  /// effect. Otherwise returns an empty text.
  std::string problem_of_boosted(const std::string& name) const;
  /// Returns the field that was most likely meant by a name that no document has. In order of preference,
  /// that is the same in another letter case, one edit away (for names of at least 3 bytes), two edits away
  /// (at least 6), or a path that begins with "name." or ends with ".name". Returns an empty text if there is
  /// none. Its time grows with the number of fields in the index.
  std::string nearest(std::string_view name) const;
  /// Returns up to `most` fields with their types, preferring the least nested and then the first by name.
  /// Leaves out internal fields. Its time grows with the number of fields in the index.
  typed_fields list(std::size_t most) const;

private:
  /// Returns whether a document of the view has the field. Always true if the view hides nothing.
  bool is_visible(field_number f) const;
  field_types types_of(std::string_view name) const;

  const inverted_index& index_;
  const slot_set* visible_; ///< null: all documents
};

} // namespace troupe::search
