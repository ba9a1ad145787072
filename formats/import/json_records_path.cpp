// The way to an array of records inside other objects. What lies beside it is skipped, and checked only for
// its brackets.

#include "formats/import/json_paths.hpp"

namespace troupe::importer {

error json_records::misplaced(char found) const {
  const std::string why = found == '\0' ? "the file ends before the } of its object"
                          : open_objects_.empty()
                              ? "--records needs an object here; leave it out for an array of records"
                              : "this is not valid JSON";
  return refusal(net::describe_position("", 0, at_) + ": " + why);
}

/// Goes on to the value.
result<std::string> json_records::read_name() {
  std::string quoted;
  for (json_nesting nesting; quoted.empty() || nesting.in_string; skip(1)) {
    const auto c = peek();
    if (!c) return c.error();
    if (*c == '\0' || quoted.size() > bytes_max_) return misplaced(*c);
    quoted += *c;
    nesting.pass(*c);
  }
  const auto colon = peek_token();
  if (!colon) return colon.error();
  if (*colon != ':' || !net::check_json(quoted, 1)) return misplaced(*colon);
  skip(1);
  return unescaped(quoted);
}

/// Stops at the comma or bracket after it.
result<void> json_records::skip_value() {
  for (json_nesting nesting;;) {
    const auto more = peek();
    if (!more) return more.error();
    if (*more == '\0') return misplaced(*more);
    std::size_t used = 0;
    for (; used < chunk_.size(); nesting.pass(chunk_[used++])) {
      const char c = chunk_[used];
      if (nesting.depth == 0 && !nesting.in_string && (c == ',' || c == '}' || c == ']')) break;
    }
    skip(used);
    if (!chunk_.empty()) return {};
  }
}

result<bool> json_records::find_array() {
  for (;;) {
    const auto c = peek_token();
    if (!c) return c.error();
    if (open_objects_.empty() && *c == '\0') return false;
    if (open_objects_.empty() ? *c == '{' : *c == '}' || *c == ',') {
      if (*c == '{') open_objects_.push_back(0);
      if (*c == '}') open_objects_.pop_back();
      skip(1);
      continue;
    }
    if (open_objects_.empty() || *c != '"') return misplaced(*c);
    const auto name = read_name();
    if (!name) return name.error();
    const auto rest = path_below(std::string_view{path_}.substr(open_objects_.back()), *name);
    const auto value = peek_token();
    if (!value) return value.error();
    if (rest && rest->empty() && *value == '[') return true;
    if (rest && !rest->empty() && *value == '{') {
      open_objects_.push_back(path_.size() - rest->size());
      skip(1);
    } else if (auto skipped = skip_value(); !skipped) {
      return skipped.error();
    }
  }
}

} // namespace troupe::importer
