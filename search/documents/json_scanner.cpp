#include "search/documents/json_scanner.hpp"

#include <boost/json/basic_parser_impl.hpp>
#include <cstdint>

namespace troupe::search {

namespace {

/// Receives the events of Boost.JSON's parser, keeps the path, and passes scalars within the limits on.
struct event_handler {
  using error_code = boost::json::error_code;
  using text = boost::json::string_view;

  static constexpr std::size_t unlimited = static_cast<std::size_t>(-1);
  static constexpr std::size_t max_object_size = unlimited;
  static constexpr std::size_t max_array_size = unlimited;
  static constexpr std::size_t max_key_size = unlimited;
  static constexpr std::size_t max_string_size = unlimited;

  event_handler(const json_limits& with, json_listener& to) : limits(with), listener(to) {}

  bool on_document_begin(error_code&) { return true; }
  bool on_document_end(error_code&) { return true; }
  bool on_object_begin(error_code&) { return open(); }
  bool on_object_end(std::size_t, error_code&) { return close(); }
  bool on_array_begin(error_code&) { return open(); }
  bool on_array_end(std::size_t, error_code&) { return close(); }

  // Names, strings and numbers with escapes or across a buffer arrive in parts.
  bool on_key_part(text s, std::size_t, error_code&) { return keep(s); }
  bool on_string_part(text s, std::size_t, error_code&) { return keep(s); }
  bool on_number_part(text s, error_code&) { return keep(s); }

  bool on_key(text s, std::size_t, error_code&) {
    leave_name();
    enter_name(whole(s));
    part.clear();
    return true;
  }
  bool on_string(text s, std::size_t, error_code&) {
    reported() ? listener.on_string(path, whole(s)) : listener.on_omitted();
    part.clear();
    return true;
  }
  bool on_int64(std::int64_t, text s, error_code&) { return number(s); }
  bool on_uint64(std::uint64_t, text s, error_code&) { return number(s); }
  bool on_double(double, text s, error_code&) { return number(s); }
  bool on_bool(bool value, error_code&) {
    reported() ? listener.on_boolean(path, value) : listener.on_omitted();
    return true;
  }
  bool on_null(error_code&) { return true; }
  bool on_comment_part(text, error_code&) { return true; }
  bool on_comment(text, error_code&) { return true; }

private:
  /// Whether scalars at this place are within the limits.
  bool reported() const { return named.size() <= limits.depth_max && too_long == 0; }

  bool keep(text s) {
    part.append(s.data(), s.size());
    return true;
  }
  std::string_view whole(text s) {
    if (part.empty()) return {s.data(), s.size()};
    part.append(s.data(), s.size());
    return part;
  }
  /// Converts the text itself: the parser's own double can differ in the last bit.
  bool number(text s) {
    const auto value = reported() ? parse_json_number(whole(s)) : std::nullopt;
    value ? listener.on_number(path, *value) : listener.on_omitted();
    part.clear();
    return true;
  }

  bool open() {
    named.push_back(0);
    return true;
  }
  bool close() {
    leave_name();
    named.pop_back();
    return true;
  }
  /// Names within the limits extend the path; others are only counted.
  void enter_name(std::string_view name) {
    named.back() = 1;
    if (named.size() > limits.depth_max) return;
    const auto dot = names.empty() ? 0U : 1U;
    if (too_long > 0 || path.size() + dot + name.size() > limits.path_bytes_max) {
      ++too_long;
      return;
    }
    names.push_back(path.size());
    if (dot != 0) path.push_back('.');
    path.append(name);
  }
  /// Removes the name of the last member of the innermost object, if there was one.
  void leave_name() {
    if (named.back() == 0) return;
    named.back() = 0;
    if (named.size() > limits.depth_max) return;
    if (too_long > 0) {
      --too_long;
      return;
    }
    path.resize(names.back());
    names.pop_back();
  }

  json_limits limits;
  json_listener& listener;
  std::vector<char> named; ///< for each open array and object: whether the name of a member is entered
  std::string path;
  std::vector<std::size_t> names; ///< length of the path before each name on it
  std::size_t too_long = 0;       ///< entered names that do not fit in path_bytes_max
  std::string part;
};

} // namespace

bool scan_json(std::string_view text, const json_limits& limits, json_listener& listener) {
  boost::json::parse_options options;
  options.max_depth = json_nesting_max;
  options.allow_invalid_utf8 = true; // the caller has checked it
  boost::json::basic_parser<event_handler> parser{options, limits, listener};
  boost::json::error_code problem;
  const auto used = parser.write_some(false, text.data(), text.size(), problem);
  return !problem && used == text.size();
}

} // namespace troupe::search
