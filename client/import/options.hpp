#pragma once

// What the user says about the input of `troupe import`. All that is left out is detected.

#include "base/result.hpp"
#include "command/transaction.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::importer {

enum class format : std::uint8_t { csv, tsv, json, jsonl, dump, directory };

enum class column_type : std::uint8_t {
  text,
  boolean,
  number,        ///< with a decimal point; in an option: unless the cells show a decimal comma
  decimal_comma, ///< a number
  date,          ///< the cells show whether the day or the month comes first, if that matters
  date_dmy,
  date_mdy,
};

struct type_option {
  std::string column; ///< "*": all that no other option names
  column_type type = column_type::text;
};

using dump_parser = std::function<result<std::vector<operation>>(std::string_view line)>;

struct options {
  std::optional<format> form{};
  std::string encoding{};
  std::string prefix{}; ///< is put before each key
  std::string key_field{};
  bool row_numbers = false; ///< are the keys, whatever columns there are
  std::vector<type_option> types{};
  char delimiter = 0;
  std::uint64_t header_line = 0;
  std::vector<std::string> columns{}; ///< the names for a table without a header
  dump_parser parse_dump_line{};
};

// As the command line spells them.
std::string_view to_string(format form);
std::string_view to_string(column_type type);
result<format> parse_format(std::string_view name);
/// COLUMN=TYPE
result<type_option> parse_type_option(std::string_view text);
result<char> parse_delimiter(std::string_view text);

} // namespace troupe::importer
