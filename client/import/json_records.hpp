#pragma once

// The objects of a JSON file, one at a time: those of an array, or those that follow each other.

#include "base/json_cursor.hpp"
#include "client/import/fields.hpp"
#include "command/limits.hpp"
#include "net/json/json.hpp"
#include "program/files/text_reader.hpp"

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::importer {

/// JSON needs up to six characters for a byte, so a longer record cannot fit into a command.
inline constexpr std::size_t json_bytes_max = 6 * limits::command_bytes_max;

inline bool is_json_space(char c) {
  return c == ' ' || c == '\t' || c == '\n' || c == '\r';
}

struct json_member {
  std::string name;
  std::string_view value; ///< as JSON
};

class json_records {
public:
  /// Reads on where `from` is, which has to live as long.
  json_records(files::text_reader& from, std::size_t depth_max) : from_(from), depth_max_(depth_max) {}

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
  result<bool> find_object();
  error unexpected(char found) const;
  result<void> copy_object();
  void find_members();

  files::text_reader& from_;
  std::size_t depth_max_;
  std::string_view chunk_; ///< what is left of it
  net::text_position at_;  ///< of chunk_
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
