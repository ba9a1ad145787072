#pragma once

// The objects of a JSON file, one at a time: those of an array, or those that follow each other.

#include "base/json_cursor.hpp"
#include "formats/files/text_reader.hpp"
#include "formats/import/fields.hpp"
#include "formats/json/json.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::importer {

inline bool is_json_space(char c) {
  return c == ' ' || c == '\t' || c == '\n' || c == '\r';
}

/// Finds the end of a record that arrives in chunks, which json_cursor cannot read. It checks nothing.
struct json_nesting {
  std::size_t depth = 0;
  bool in_string = false;
  bool escaped = false;

  void pass(char c) {
    if (in_string) {
      in_string = escaped || c != '"';
      escaped = !escaped && c == '\\';
    } else if (c == '"') {
      in_string = true;
    } else if (c == '{' || c == '[') {
      ++depth;
    } else if (c == '}' || c == ']') {
      --depth;
    }
  }
};

struct json_member {
  std::string name;
  std::string_view value; ///< as JSON
};

/// `object`: valid JSON. The result reuses the memory of `room`.
std::vector<json_member> members_of(std::string_view object, std::vector<json_member> room = {});

class json_records {
public:
  /// Reads on where `from` is, which has to live as long. With a `path`, the file has objects, and the
  /// records are in the array at this path of each.
  json_records(files::text_reader& from, std::size_t depth_max, std::size_t bytes_max, std::string path = {})
      : from_(from), depth_max_(depth_max), bytes_max_(bytes_max), path_(std::move(path)) {}

  /// Goes to the next object, which is valid JSON. False at the end. Errors name line and column.
  result<bool> next();

  // Of that object, until next().
  std::string_view text() const { return text_; }
  /// Without white space between its tokens.
  std::string_view compact() const { return compact_; }
  const std::vector<json_member>& members() const { return members_; }
  place where() const { return {start_.line, in_array() ? count_ : 0}; }

  bool in_array() const { return had_array_; }
  std::uint64_t count() const { return count_; }

private:
  enum class expected : std::uint8_t { top_level, first_element, element, comma };

  /// The next character; 0 at the end.
  result<char> peek();
  void skip(std::size_t bytes);
  /// The next character that is no white space.
  result<char> peek_token();
  result<bool> find_object();
  /// Goes into the next array at path_. False at the end of the file.
  result<bool> find_array();
  result<std::string> read_name();
  result<void> skip_value();
  error misplaced(char found) const;
  error unexpected(char found) const;
  result<void> copy_object();

  files::text_reader& from_;
  std::size_t depth_max_;
  std::size_t bytes_max_;
  std::string path_;
  std::vector<std::size_t> open_objects_; ///< on the way to the array: the bytes of path_ that lead to each
  std::string_view chunk_;                ///< what is left of it
  net::text_position at_;                 ///< of chunk_
  expected expected_ = expected::top_level;
  bool had_array_ = false;
  std::uint64_t count_ = 0;
  net::text_position start_;
  std::string text_;
  std::string compact_;
  std::vector<json_member> members_;
};

enum class line_shape : std::uint8_t {
  record,
  dump,      ///< has only members of dump lines, though perhaps not the right ones
  ambiguous, ///< has "key" and "value", no "id", and a member that no dump line has
};
line_shape shape_of(const std::vector<json_member>& members);
/// The first member that no dump line has; empty if there is none.
std::string_view foreign_member(const std::vector<json_member>& members);

} // namespace troupe::importer
