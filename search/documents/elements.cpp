#include "search/documents/elements.hpp"

#include "search/documents/json_scanner.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Returns whether `inner` names a field within `outer`.
bool is_inner_path(std::string_view inner, std::string_view outer) {
  return inner.size() > outer.size() && inner.starts_with(outer) && inner[outer.size()] == '.';
}

} // namespace

element_reader::element_reader(std::string_view path, std::span<const std::string_view> fields)
    : path_(path) {
  for (const auto field : fields)
    fields_.push_back(field.substr(std::min(field.size(), path.size() + 1)));
}

void element_reader::any_element(std::string_view json, const test& fits) {
  in_ = json_cursor{without_utf8_mark(json)};
  in_.blanks();
  fits_ = &fits;
  members_.clear();
  read_value(path_);
}

bool element_reader::read_value(std::optional<std::string_view> rest) {
  // Arrays may be nested to any depth, so they are only counted.
  std::size_t arrays = 0;
  do {
    if (in_.take('[')) {
      ++arrays;
    } else if (in_.take(']')) {
      --arrays;
    } else if (in_.sees('{')) {
      if (!read_object(rest)) return false;
    } else if (!in_.take(',')) {
      in_.value();
    }
    in_.blanks();
  } while (arrays > 0 && !in_.failed());
  return !in_.failed();
}

bool element_reader::read_object(std::optional<std::string_view> rest) {
  const auto first = members_.size();
  if (!in_.elements([&] { return read_member(rest); })) return false;
  if (members_.size() == first && rest) return true;
  element_.assign(opening_).append("{").append(members_, std::min(first + 1, members_.size()));
  element_.append(depth_ + 1, '}');
  members_.resize(first);
  return !(*fits_)(element_);
}

bool element_reader::read_member(std::optional<std::string_view> rest) {
  const auto begin = in_.place();
  const auto quoted = in_.name();
  if (in_.failed()) return false;
  const auto escaped = quoted.contains('\\') ? unescaped(quoted) : std::string{};
  const auto name = escaped.empty() ? quoted.substr(1, quoted.size() - 2) : std::string_view{escaped};
  if (rest && (name == *rest || is_inner_path(*rest, name))) {
    const auto outer = opening_.size();
    opening_.append("{").append(in_.since(begin));
    ++depth_;
    const bool goes_on =
        read_value(name == *rest ? std::nullopt : std::optional{rest->substr(name.size() + 1)});
    --depth_;
    opening_.resize(outer);
    return goes_on;
  }
  in_.value();
  if (rest ? is_inner_path(name, *rest) : is_wanted(name)) (members_ += ',') += in_.since(begin);
  return true;
}

bool element_reader::is_wanted(std::string_view name) const {
  return fields_.empty() || std::ranges::any_of(fields_, [&](std::string_view field) {
           return field == name || is_inner_path(field, name) || is_inner_path(name, field);
         });
}

} // namespace troupe::search
