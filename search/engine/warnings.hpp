#pragma once

// Warnings about requests and settings that are valid, but were probably meant otherwise. No warning depends
// on values that the caller may not read. `found_nothing` says that the whole search has no hit.

#include "search/engine/stages.hpp"

namespace troupe::search {

/// Returns warnings about unknown fields, boosts without effect and likely syntax mistakes in the request. A
/// search in several engines reports only those that all of them give. Precondition: there is a text index.
std::vector<std::string> request_warnings(const search_plan& p);
/// Returns the sentence that no value has this field, with the one that may be meant.
std::string unknown_field(const known_fields& known, const std::string& name);
/// Returns a sentence if all numbers of the field would be Unix times of the early 1970s, and otherwise an
/// empty text. `year<now-1y` holds for 2024 and for 20240601.
std::string early_unix_times(const field_values& values, const std::string& field);

/// Returns advice for a compared string that looks like the syntax of another query language, such as
/// `red|blue` or `Spi*`, or that begins with a quotation mark. Returns an empty text for other strings.
std::string_view advice_for_string(std::string_view text);
/// Warns of comparisons, in the filter or in a query that is not plain, that spell a value differently from
/// the data of all these engines; see misspelt_comparisons(). Refuses to order a field of times by a
/// string that is no time. Precondition: `plans` is not empty.
or_refusal<std::vector<std::string>> comparison_warnings(std::span<const search_plan> plans,
                                                         bool found_nothing);
/// Gives a hint where only a filter would find what was typed, or where a filter finds nothing because of
/// leading zeros. Precondition: `plans` is not empty.
std::vector<std::string> query_warnings(std::span<const search_plan> plans, bool found_nothing);
/// Returns warnings where the settings of the plan's collection defeat the search, such as a field whose
/// words are not searched, or invalid points. Each names the collection, and is reported even if only one
/// engine of a search gives it. Returns none outside of collections, and without a readable document.
/// `found_nothing` adds warnings about fields that no value has.
std::vector<std::string> collection_warnings(const search_plan& p, bool found_nothing);
/// Returns warnings for the status of a collection, about the settings that do not work on its readable
/// values. A null `readable` allows all keys. Returns none outside of collections, and without a text index.
std::vector<std::string> setting_warnings(const engine_indexes& index, const key_ranges* readable);

} // namespace troupe::search
