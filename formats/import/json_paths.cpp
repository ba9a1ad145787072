#include "formats/import/json_paths.hpp"

#include "formats/json/parts.hpp"

#include <algorithm>

namespace troupe::importer {

namespace {

constexpr std::size_t searched_depth_max = 8;

std::optional<std::string_view> value_below(std::string_view json, std::string_view path) {
  if (path.empty()) return json;
  std::optional<std::string_view> found;
  json_cursor in{json};
  if (in.sees('{'))
    in.elements([&] {
      const auto rest = path_below(path, unescaped(in.name()));
      const auto value = in.value();
      if (rest) found = value_below(value, *rest);
      return !found;
    });
  return found;
}

struct array_place {
  std::string path;
  std::size_t bytes = 0;
};

/// Empty if the text is cut off in it.
std::string next_name(json_cursor& in) {
  const auto quoted = in.name();
  return in.failed() ? std::string{} : unescaped(quoted);
}

void find_arrays(json_cursor& in, const std::string& above, std::size_t depth, array_place& largest) {
  in.elements([&] {
    const auto path = above + next_name(in);
    if (in.sees('{') && depth < searched_depth_max) {
      find_arrays(in, path + ".", depth + 1, largest);
      return true;
    }
    auto inside = in;
    const bool has_objects = inside.take('[') && (inside.blanks(), inside.sees('{'));
    if (const auto bytes = in.value().size(); has_objects && bytes > largest.bytes) largest = {path, bytes};
    return true;
  });
}

} // namespace

std::optional<std::string_view> path_below(std::string_view path, std::string_view name) {
  if (path == name) return std::string_view{};
  if (path.size() <= name.size() + 1 || !path.starts_with(name) || path[name.size()] != '.')
    return std::nullopt;
  return path.substr(name.size() + 1);
}

std::string_view plain_path(std::string_view path) {
  for (const std::string_view before : {"$.", "."})
    if (path.starts_with(before) && path != before) path.remove_prefix(before.size());
  for (const std::string_view after : {"[]", "[*]"})
    if (path.ends_with(after) && path != after) path.remove_suffix(after.size());
  return path;
}

std::optional<std::string_view> value_at(const std::vector<json_member>& members, std::string_view path) {
  auto whole = std::ranges::find(members, path, &json_member::name);
  if (whole == members.end())
    whole = std::ranges::find_if(members, [&](const json_member& one) { return same_name(one.name, path); });
  if (whole != members.end()) return whole->value;
  for (const auto& member : members)
    if (const auto rest = path_below(path, member.name))
      if (const auto found = value_below(member.value, *rest)) return found;
  return std::nullopt;
}

std::string cell_text_of(std::optional<std::string_view> json) {
  if (!json || json == "null") return {};
  return net::json_as_text(*json);
}

std::string largest_array_in(std::string_view object) {
  array_place largest;
  json_cursor in{object};
  if (in.sees('{')) find_arrays(in, "", 0, largest);
  return largest.path;
}

bool begins_feature_collection(std::string_view head) {
  json_cursor in{trimmed(head)};
  bool has_type = false;
  bool found = false;
  if (in.sees('{'))
    in.elements([&] {
      const auto name = next_name(in);
      const bool is_array = in.sees('[');
      const auto value = in.value();
      has_type = has_type || (name == "type" && value == "\"FeatureCollection\"");
      // Programs that sort the names put "type" last.
      found = name == "features" && is_array &&
              (has_type || value.find("\"geometry\"") != std::string_view::npos);
      return !found && name != "id"; // with an id it is a record itself
    });
  return found;
}

} // namespace troupe::importer
