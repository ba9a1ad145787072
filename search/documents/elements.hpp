#pragma once

// Cuts JSON values into the objects that they have in one field.

#include "base/json_cursor.hpp"

#include <functional>
#include <optional>
#include <span>
#include <vector>

namespace troupe::search {

class element_reader {
public:
  /// Gets a JSON text with one object alone, at its own path: {"comments":{"author":"ada"}}.
  using test = std::function<bool(std::string_view)>;

  /// Unless `fields` is empty, an object may lack the members that have nothing to do with these paths, which
  /// lie within `path`. The texts must outlive the reader.
  element_reader(std::string_view path, std::span<const std::string_view> fields);

  /// Calls `fits` for each object in the field, also within arrays, until it returns true. Members with
  /// dotted names, such as "comments.author", form one more object. Precondition: scan_json() accepts the
  /// text.
  void any_element(std::string_view json, const test& fits);

private:
  /// `rest` is the path from the current value to the elements, and none if they are there. These functions
  /// return false once an element has fitted.
  bool read_value(std::optional<std::string_view> rest);
  bool read_object(std::optional<std::string_view> rest);
  bool read_member(std::optional<std::string_view> rest);
  bool is_wanted(std::string_view name) const;

  std::string_view path_;
  std::vector<std::string_view> fields_; ///< relative to an element
  // Of the current value:
  json_cursor in_{{}};
  const test* fits_ = nullptr;
  std::string opening_;   ///< opens the objects around the place of the cursor: {"order":{"items":
  std::size_t depth_ = 0; ///< how many those are
  std::string members_;   ///< those that the open objects have for their elements, each behind a comma
  std::string element_;
};

} // namespace troupe::search
