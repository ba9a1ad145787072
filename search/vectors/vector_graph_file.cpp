#include "search/documents/block_file.hpp"
#include "search/vectors/vector_graph_impl.hpp"

namespace troupe::search {

namespace {

/// Added to the levels of a vector that is saved as int8. Only floats that no value has are saved.
constexpr std::uint8_t saved_as_code = 0x80;

} // namespace

void vector_graph::write(block_writer& out) const {
  auto& i = *impl_;
  out.value(size());
  for (std::uint32_t id = 0; id < size(); ++id) {
    auto levels = i.levels_of(id);
    const bool as_code = i.vectors[id].own_bytes() == 0;
    out.value(static_cast<std::uint8_t>(levels + (as_code ? saved_as_code : 0)));
    if (as_code)
      i.vectors.write_code(out, id);
    else
      out.bytes(i.vectors.numbers_of(id).data(), i.settings.dimension * sizeof(float));
    for (std::uint32_t level = 0; level <= levels; ++level) {
      auto list = i.links(id, level);
      auto count = list.end() - list.begin();
      out.value(*list.parent);
      out.value(static_cast<std::uint16_t>(count));
      out.bytes(list.first, static_cast<std::size_t>(count) * sizeof *list.first);
    }
  }
}

/// Reads the links of a vector on one level. Whether they lead to that level is only known at the end.
bool vector_graph::impl::read_links(block_reader& in, std::uint32_t id, std::uint32_t level,
                                    std::uint32_t count) {
  auto list = links(id, level);
  *list.parent = in.value<std::uint32_t>();
  auto size = in.value<std::uint16_t>();
  if (size > list.links_max) return false;
  in.bytes(list.first, size * sizeof *list.first);
  return std::all_of(list.first, list.first + size, [&](auto other) { return other < count && other != id; });
}

/// Whether every link leads to a vector of its level, and on each level the links between every vector and
/// its parent exist, which makes one tree of them. Finds `entry`.
bool vector_graph::impl::check_links() {
  auto is_linked = [&](std::uint32_t from, std::uint32_t to, std::uint32_t level) {
    auto list = links(from, level);
    return std::find(list.begin(), list.end(), to) != list.end();
  };
  std::uint32_t begun = 0; // levels with a vector
  for (std::uint32_t id = 0; id < vectors.size(); ++id)
    for (std::uint32_t level = 0; level <= levels_of(id); ++level) {
      auto list = links(id, level);
      auto parent = *list.parent;
      auto is_below = [&](std::uint32_t other) { return levels_of(other) < level; };
      if (level != 0 && std::any_of(list.begin(), list.end(), is_below)) return false;
      if (level == begun) {
        ++begun;
        entry = id;
        if (parent != none) return false;
      } else if (parent >= id || is_below(parent) || !is_linked(id, parent, level) ||
                 !is_linked(parent, id, level)) {
        return false;
      }
    }
  return true;
}

result<vector_graph> vector_graph::read(block_reader& in, const vector_settings& settings) {
  auto count = in.value<std::uint32_t>();
  auto least_bytes = 1 + settings.dimension + sizeof(std::uint32_t) + sizeof(std::uint16_t);
  if (count >= size_max || count > in.remaining_max() / least_bytes)
    in.refuse("the graph's size is impossible");
  vector_graph graph{settings};
  auto& i = *graph.impl_;
  std::vector<float> v(settings.dimension);
  for (std::uint32_t id = 0; id < count && !in.failed(); ++id) {
    const auto form = in.value<std::uint8_t>();
    const std::uint32_t levels = form % saved_as_code;
    if (levels > levels_max) in.refuse("the level of a vector is impossible");
    if (form >= saved_as_code) {
      i.vectors.read_code(in);
    } else {
      in.bytes(v.data(), v.size() * sizeof(float));
      admissible(v, settings) ? i.vectors.append(stored_vector{v})
                              : in.refuse("a vector of the graph is impossible");
    }
    if (in.failed()) break;
    i.append_links(levels);
    for (std::uint32_t level = 0; level <= levels && !in.failed(); ++level)
      if (!i.read_links(in, id, level, count)) in.refuse("a link of the graph is impossible");
  }
  if (!in.failed() && !i.check_links()) in.refuse("the graph is not connected");
  if (in.failed()) return in.finish().error();
  return graph;
}

} // namespace troupe::search
