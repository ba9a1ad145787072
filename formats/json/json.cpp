#include "formats/json/json.hpp"

#include "base/floats.hpp"
#include "base/json_cursor.hpp"
#include "base/utf8.hpp"
#include "command/limits.hpp"
#include "formats/json/text.hpp"

#include <absl/strings/ascii.h>
#include <absl/strings/numbers.h>
#include <boost/json/basic_parser_impl.hpp>

#include <algorithm>
#include <charconv>
#include <cmath>
#include <cstdint>
#include <cstring>
#include <optional>

namespace troupe::net {

namespace {

namespace json = boost::json;
using json::error_code;
using boost_view = json::string_view;

constexpr std::size_t unlimited = static_cast<std::size_t>(-1);

/// Accepts every valid document.
struct checker {
  static constexpr std::size_t max_object_size = unlimited;
  static constexpr std::size_t max_array_size = unlimited;
  static constexpr std::size_t max_key_size = unlimited;
  static constexpr std::size_t max_string_size = unlimited;

  bool on_document_begin(error_code&) { return true; }
  bool on_document_end(error_code&) { return true; }
  bool on_object_begin(error_code&) { return true; }
  bool on_object_end(std::size_t, error_code&) { return true; }
  bool on_array_begin(error_code&) { return true; }
  bool on_array_end(std::size_t, error_code&) { return true; }
  bool on_key_part(boost_view, std::size_t, error_code&) { return true; }
  bool on_key(boost_view, std::size_t, error_code&) { return true; }
  bool on_string_part(boost_view, std::size_t, error_code&) { return true; }
  bool on_string(boost_view, std::size_t, error_code&) { return true; }
  bool on_number_part(boost_view, error_code&) { return true; }
  bool on_int64(std::int64_t, boost_view, error_code&) { return true; }
  bool on_uint64(std::uint64_t, boost_view, error_code&) { return true; }
  bool on_double(double, boost_view, error_code&) { return true; }
  bool on_bool(bool, error_code&) { return true; }
  bool on_null(error_code&) { return true; }
  bool on_comment_part(boost_view, error_code&) { return true; }
  bool on_comment(boost_view, error_code&) { return true; }
};

/// What stands in {"base64":"..."}. None when the value is anything else.
std::optional<std::string> only_base64(std::string_view value) {
  json_cursor in{value};
  if (!in.take('{')) return std::nullopt;
  in.blanks();
  if (!in.sees('"') || unescaped(in.name()) != "base64" || !in.sees('"')) return std::nullopt;
  const auto encoded = in.string();
  in.blanks();
  return in.sees('}') ? std::optional{unescaped(encoded)} : std::nullopt;
}

/// Builds the tree of a text that check_json() has accepted.
class tree_reader {
public:
  /// `may_be_too_deep`: the text as a whole is nested deeper than depth_max, so its values have to be
  /// checked.
  tree_reader(std::string_view text, std::size_t depth_max, bool may_be_too_deep, std::size_t memory_bytes)
      : cursor_(text), depth_max_(depth_max), may_be_too_deep_(may_be_too_deep), memory_bytes_(memory_bytes) {
  }

  /// Reads the next value. False when it breaks a rule of request bodies. Recursive, at most depth_max deep.
  /// `depth`: the arrays and objects around it.
  bool read(json_node& node, std::size_t depth = 0) {
    if (!count()) return false;
    cursor_.blanks();
    if (cursor_.sees('{') || cursor_.sees('[')) {
      if (depth == depth_max_) return too_deep("the body");
      return cursor_.sees('{') ? read_object(node, depth + 1) : read_array(node, depth + 1);
    }
    const auto text = cursor_.sees('"') ? checked_string() : cursor_.value();
    const char first = text.front();
    if (first == '"') {
      node.tag = json_node::kind::string;
      node.text = unescaped(text);
      return true;
    }
    node.tag = first == 'n'                   ? json_node::kind::null
               : first == 't' || first == 'f' ? json_node::kind::boolean
                                              : json_node::kind::number;
    node.truth = first == 't';
    if (node.tag == json_node::kind::number) node.text = text;
    return true;
  }

