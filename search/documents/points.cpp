#include "search/documents/points.hpp"

#include "base/ascii.hpp"
#include "base/json_cursor.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Imported tables may have numbers as strings.
std::optional<double> degrees_in(std::string_view json) {
  if (json.size() > 2 && json.front() == '"') json = json.substr(1, json.size() - 2);
  const auto number = is_json_number(json) ? parse_json_number(json) : std::nullopt;
  return number ? std::optional{number->nearest} : std::nullopt;
}

std::optional<grid_point> point_of(std::optional<double> lat, std::optional<double> lng) {
  if (!lat || !lng || std::abs(*lat) > 90 || std::abs(*lng) > 180) return std::nullopt;
  return grid_point::of_degrees(*lat, *lng);
}

/// Reads "48.1,11.5", with the latitude first, as maps and the parameter `near` write it.
std::optional<grid_point> point_in_text(std::string_view text) {
  const auto comma = text.find(',');
  if (comma == std::string_view::npos) return std::nullopt;
  return point_of(degrees_in(ascii::trimmed(text.substr(0, comma))),
                  degrees_in(ascii::trimmed(text.substr(comma + 1))));
}

/// {"lat","lng"} or a GeoJSON point. Precondition: `json` is an object.
std::optional<grid_point> point_in(std::string_view json) {
  json_cursor in{json};
  std::optional<double> lat, lng;
  std::vector<std::optional<double>> position;
  bool is_point = false;
  in.elements([&] {
    const auto name = unescaped(in.name());
    if (name == "coordinates" && in.sees('['))
      return in.elements([&] {
        position.push_back(degrees_in(in.value()));
        return true;
      });
    const auto value = in.value();
    if (name == "lat" || name == "latitude") lat = degrees_in(value);
    if (name == "lng" || name == "lon" || name == "longitude") lng = degrees_in(value);
    if (name == "type") is_point = value == "\"Point\"";
    return true;
  });
  if (is_point && position.size() >= 2) std::tie(lng, lat) = std::pair{position[0], position[1]};
  return point_of(lat, lng);
}

class point_collector {
public:
  point_collector(std::string_view json, const std::string& field, std::vector<field_fact>& facts)
      : in_(json), field_(field), facts_(facts) {}

  void read(std::size_t depth_left) {
    in_.blanks();
    const bool is_there = path_.size() == field_.size() + 1;
    if (depth_left > 0 && (in_.sees('[') || (in_.sees('{') && !is_there))) {
      std::string members; // of a point that is written with dotted names, as the columns of a table are
      in_.elements([&, is_object = in_.sees('{'), outer = path_.size()] {
        if (is_object) path_.append(unescaped(in_.name())) += '.';
        if ((field_ + '.').starts_with(path_))
          read(depth_left - 1);
        else if (const auto value = in_.value(); value != "null" && is_member_of_point())
          members.append(",\"").append(last_name()).append("\":").append(value);
        path_.resize(outer);
        return true;
      });
      if (!members.empty()) add(point_in('{' + members.substr(1) + '}'));
    } else if (const auto value = in_.value(); is_there && value != "null") {
      add(value.starts_with('{')   ? point_in(value)
          : value.starts_with('"') ? point_in_text(unescaped(value))
                                   : std::nullopt);
    }
  }

private:
  /// Precondition: the path is one within the field.
  std::string_view last_name() const {
    return std::string_view{path_}.substr(field_.size() + 1, path_.size() - field_.size() - 2);
  }

  bool is_member_of_point() const {
    constexpr std::string_view names[]{"lat", "latitude", "lng", "lon", "longitude", "type", "coordinates"};
    return path_.starts_with(field_ + '.') && std::ranges::count(names, last_name()) > 0;
  }

  void add(std::optional<grid_point> point) {
    if (!point && std::exchange(has_invalid_, true)) return;
    facts_.push_back({name_,
                      point ? field_fact::type::number : field_fact::type::boolean,
                      point ? point->as_fact() : 1.0,
                      {}});
  }

  json_cursor in_;
  const std::string& field_;
  std::vector<field_fact>& facts_;
  std::string path_; ///< with a dot after each name
  const field_path name_ = points_field(field_);
  bool has_invalid_ = false;
};

} // namespace

void add_points(std::string_view json, std::span<const std::string> fields, std::vector<field_fact>& facts) {
  for (const auto& field : fields)
    point_collector{without_utf8_mark(json), field, facts}.read(json_recursion_max);
}

} // namespace troupe::search
