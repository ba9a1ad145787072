#pragma once

// Cuts a JSON value into the objects that it has in one field.

#include <functional>
#include <span>
#include <string_view>

namespace troupe::search {

/// Calls use() for each object in the field `path`, also within arrays. It gets a JSON text with that object
/// alone, at the same path: {"comments":{"author":"ada"}}. Members with dotted names, such as
/// "comments.author", form one more object. Unless `fields` is empty, an object may lack the members that
/// have nothing to do with these paths. Precondition: scan_json() accepts the text, which bounds its depth.
void each_element(std::string_view json, std::string_view path, std::span<const std::string_view> fields,
                  const std::function<void(std::string_view)>& use);

} // namespace troupe::search