  const error& failure() const { return failure_; }
  /// Of the first byte that was not read.
  std::size_t offset() const { return cursor_.place(); }

private:
  bool fail(std::string why, errc code = errc::invalid_argument) {
    failure_ = {code, std::move(why)};
    return false;
  }
  bool too_deep(const std::string& what) {
    return fail(what + " has more than " + std::to_string(depth_max_) + " levels", errc::too_large);
  }
  bool count() {
    // With its name, the spare capacity of arrays, and its share of an operation.
    constexpr std::size_t node_bytes = 3 * sizeof(json_node);
    if (++nodes_ * node_bytes > memory_bytes_)
      return fail("the memory limit leaves no room for a body of more than " + std::to_string(nodes_ - 1) +
                      " elements",
                  errc::unavailable);
    return nodes_ <= json_nodes_max ||
           fail("the body has more than " + std::to_string(json_nodes_max) + " elements", errc::too_large);
  }

  /// A long one, such as a vector in base64, mostly has no escapes, and then its end is quickly found.
  std::string_view checked_string() {
    const auto rest = cursor_.rest();
    const auto end = rest.find('"', 1);
    return rest[end - 1] == '\\' ? cursor_.string() : cursor_.skip(end + 1);
  }

  bool read_object(json_node& node, std::size_t depth) {
    node.tag = json_node::kind::object;
    return cursor_.elements([&] {
      const auto& name = node.names.emplace_back(unescaped(cursor_.name()));
      const bool is_array = cursor_.sees('[');
      auto& member = node.children.emplace_back();
      if (name == "vector" && cursor_.sees('{')) return read(member, depth) && unpack_vector(member);
      return name == "value"                         ? read_value(member)
             : name == "vector" && is_array          ? read_vector(member)
             : name == "further_vectors" && is_array ? read_vectors(member, depth)
                                                     : read(member, depth);
    });
  }

  bool read_array(json_node& node, std::size_t depth) {
    node.tag = json_node::kind::array;
    return cursor_.elements([&] { return read(node.children.emplace_back(), depth); });
  }

  bool read_value(json_node& node) {
    if (!count()) return false;
    node.tag = json_node::kind::value;
    const auto text = cursor_.value();
    if (may_be_too_deep_ && !check_json(text, depth_max_)) return too_deep("a value");
    if (text.starts_with('"')) {
      node.type = media_type::text;
      node.text = unescaped(text);
    } else if (const auto encoded = only_base64(text)) {
      auto bytes = from_base64(*encoded);
      if (!bytes) return fail("\"base64\" is not valid base64");
      node.type = media_type::bytes;
      node.text = *std::move(bytes);
    } else {
      node.type = media_type::json;
      node.text = text;
    }
    return true;
  }

  bool read_vector(json_node& node) {
    if (!count()) return false;
    node.tag = json_node::kind::vector;
    const bool is_read = cursor_.elements([&] {
      // The syntax was checked, so the conversion alone finds the end of the number.
      const auto rest = cursor_.rest();
      float number = 0;
      const auto [end, failed] = std::from_chars(rest.begin(), rest.end(), number);
      const auto text = cursor_.skip(static_cast<std::size_t>(end - rest.begin()));
      if (text.empty()) return fail("\"vector\" holds something that is not a number");
      // from_chars also refuses what rounds to 0.
      if (failed != std::errc{} &&
          (!absl::SimpleAtof({text.data(), text.size()}, &number) || !std::isfinite(number)))
        return fail("\"vector\" holds a number that is too large", errc::too_large);
      node.numbers.push_back(number);
      return is_dimension(node.numbers.size());
    });
    return is_read && is_dimension(node.numbers.size());
  }

  bool is_dimension(std::size_t size) {
    if (size == 0) return fail("\"vector\" is empty");
    return size <= limits::vector_dimension_max ||
           fail("\"vector\" holds more than " + std::to_string(limits::vector_dimension_max) + " numbers",
                errc::too_large);
  }

  /// Makes a vector of {"base64": ...}. Another object stays, for its reader to judge.
  bool unpack_vector(json_node& node) {
    if (node.names.size() != 1 || node.names.front() != "base64") return true;
    const auto bytes = read_json_bytes(node);
    if (!bytes || bytes->size() % sizeof(float) != 0)
      return fail("\"vector\" is not the base64 of little-endian float32, with 4 bytes for each number");
    if (!is_dimension(bytes->size() / sizeof(float))) return false;
    node = {};
    node.tag = json_node::kind::vector;
    node.numbers.resize(bytes->size() / sizeof(float));
    std::memcpy(node.numbers.data(), bytes->data(), bytes->size());
    return std::isfinite(largest_magnitude(node.numbers)) ||
           fail("\"vector\" holds a number that is not finite; is it little-endian float32?");
  }

