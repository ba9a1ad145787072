#include "formats/json/search_places.hpp"

#include "base/json_number.hpp"
#include "formats/json/members.hpp"

namespace troupe::net {

namespace {

/// `names`: "field", those of the degrees, and others, whose members are left to the caller.
template <std::size_t count>
result<std::array<json_node*, count>> read_place(json_node& node, const std::string& where,
                                                 const std::array<std::string_view, count>& names,
                                                 std::string& field, std::initializer_list<double*> degrees) {
  auto found = members(node, names, where);
  if (!found) return found;
  if (const auto* given = found->front()) {
    if (given->tag != json_node::kind::string) return wrong(where, "\"field\" must be a string");
    field = given->text;
  }
  std::size_t at = 0;
  for (auto* into : degrees) {
    const auto* given = (*found)[++at];
    const auto number =
        given && given->tag == json_node::kind::number ? parse_json_number(given->text) : std::nullopt;
    if (!number) return wrong(where, "\"" + std::string{names[at]} + "\" must be a number");
    *into = number->nearest;
  }
  return found;
}

result<void> read_near_object(json_node& node, geo_near& near) {
  const auto found =
      read_place<4>(node, "near", {"field", "lat", "lng", "radius"}, near.field, {&near.lat, &near.lng});
  if (!found) return found.error();
  const auto* given = found->back();
  if (!given || given->tag == json_node::kind::null) return {};
  const auto radius = read_distance(given->text);
  if (!radius) return error{errc::invalid_argument, "near " + radius.error().detail};
  near.radius = *radius;
  return {};
}

} // namespace

result<void> read_places(json_node* near, json_node* box, search_request& into) {
  const auto text_of = [](const json_node* node) {
    return node && node->tag == json_node::kind::string ? std::optional<std::string_view>{node->text}
                                                        : std::nullopt;
  };
  if (near && !text_of(near))
    if (auto read = read_near_object(*near, into.near.emplace()); !read) return read;
  if (box && !text_of(box)) {
    auto& b = into.box.emplace();
    const auto read = read_place<5>(*box, "box", {"field", "south", "west", "north", "east"}, b.field,
                                    {&b.south, &b.west, &b.north, &b.east});
    if (!read) return read.error();
  }
  return read_places(text_of(near), text_of(box), into);
}

result<void> read_places(std::optional<std::string_view> near, std::optional<std::string_view> box,
                         search_request& into) {
  if (near) {
    auto read = read_near(*near);
    if (!read) return error{errc::invalid_argument, "near " + read.error().detail};
    into.near = *std::move(read);
  }
  if (box) {
    auto read = read_box(*box);
    if (!read) return error{errc::invalid_argument, "box " + read.error().detail};
    into.box = *std::move(read);
  }
  return {};
}

} // namespace troupe::net
