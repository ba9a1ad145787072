#pragma once

// Names of columns and fields, the choice of the key, and pieces of messages.

#include "formats/import/options.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::importer {

inline bool is_digit(char c) {
  return c >= '0' && c <= '9';
}
/// Equal but for the case of ASCII letters.
bool same_name(std::string_view a, std::string_view b);
/// Without white space at both ends, no-break spaces included.
std::string_view trimmed(std::string_view text);
/// "12" for "12.0", as programs write whole numbers in a column of floats. Other text is returned as it is.
std::string_view without_zero_fraction(std::string_view text);
/// 007 for ="007", as exports keep spreadsheets from making it a number. Other text is returned as it is.
std::string_view without_formula(std::string_view text);
/// Counts the parts of a text between spaces.
std::size_t words_in(std::string_view text);
/// Whether a name such as "unit_price" or "unitPrice" has one of these words, in any case.
bool name_has_word(std::string_view name, std::span<const std::string_view> words);

/// The name itself, or else the first that is the same_name().
std::optional<std::size_t> find_name(const std::vector<std::string>& names, std::string_view wanted);
error unknown_column(std::string_view flag, std::string_view wanted, const std::vector<std::string>& names);
/// The field that holds the keys; nothing: the row number is the key.
result<std::optional<std::size_t>> choose_key(const std::vector<std::string>& names, const options& given);
/// What --type says about each field.
result<std::vector<std::optional<column_type>>> given_types(const std::vector<std::string>& names,
                                                            const options& given);

/// Where a record begins.
struct place {
  std::uint64_t line = 0;   ///< 0: the record is a file
  std::uint64_t record = 0; ///< its number in a JSON array, which may be one line; else 0
};
/// "line 7", or "line 1 (record 3)".
std::string to_string(place where);

inline error refusal(std::string why) {
  return {errc::invalid_argument, std::move(why)};
}
/// Tells options::on_question, and returns the refusal. `advice` names the options of the choices.
error ask(const options& given, const question& open, std::string_view advice);
/// The beginning of a text, as a JSON string.
std::string in_quotes(std::string_view text);
/// The first of them, each in_quotes().
std::string listed_names(const std::vector<std::string>& names);
/// "1 cell", "2 cells"
std::string counted(std::uint64_t count, std::string_view noun);
/// "--records data.items", quoted for a shell if necessary.
std::string flag_with(std::string_view flag, std::string_view argument);
/// The same for "--type price=number".
std::string type_flag(std::string_view column, column_type type);

} // namespace troupe::importer
