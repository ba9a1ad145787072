#include "client/cli/bulk_file.hpp"

#include "base/json_cursor.hpp"
#include "client/cli/json.hpp"
#include "formats/json/json.hpp"
#include "formats/json/options.hpp"

#include <algorithm>
#include <iterator>
#include <vector>

namespace troupe::client {

namespace {

struct bulk_item {
  std::string_view text;
  net::text_position start;
};

/// Whether it is an object of the form {"items":[...],"delete":[...]}.
bool is_bulk_body(const net::json_node& root) {
  if (root.tag != net::json_node::kind::object) return false;
  if (root.names.empty()) return true;
  for (std::size_t i = 0; i < root.names.size(); ++i)
    if (root.names[i] == "items" ||
        (root.names[i] == "delete" && root.children[i].tag == net::json_node::kind::array))
      return true;
  return false;
}

std::vector<bulk_item> items_in_lines(std::string_view text) {
  std::vector<bulk_item> items;
  for (std::uint64_t number = 1; !text.empty(); ++number) {
    const auto line = text.substr(0, text.find('\n'));
    if (!is_blank(line)) items.push_back({line, {number}});
    text.remove_prefix(std::min(line.size() + 1, text.size()));
  }
  return items;
}

/// Precondition: `text` is a valid JSON array.
std::vector<bulk_item> items_in_array(std::string_view text) {
  std::vector<bulk_item> items;
  net::text_position place;
  std::size_t placed = 0;
  json_cursor in{net::without_byte_order_mark(text)};
  in.blanks();
  in.elements([&] {
    place = net::position_after(in.since(std::exchange(placed, in.place())), place);
    items.push_back({in.value(), place});
    return true;
  });
  return items;
}

bool is_whole_object(const bulk_item& line) {
  return line.text.find('{') != std::string_view::npos &&
         net::check_json(line.text, net::json_depth_any + 1).has_value();
}

/// `why` knows only the item, so a mistake in its JSON is looked for again.
failure placed_in_file(const bulk_item& item, const failure& why) {
  if (why.detail.find(", column ") != std::string::npos) {
    for (const auto depth : {net::json_depth_any, net::json_options{}.json_depth_max})
      if (const auto read = net::read_json(item.text, depth, item.start); !read)
        return {failure_kind::invalid, read.error().detail};
  }
  return {failure_kind::invalid, "line " + std::to_string(item.start.line) + ": " + why.detail};
}

result<bulk_file> transaction_of(const std::vector<bulk_item>& items) {
  bulk_file file;
  file.has_only_model_vectors = true;
  auto& write = file.write;
  std::vector<operation> deletes;
  for (const auto& item : items) {
    auto line = operations_from_line(item.text);
    if (!line) return placed_in_file(item, line.error());
    file.superseded_vectors += line->vector_superseded ? 1 : 0;
    if (!line->vector_of_model && line->operations.size() > 1) file.has_only_model_vectors = false;
    const bool deletes_key = std::holds_alternative<delete_operation>(line->operations.front());
    std::ranges::move(line->operations, std::back_inserter(deletes_key ? deletes : write.success));
  }
  std::ranges::move(deletes, std::back_inserter(write.success));
  return file;
}

} // namespace

result<bulk_file> read_bulk_file(std::string_view text) {
  const auto root = net::read_json(text, net::json_depth_any);
  if (root && is_bulk_body(*root)) {
    auto write = bulk_from_json(text);
    if (!write) return write.error();
    return bulk_file{*std::move(write)};
  }
  if (root && root->tag == net::json_node::kind::array) return transaction_of(items_in_array(text));
  const auto lines = items_in_lines(text);
  if (root)
    return transaction_of({{text.substr(lines.front().text.data() - text.data()), lines.front().start}});
  // One document with a mistake neither begins nor ends with a line that is a whole object.
  if (lines.empty() || is_whole_object(lines.front()) || is_whole_object(lines.back()))
    return transaction_of(lines);
  return failure{failure_kind::invalid, root.error().detail};
}

} // namespace troupe::client
