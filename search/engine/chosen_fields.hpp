#pragma once

// Takes from a value the texts of the fields that its collection searches or embeds. An empty list `fields`
// stands for all texts.

#include "command/collection_table.hpp"
#include "search/documents/document.hpp"
#include "search/documents/index_scope.hpp"

#include <span>
#include <string>

namespace troupe::search {

/// Returns the sorted names of the fields that hold HTML, for the argument `html` below. The empty name
/// stands for a value that is a text as a whole.
std::vector<std::string> html_fields(const collection_settings& settings);
/// Returns the sorted names of the searched fields without their weights, for `fields` of extract().
std::vector<std::string> searched_names(const collection_settings& settings);
/// Returns the sorted names of the fields in which parts of words are found, for `infix` of extract().
/// Returns none if the collection names its searched fields, because extract() then ignores `infix`.
std::vector<std::string> infix_names(const collection_settings& settings);

/// Returns what extract(d) does, but only the texts of `fields`. The facts of all fields stay, for filters,
/// facets and sorting. The fields in `html` lose their markup, and those in `geo` get their geographic
/// points. The fields in `fields`, or if that is empty those in `infix`, may hold codes such as
/// article numbers, so all their whole numbers are indexed as words.
extracted extract(const document& d, std::span<const std::string> fields,
                  std::span<const std::string> html = {}, std::span<const std::string> geo = {},
                  std::span<const std::string> infix = {});
/// Returns the text to embed, as embeddable_text(d) does, but of the strings of these fields, in the order of
/// `fields`. The fields in `html` lose their markup.
std::string embeddable_text(const document& d, std::span<const std::string> fields,
                            std::span<const std::string> html = {});
/// Returns the strings, with their fields, that embeddable_text() joins with embedded_separator. Numbers and
/// empty strings are left out.
std::vector<text_part> embeddable_parts(const document& d, std::span<const std::string> fields,
                                        std::span<const std::string> html);
inline constexpr std::string_view embedded_separator = ". ";

/// Returns the text that is embedded for a value, by the settings of its collection. Returns nothing if the
/// value is outside the scope, if its collection has no vectors or a model of its own whose vectors come from
/// clients, or if it holds no text. The cluster's model is not considered. Below levels::whole_embeddings it
/// also returns nothing for what the nodes of earlier releases skip.
std::optional<std::string> text_to_embed(const index_scope& scope, const collection_table& collections,
                                         std::string_view key, std::string_view value, media_type type,
                                         feature_level level = feature_level_newest);

} // namespace troupe::search
