#include "search/documents/elements.hpp"

#include "base/json_cursor.hpp"
#include "search/documents/json_scanner.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Returns whether `inner` names a field within `outer`.
bool is_inner_path(std::string_view inner, std::string_view outer) {
  return inner.size() > outer.size() && inner.starts_with(outer) && inner[outer.size()] == '.';
}

class element_reader {
public:
  element_reader(std::string_view json, std::string_view path, std::span<const std::string_view> fields,
                 const std::function<void(std::string_view)>& use)
      : in_(json), path_(path), fields_(fields), use_(use) {
    in_.blanks();
  }

  /// Passes over a value. `rest` is the path from there to the elements, and none if they are there.
  void read(std::optional<std::string_view> rest) {
    if (!in_.sees('[') && !in_.sees('{')) {
      in_.value();
      return;
    }
    const bool is_array = in_.sees('[');
    std::string members;
    in_.elements([&] {
      is_array ? read(rest) : read_member(rest, members);
      return true;
    });
    if (members.empty()) return;
    members.front() = '{';
    use_(members.insert(0, opening_).append(depth_ + 1, '}'));
  }

private:
  /// Appends a comma and the member to `members` if it belongs to an element.
  void read_member(std::optional<std::string_view> rest, std::string& members) {
    const auto quoted = in_.name();
    if (in_.failed()) return;
    const auto escaped = quoted.contains('\\') ? unescaped(quoted) : std::string{};
    const auto name = escaped.empty() ? quoted.substr(1, quoted.size() - 2) : std::string_view{escaped};
    if (rest && (name == *rest || is_inner_path(*rest, name))) {
      const auto outer = opening_.size();
      opening_.append("{").append(quoted).append(":");
      ++depth_;
      read(name == *rest ? std::nullopt : std::optional{rest->substr(name.size() + 1)});
      --depth_;
      opening_.resize(outer);
      return;
    }
    const auto value = in_.value();
    if (rest ? is_inner_path(name, *rest) : is_wanted(name))
      members.append(",").append(quoted).append(":").append(value);
  }

  bool is_wanted(std::string_view name) const {
    return fields_.empty() || std::ranges::any_of(fields_, [&](std::string_view field) {
             field.remove_prefix(std::min(field.size(), path_.size() + 1));
             return field == name || is_inner_path(field, name) || is_inner_path(name, field);
           });
  }

  json_cursor in_;
  std::string_view path_;
  std::span<const std::string_view> fields_;
  const std::function<void(std::string_view)>& use_;
  std::string opening_;   ///< opens the objects around the current value: {"order":{"items":
  std::size_t depth_ = 0; ///< how many those are
};

} // namespace

void each_element(std::string_view json, std::string_view path, std::span<const std::string_view> fields,
                  const std::function<void(std::string_view)>& use) {
  element_reader{without_utf8_mark(json), path, fields, use}.read(path);
}

} // namespace troupe::search
