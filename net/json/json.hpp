#pragma once

// JSON input.
//
// Boost.JSON checks a request body, which then becomes a small tree. JSON values to be stored are copied from
// the body byte for byte: numbers of any size, escapes and blanks stay as the client wrote them, as in the
// body of a PUT. The tree keeps repeated names of an object, for its reader to refuse.

#include "base/result.hpp"
#include "command/transaction.hpp"

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::net {

/// No stored value is nested deeper. For checks of responses.
inline constexpr std::size_t json_depth_any = 1'024;

/// Checks that `text` is one valid JSON document in UTF-8, nested at most depth_max deep.
/// errc::invalid_argument if not.
result<void> check_json(std::string_view text, std::size_t depth_max);

/// Part of a request body.
struct json_node {
  enum class kind : std::uint8_t {
    null,
    boolean,
    number,
    string,
    array,
    object,
    vector, ///< an array of numbers: the member "vector" of any object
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

/// The most nodes of one request body, without those inside of values.
inline constexpr std::size_t json_nodes_max = 600'000;

/// Parses a request body. A member "value" becomes one node: text for a string, bytes for an object with only
/// the member "base64", JSON for anything else, without the blanks before and after it. A member "vector"
/// that is an array becomes floats and must contain only numbers. errc::invalid_argument says what is wrong
/// and, if the text is not JSON, at which byte.
result<json_node> read_json(std::string_view text, std::size_t depth_max);
/// The same document without blanks between its tokens, and with the fewest escapes. Precondition:
/// check_json() accepts it.
std::string compact_json(std::string_view text);
/// The bytes of a key as append_json_bytes() writes them: a string, or an object with only the member
/// "base64". None for anything else.
std::optional<std::string> read_json_bytes(const json_node& node);

} // namespace troupe::net
