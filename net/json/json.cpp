#include "net/json/json.hpp"

#include "base/utf8.hpp"
#include "command/limits.hpp"
#include "net/json/mistake.hpp"
#include "net/json/text.hpp"

#include <absl/strings/numbers.h>
#include <boost/json/basic_parser_impl.hpp>

#include <charconv>
#include <cmath>
#include <cstdint>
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

/// The code point of `\u` and what `rest` begins with: four digits, or those of a surrogate pair. Removes it
/// from `rest`.
char32_t take_code_point(std::string_view& rest) {
  const auto take_unit = [&] {
    std::uint32_t unit = 0;
    std::from_chars(rest.data(), rest.data() + 4, unit, 16);
    rest.remove_prefix(4);
    return unit;
  };
  const char32_t first = take_unit();
  if (first < 0xD800 || first > 0xDFFF) return first;
  rest.remove_prefix(2); // the `\u` of the second half
  return 0x10000 + ((first - 0xD800) << 10) + (take_unit() - 0xDC00);
}

/// The characters of a string; `inside` is what stands between its quotes.
std::string unescaped(std::string_view inside) {
  std::string text;
  for (;;) {
    const auto backslash = inside.find('\\');
    text += inside.substr(0, backslash);
    if (backslash == std::string_view::npos) return text;
    const char kind = inside[backslash + 1];
    inside.remove_prefix(backslash + 2);
    switch (kind) {
    case 'b': text += '\b'; break;
    case 'f': text += '\f'; break;
    case 'n': text += '\n'; break;
    case 'r': text += '\r'; break;
    case 't': text += '\t'; break;
    case 'u': append_utf8(take_code_point(inside), text); break;
    default: text += kind; // a quote, a slash or a backslash
    }
  }
}

/// Moves through a text that check_json() has accepted, so it expects no mistakes.
class json_cursor {
public:
  explicit json_cursor(std::string_view text) : text_(text) {}

  /// The first character of the next token, which stays the next one.
  char next() {
    while (is_blank(text_[at_]))
      ++at_;
    return text_[at_];
  }
  void skip() { ++at_; }
  std::size_t offset() const { return at_; }
  /// Whether nothing but blanks is left.
  bool at_end() {
    while (at_ < text_.size() && is_blank(text_[at_]))
      ++at_;
    return at_ == text_.size();
  }
  /// Passes over a comma, if one is next.
  void skip_comma() {
    if (next() == ',') skip();
  }

  /// Passes over a string, which is next, and returns what stands between its quotes.
  std::string_view string() {
    const auto begin = ++at_;
    for (;;) {
      const auto quote = text_.find('"', at_);
      at_ = quote + 1;
      auto escapes = quote; // where the backslashes before the quote begin
      while (escapes > begin && text_[escapes - 1] == '\\')
        --escapes;
      if ((quote - escapes) % 2 == 0) return text_.substr(begin, quote - begin);
    }
  }

  /// Passes over a whole value, which is next, and returns its text.
  std::string_view value() {
    const auto begin = at_;
    std::size_t depth = 0;
    do {
      switch (text_[at_]) {
      case '"': string(); break;
      case '{':
      case '[':
        ++depth;
        ++at_;
        break;
      case '}':
      case ']':
        --depth;
        ++at_;
        break;
      default:
        while (++at_ < text_.size() && !ends_scalar(text_[at_])) {
        }
      }
    } while (depth > 0);
    return text_.substr(begin, at_ - begin);
  }

private:
  static constexpr bool is_blank(char c) { return c == ' ' || c == '\n' || c == '\r' || c == '\t'; }
  static constexpr bool ends_scalar(char c) {
    return is_blank(c) || c == ',' || c == '"' || c == '[' || c == ']' || c == '{' || c == '}';
  }

  std::string_view text_;
  std::size_t at_ = 0;
};

