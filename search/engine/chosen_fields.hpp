#pragma once

// The texts of the fields that a collection searches or embeds. No fields stand for all texts.

#include "command/collection_table.hpp"
#include "search/documents/document.hpp"
#include "search/documents/index_scope.hpp"

#include <span>
#include <string>

namespace troupe::search {

/// The argument `html` below, ascending. A whole text value is the field without a name.
std::vector<std::string> html_fields(const collection_settings& settings);
/// These return the arguments `fields` and `infix` of extract(), ascending.
std::vector<std::string> searched_names(const collection_settings& settings);
std::vector<std::string> infix_names(const collection_settings& settings);

/// As extract(d), without the texts of other fields. Their facts stay, for filters, facets and sorting.
/// The fields in `html` lose their markup, and those in `geo` get their points. `fields` may have codes
/// (extract_with_codes); without any, those in `infix` may.
extracted extract(const document& d, std::span<const std::string> fields,
                  std::span<const std::string> html = {}, std::span<const std::string> geo = {},
                  std::span<const std::string> infix = {});
/// As embeddable_text(d), with the strings of these fields in the order of `fields`.
std::string embeddable_text(const document& d, std::span<const std::string> fields,
                            std::span<const std::string> html = {});
/// That text is these, joined by the separator.
std::vector<text_part> embeddable_parts(const document& d, std::span<const std::string> fields,
                                        std::span<const std::string> html);
inline constexpr std::string_view embedded_separator = ". ";

/// Returns the text of a value that is embedded. Returns nothing if the value is outside the scope, its
/// collection has no vectors, or it holds no text.
std::optional<std::string> text_to_embed(const index_scope& scope, const collection_table& collections,
                                         std::string_view key, std::string_view value, media_type type);

} // namespace troupe::search
