#pragma once

// JSON input.
//
// Boost.JSON checks a request body, which then becomes a small tree. JSON values to be stored are copied from
// the body byte for byte: numbers of any size, escapes and blanks stay as the client wrote them, as in the
// body of a PUT. The tree keeps repeated names of an object, for its reader to refuse.

#include "base/result.hpp"
#include "command/limits.hpp"
#include "command/transaction.hpp"

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::net {

/// No stored value is nested deeper. For checks of responses.
inline constexpr std::size_t json_depth_any = 1'024;

/// A place in a file. Both count from 1; columns are characters.
struct text_position {
  std::uint64_t line = 1;
  std::uint64_t column = 1;
};
/// Where a text ends that begins at `start`.
text_position position_after(std::string_view text, text_position start);
/// The place of the byte at `offset` in a text that begins at `start`, as in "line 4, column 23".
std::string describe_position(std::string_view text, std::size_t offset, text_position start = {});

/// Without the UTF-8 byte order mark that editors on Windows put first.
constexpr std::string_view without_byte_order_mark(std::string_view text) {
  return text.starts_with("\xEF\xBB\xBF") ? text.substr(3) : text;
}

/// "5" for "5.0", as languages without integers write it. Any other text is returned as it is.
constexpr std::string_view without_zero_fraction(std::string_view number) {
  return number.ends_with(".0") ? number.substr(0, number.size() - 2) : number;
}

/// Checks that `text` is one valid JSON document in UTF-8, nested at most depth_max deep. If not, the error
/// names line, column and cause: errc::too_large for a limit, errc::invalid_argument for the syntax. `start`:
/// where the text begins in its file. A byte order mark is refused, so that what passes can be part of
/// another document.
result<void> check_json(std::string_view text, std::size_t depth_max, text_position start = {});

/// Part of a request body.
struct json_node {
  enum class kind : std::uint8_t {
    null,
    boolean,
    number,
    string,
    array,
    object,
    vector, ///< an array of numbers: the member "vector" of any object, and each of "further_vectors"
    value   ///< the member "value" of any object, ready to be stored
  };
  kind tag = kind::null;
  bool truth = false;                  ///< of a boolean
  media_type type = media_type::bytes; ///< of a value
  std::string text;                ///< string: its characters; number: as written; value: the bytes to store
  std::vector<std::string> names;  ///< object: of its members, in order
  std::vector<json_node> children; ///< object: its members; array: its elements
  std::vector<float> numbers;      ///< of a vector: 1 to limits::vector_dimension_max, finite
};

/// The most nodes of one request body, without those inside of values. The longest form of an operation, a
/// range with every member, has 12; the rest is for what surrounds the operations.
inline constexpr std::size_t json_nodes_max = 12 * limits::operations_max + 4;

/// Parses a request body. A member "value" becomes one node: text for a string, bytes for an object with only
/// the member "base64", JSON for anything else, without the blanks before and after it. A member "vector"
/// becomes floats if it is an array, which must contain only numbers, or the base64 of float32. A byte order
/// mark is skipped. `depth_max` holds for the body without its values, and for each value by itself. Errors
/// as in check_json(), and errc::unavailable if the tree and what is made of it would take more than
/// `memory_bytes`.
result<json_node> read_json(std::string_view text, std::size_t depth_max, text_position start = {},
                            std::size_t memory_bytes = SIZE_MAX);
/// The same document without blanks between its tokens, and with the fewest escapes. Precondition:
/// check_json() accepts it.
std::string compact_json(std::string_view text);
/// The bytes of a key as append_json_bytes() writes them: a string, or an object with only the member
/// "base64". None for anything else.
std::optional<std::string> read_json_bytes(const json_node& node);

} // namespace troupe::net