  bool read_vectors(json_node& node, std::size_t depth) {
    node.tag = json_node::kind::array;
    return cursor_.elements([&] {
      auto& row = node.children.emplace_back();
      return (cursor_.sees('[') ? read_vector(row) : read(row, depth) && unpack_vector(row)) &&
             (row.tag == json_node::kind::vector ||
              fail("\"further_vectors\" holds something that is not an array or {\"base64\": ...}"));
    });
  }

  json_cursor cursor_;
  std::size_t depth_max_;
  bool may_be_too_deep_;
  std::size_t memory_bytes_;
  std::size_t nodes_ = 0;
  error failure_;
};

/// The parser calls nearly everything a syntax error, so a message shows a few characters on both sides of
/// its place, on one line. Few, because a body may hold a password.
std::string text_around(std::string_view text, std::size_t offset) {
  constexpr std::size_t bytes_before = 8;
  constexpr std::size_t bytes_after = 4;
  const auto begin = cut_utf8(text, offset - std::min(offset, bytes_before)).size();
  std::string shown{cut_utf8(text, offset + bytes_after).substr(begin)};
  std::ranges::replace_if(shown, absl::ascii_iscntrl, ' ');
  return shown;
}

} // namespace

text_position position_after(std::string_view text, text_position start) {
  auto place = start;
  for (const char c : text) {
    if (c == '\n')
      place = {place.line + 1, 1};
    else if ((c & 0xC0) != 0x80)
      ++place.column;
  }
  return place;
}

std::string describe_position(std::string_view text, std::size_t offset, text_position start) {
  const auto place = position_after(text.substr(0, offset), start);
  return "line " + std::to_string(place.line) + ", column " + std::to_string(place.column);
}

result<void> check_json(std::string_view text, std::size_t depth_max, text_position start) {
  json::parse_options options;
  options.max_depth = depth_max;
  json::basic_parser<checker> parser{options};
  error_code ec;
  const auto used = parser.write_some(false, text.data(), text.size(), ec);
  if (!ec && used == text.size()) return {};
  const auto at = " at " + describe_position(text, used, start) + ": ";
  if (ec == json::error::too_deep)
    return error{errc::too_large, "the JSON exceeds a limit" + at + "more than " + std::to_string(depth_max) +
                                      " arrays and objects are nested"};
  if (ec == json::error::exponent_overflow)
    return error{errc::too_large, "the JSON exceeds a limit" + at + ec.message()};
  const auto cause = text.empty() ? "the text is empty"
                     : !is_utf8(text)
                         ? "the text is not UTF-8"
                         : (ec ? ec.message() : "extra data") + " near: " + text_around(text, used);
  return error{errc::invalid_argument, "not valid JSON" + at + cause};
}

result<json_node> read_json(std::string_view text, std::size_t depth_max, text_position start,
                            std::size_t memory_bytes) {
  text = without_byte_order_mark(text);
  const auto shallow = check_json(text, depth_max, start);
  if (!shallow) {
    // Body and value may each be depth_max deep. Beyond both, the first error names the limit that holds.
    const auto deep = check_json(text, 2 * depth_max, start);
    if (!deep) return deep.error().code == errc::too_large ? shallow.error() : deep.error();
  }
  tree_reader reader{text, depth_max, !shallow, memory_bytes};
  json_node root;
  if (reader.read(root)) return root;
  return error{reader.failure().code,
               reader.failure().detail + " (before " + describe_position(text, reader.offset(), start) + ")"};
}

std::string compact_json(std::string_view text) {
  std::string compact;
  json_cursor in{text};
  for (in.blanks(); in.place() < text.size(); in.blanks()) {
    if (const char next = text[in.place()]; next == '"') {
      append_json_string(compact, unescaped(in.string()));
    } else {
      compact += next;
      in.take(next);
    }
  }
  return compact;
}

std::optional<std::string> read_json_bytes(const json_node& node) {
  if (node.tag == json_node::kind::string) return node.text;
  if (node.tag != json_node::kind::object || node.names.size() != 1 || node.names.front() != "base64" ||
      node.children.front().tag != json_node::kind::string)
    return std::nullopt;
  return from_base64(node.children.front().text);
}

} // namespace troupe::net
