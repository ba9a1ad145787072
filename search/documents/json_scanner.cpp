#include "search/documents/json_scanner.hpp"

#include <boost/json/basic_parser_impl.hpp>
#include <cstdint>

namespace troupe::search {

namespace {

/// Receives the events of Boost.JSON's parser, keeps the path, and passes the scalars on.
struct event_handler {
  using error_code = boost::json::error_code;
  using text = boost::json::string_view;

  static constexpr std::size_t unlimited = static_cast<std::size_t>(-1);
  static constexpr std::size_t max_object_size = unlimited;
  static constexpr std::size_t max_array_size = unlimited;
  static constexpr std::size_t max_key_size = unlimited;
  static constexpr std::size_t max_string_size = unlimited;

  explicit event_handler(json_listener& to) : listener(to) {}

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
    listener.on_string(path, whole(s));
    part.clear();
    return true;
  }
  bool on_int64(std::int64_t, text s, error_code&) { return number(s); }
  bool on_uint64(std::uint64_t, text s, error_code&) { return number(s); }
  bool on_double(double, text s, error_code&) { return number(s); }
  bool on_bool(bool value, error_code&) {
    listener.on_boolean(path, value);
    return true;
  }
  bool on_null(error_code&) { return true; }
  bool on_comment_part(text, error_code&) { return true; }
  bool on_comment(text, error_code&) { return true; }

private:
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
    const auto written = whole(s);
    const auto value = parse_json_number(written);
    value ? listener.on_number(path, *value) : listener.on_string(path, written);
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
  void enter_name(std::string_view name) {
    named.back() = 1;
    names.push_back(path.size());
    if (cut_at != 0) return;
    if (names.size() > 1) path.push_back('.');
    if (path.size() + name.size() > field_bytes_max) cut_at = names.size();
    path.append(cut_at != 0 ? "…" : name);
  }

  /// Removes the name of the last member of the innermost object, if there was one.
  void leave_name() {
    if (named.back() == 0) return;
    named.back() = 0;
    if (cut_at == names.size()) cut_at = 0;
    path.resize(names.back());
    names.pop_back();
  }

  json_listener& listener;
  std::vector<char> named; ///< for each open array and object: whether the name of a member is entered
  std::string path;
  std::vector<std::size_t> names; ///< length of the path before each name on it
  std::size_t cut_at = 0;         ///< how many names there were with the one that did not fit; 0: all fit
  std::string part;
};

} // namespace

bool scan_json(std::string_view text, json_listener& listener) {
  text = without_utf8_mark(text);
  boost::json::parse_options options;
  options.max_depth = json_depth_max;
  options.allow_invalid_utf8 = true; // the caller has checked it
  boost::json::basic_parser<event_handler> parser{options, listener};
  boost::json::error_code problem;
  const auto used = parser.write_some(false, text.data(), text.size(), problem);
  return !problem && used == text.size();
}

} // namespace troupe::search