/// What stands in {"base64":"..."}. None when the value is anything else.
std::optional<std::string> only_base64(std::string_view value) {
  if (!value.starts_with('{')) return std::nullopt;
  json_cursor cursor{value};
  cursor.skip();
  if (cursor.next() != '"' || unescaped(cursor.string()) != "base64") return std::nullopt;
  cursor.next();
  cursor.skip(); // the colon
  if (cursor.next() != '"') return std::nullopt;
  const auto encoded = cursor.string();
  if (cursor.next() != '}') return std::nullopt;
  return unescaped(encoded);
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
    const char first = cursor_.next();
    if (depth == depth_max_ && (first == '{' || first == '[')) return too_deep("the body");
    switch (first) {
    case '{': return read_object(node, depth + 1);
    case '[': return read_array(node, depth + 1);
    case '"':
      node.tag = json_node::kind::string;
      node.text = unescaped(cursor_.string());
      return true;
    }
    const auto text = cursor_.value();
    node.tag = first == 'n'                   ? json_node::kind::null
               : first == 't' || first == 'f' ? json_node::kind::boolean
                                              : json_node::kind::number;
    node.truth = first == 't';
    if (node.tag == json_node::kind::number) node.text = text;
    return true;
  }

  const error& failure() const { return failure_; }
  /// Of the first byte that was not read.
  std::size_t offset() const { return cursor_.offset(); }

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

  bool read_object(json_node& node, std::size_t depth) {
    node.tag = json_node::kind::object;
    cursor_.skip();
    for (; cursor_.next() != '}'; cursor_.skip_comma()) {
      const auto& name = node.names.emplace_back(unescaped(cursor_.string()));
      cursor_.next();
      cursor_.skip(); // the colon
      const bool is_array = cursor_.next() == '[';
      auto& member = node.children.emplace_back();
      if (!(name == "value"                         ? read_value(member)
            : name == "vector" && is_array          ? read_vector(member)
            : name == "further_vectors" && is_array ? read_vectors(member)
                                                    : read(member, depth)))
        return false;
    }
    cursor_.skip();
    return true;
  }

  bool read_array(json_node& node, std::size_t depth) {
    node.tag = json_node::kind::array;
    cursor_.skip();
    for (; cursor_.next() != ']'; cursor_.skip_comma())
      if (!read(node.children.emplace_back(), depth)) return false;
    cursor_.skip();
    return true;
  }

  bool read_value(json_node& node) {
    if (!count()) return false;
    node.tag = json_node::kind::value;
    const auto text = cursor_.value();
    if (may_be_too_deep_ && !check_json(text, depth_max_)) return too_deep("a value");
    if (text.starts_with('"')) {
      node.type = media_type::text;
      node.text = unescaped(text.substr(1, text.size() - 2));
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
    cursor_.skip();
    for (; cursor_.next() != ']'; cursor_.skip_comma()) {
      const auto text = cursor_.value();
      if (text.front() != '-' && (text.front() < '0' || text.front() > '9'))
        return fail("\"vector\" holds something that is not a number");
      float number = 0;
      if (!absl::SimpleAtof({text.data(), text.size()}, &number) || !std::isfinite(number))
        return fail("\"vector\" holds a number that is too large", errc::too_large);
      if (node.numbers.size() == limits::vector_dimension_max)
        return fail("\"vector\" holds more than " + std::to_string(limits::vector_dimension_max) + " numbers",
                    errc::too_large);
      node.numbers.push_back(number);
    }
    cursor_.skip();
    return !node.numbers.empty() || fail("\"vector\" is empty");
  }

  bool read_vectors(json_node& node) {
    node.tag = json_node::kind::array;
    cursor_.skip();
    for (; cursor_.next() != ']'; cursor_.skip_comma()) {
      if (cursor_.next() != '[') return fail("\"further_vectors\" holds something that is not an array");
      if (!read_vector(node.children.emplace_back())) return false;
    }
    cursor_.skip();
    return true;
  }

  json_cursor cursor_;
  std::size_t depth_max_;
  bool may_be_too_deep_;
  std::size_t memory_bytes_;
  std::size_t nodes_ = 0;
  error failure_;
};

} // namespace

std::string describe_position(std::string_view text, std::size_t offset, text_position start) {
  auto place = start;
  for (const char c : text.substr(0, offset)) {
    if (c == '\n')
      place = {place.line + 1, 1};
    else if ((c & 0xC0) != 0x80)
      ++place.column;
  }
  return "line " + std::to_string(place.line) + ", column " + std::to_string(place.column);
}

result<void> check_json(std::string_view text, std::size_t depth_max, text_position start) {
  json::parse_options options;
  options.max_depth = depth_max;
  json::basic_parser<checker> parser{options};
  error_code ec;
  const auto used = parser.write_some(false, text.data(), text.size(), ec);
  if (!ec && used == text.size()) return {};
  // The parser has limits of its own, such as that on exponents.
  const auto mistake = find_json_mistake(text, depth_max).value_or(json_mistake{used, ec.message(), true});
  const auto why = describe_position(text, mistake.offset, start) + ": " + mistake.cause;
  if (mistake.is_limit) return error{errc::too_large, "the JSON exceeds a limit at " + why};
  return error{errc::invalid_argument, "not valid JSON at " + why};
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
  for (json_cursor cursor{text}; !cursor.at_end();) {
    if (cursor.next() == '"') {
      append_json_string(compact, unescaped(cursor.string()));
    } else {
      compact += cursor.next();
      cursor.skip();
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
