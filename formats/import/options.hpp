#pragma once

// What the user says about the input of an import. All that is left out is detected.

#include "base/result.hpp"
#include "command/limits.hpp"
#include "command/transaction.hpp"

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::importer {

enum class format : std::uint8_t { csv, tsv, json, jsonl, dump, directory, xlsx };

enum class column_type : std::uint8_t {
  text,
  boolean,
  number,        ///< with a decimal point; in an option: unless the cells show a decimal comma
  decimal_comma, ///< a number
  date,          ///< the cells show whether the day or the month comes first, if that matters
  date_dmy,
  date_mdy,
  list,  ///< an array of strings
  point, ///< {"lat":52.52,"lng":13.405}
};

struct type_option {
  std::string column; ///< "*": all that no other option names
  column_type type = column_type::text;
};

/// A new field, and the columns that it is made of.
struct point_option {
  std::string field;
  std::string lat;
  std::string lng;
};

/// An option that the user could add.
struct choice {
  std::string flag; ///< such as "--type"
  std::string value;
  std::string label; ///< what it does, as the text of a button
};

/// What only the user can decide.
struct question {
  std::string text;
  std::vector<choice> choices;
};

inline constexpr std::size_t header_rows_max = 10;

using dump_parser = std::function<result<std::vector<operation>>(std::string_view line)>;

/// Is given the key without the prefix, and a valid JSON object.
using record_visitor = std::function<void(std::string_view key, std::string_view object)>;

struct reading_bounds {
  /// Of a compressed file, and of each part of a workbook.
  std::uint64_t unpacked_bytes_max = std::uint64_t{64} << 30;
  /// Of a JSON record or a line. JSON needs up to six characters for a byte.
  std::size_t record_bytes_max = 6 * limits::command_bytes_max;
  /// Is asked before each chunk is read, if it is set. Its error ends the reading.
  std::function<result<void>()> may_go_on{};
};

/// What becomes of the vector that a client has stored for a value which an import changes.
enum class former_vector : std::uint8_t { refuse, keep, drop };

/// What becomes of a stored record whose key the file has too.
enum class existing_records : std::uint8_t {
  update,  ///< It is overwritten, unless overwrite_check finds that this loses something.
  sync,    ///< It is overwritten, unless it has a TTL or a lease.
  replace, ///< It is overwritten in any case.
  merge,   ///< It keeps the fields that the file's record lacks.
};

/// Turns the operations of one item into those that are written.
void apply_write_options(std::vector<operation>& item, former_vector vector,
                         existing_records existing = existing_records::replace);

struct options {
  std::optional<format> form{};
  std::string encoding{};
  std::string prefix{}; ///< is put before each key
  std::string key_field{};
  bool row_numbers = false; ///< are the keys, whatever columns there are
  std::vector<type_option> types{};
  std::vector<point_option> points{};
  char delimiter = 0;
  std::uint64_t header_line = 0;
  std::size_t header_rows = 0;        ///< that are joined to the names; 0: not given
  std::vector<std::string> columns{}; ///< the names for a table without a header
  std::string records{};              ///< the path of the array that holds the records
  std::string sheet{};                ///< its name, or its number from 1 on
  std::string member{};               ///< its path in a ZIP archive
  std::string extension{};            ///< as ".csv", for a file whose name does not tell its format
  bool offers_only_dropping = false;  ///< The loader has no option that keeps a stored vector.
  former_vector vector = former_vector::refuse;
  existing_records existing = existing_records::update;
  dump_parser parse_dump_line{};
  reading_bounds bounds{};
  /// Is told each question before the error that asks it in words.
  std::function<void(const question&)> on_question = [](const question&) {};
  /// Visits stored records, so that columns are read as they were before: all for a sync, or else the first.
  std::function<result<void>(const record_visitor&)> each_stored{};
  /// The fields in which the stored records have their keys. One of them is the default of `key_field`.
  std::vector<std::string> stored_key_fields{};
};

/// Whether the options say that the input is a table.
inline bool describes_table(const options& given) {
  return given.form || given.delimiter != 0 || given.header_line != 0 || given.header_rows != 0 ||
         !given.columns.empty();
}

// As the command line spells them.
std::string_view to_string(format form);
std::string_view to_string(column_type type);
result<format> parse_format(std::string_view name);
/// COLUMN=TYPE
result<type_option> parse_type_option(std::string_view text);
/// FIELD=LAT,LNG
result<point_option> parse_point_option(std::string_view text);
result<char> parse_delimiter(std::string_view text);

} // namespace troupe::importer
