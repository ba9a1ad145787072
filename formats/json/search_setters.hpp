#pragma once

// The functions with which the rows of search_parameters.hpp read their values.

#include "formats/json/search_call.hpp"
#include "formats/json/text.hpp"

#include <charconv>

namespace troupe::net::search_schema {

/// Stores the value of one parameter in the call. Returns what is wrong with the text, as the rest of a
/// sentence that begins with the parameter's name, or an empty string.
using setter = std::string (*)(search_call&, std::string_view);

template <auto Member>
std::string set_text(search_call& call, std::string_view text) {
  call.search.*Member = text;
  return {};
}

template <auto Member>
std::string set_words(search_call& call, std::string_view text) {
  if (!is_utf8(text)) return "is not valid UTF-8";
  return set_text<Member>(call, text);
}

template <auto Member>
std::string set_count(search_call& call, std::string_view text) {
  const auto number = parse_u64(without_zero_fraction(text));
  if (!number || *number > UINT32_MAX) return "must be a whole number that is not negative";
  call.search.*Member = static_cast<std::uint32_t>(*number);
  return {};
}

template <auto Member>
std::string set_flag(search_call& call, std::string_view text) {
  if (text != "true" && text != "false") return "must be true or false";
  call.search.*Member = text == "true";
  return {};
}

template <auto Member>
std::string set_number(search_call& call, std::string_view text) {
  double number = 0;
  const auto [end, code] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (code != std::errc{} || end != text.data() + text.size()) return "must be a number";
  call.search.*Member = number;
  return {};
}

std::string set_min_similarity(search_call& call, std::string_view text);
std::string set_mode(search_call& call, std::string_view text);
std::string set_syntax(search_call& call, std::string_view text);
std::string set_typos(search_call& call, std::string_view text);
std::string set_highlights(search_call& call, std::string_view text);
std::string set_sort(search_call& call, std::string_view text);
std::string set_consistency(search_call& call, std::string_view text);
std::string set_min_revision(search_call& call, std::string_view text);
std::string set_timeout(search_call& call, std::string_view text);
std::string set_vectors(search_call& call, std::string_view text);
std::string set_like(search_call& call, std::string_view key);
std::string set_vector_format(search_call& call, std::string_view text);

/// Converts a JSON value of an alternative type to the text for a setter. Returns nothing if the parameter
/// does not accept that value.
using spelling = std::optional<std::string> (*)(const json_node&);

std::optional<std::string> typos_text(const json_node& node);
std::optional<std::string> highlights_text(const json_node& node);
std::optional<std::string> auto_text(const json_node& node);
std::optional<std::string> sort_text(const json_node& node);
std::optional<std::string> filter_array_text(const json_node& node);

} // namespace troupe::net::search_schema
