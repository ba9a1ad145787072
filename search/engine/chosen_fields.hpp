#pragma once

// The texts of the fields that a collection searches or embeds. No fields stand for all texts.

#include "search/documents/document.hpp"

#include <span>
#include <string>

namespace troupe::search {

/// As extract(d), without the texts of other fields. Their facts stay, for filters, facets and sorting.
/// The fields in `html` lose their markup, and those in `geo` get their points.
extracted extract(const document& d, std::span<const std::string> fields,
                  std::span<const std::string> html = {}, std::span<const std::string> geo = {});
/// As embeddable_text(d), with the strings of these fields in the order of `fields`.
std::string embeddable_text(const document& d, std::span<const std::string> fields,
                            std::span<const std::string> html = {});

} // namespace troupe::search
