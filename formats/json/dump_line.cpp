#include "formats/json/dump_line.hpp"

#include "command/codec.hpp"
#include "command/key_ranges.hpp"
#include "command/limits.hpp"
#include "formats/json/documents.hpp"
#include "formats/json/json.hpp"
#include "formats/json/text.hpp"
#include "formats/json/transaction.hpp"

#include <algorithm>

namespace troupe::net {

namespace {

/// The members of a line that `troupe scan --json` printed; those that the line lacks are null.
struct scan_line {
  const json_node* key = nullptr;
  const json_node* value = nullptr;
  const json_node* media_type = nullptr;
  const json_node* mod_revision = nullptr;
  const json_node* exact = nullptr;
  const json_node* ttl_ms = nullptr;
  const json_node* lease = nullptr;
  const json_node* vector = nullptr;
  const json_node* further_vectors = nullptr;
  bool vector_superseded = false;
  bool vector_of_model = false;
};

/// nullopt for a line that has other members, or lacks some: it was written by hand.
std::optional<scan_line> read_scan_line(const json_node& line) {
  scan_line found;
  for (std::size_t i = 0; i < line.names.size(); ++i) {
    const auto& name = line.names[i];
    const auto* member = &line.children[i];
    if (name == "key")
      found.key = member;
    else if (name == "value")
      found.value = member;
    else if (name == "media_type")
      found.media_type = member;
    else if (name == "mod_revision")
      found.mod_revision = member;
    else if (name == "exact")
      found.exact = member;
    else if (name == "ttl_ms")
      found.ttl_ms = member;
    else if (name == "lease")
      found.lease = member;
    else if (name == "vector")
      found.vector = member;
    else if (name == "further_vectors")
      found.further_vectors = member;
    else if (name == "vector_superseded")
      found.vector_superseded = member->truth;
    else if (name == "vector_source")
      found.vector_of_model = member->text == "model";
    else if (name != "create_revision" && name != "version")
      return std::nullopt;
  }
  if (!found.key || !found.value || !found.media_type || !found.mod_revision) return std::nullopt;
  return found;
}

/// Parses JSON text as the member "value" of a line.
std::optional<json_node> read_line_value(std::string_view text) {
  auto line = read_json("{\"value\":" + std::string{text} + "}", json_depth_any);
  if (!line || line->children.size() != 1) return std::nullopt;
  return std::move(line->children.front());
}

/// The JSON text of a parsed value. It has no blanks between its tokens.
std::string compact_value(const json_node& value) {
  if (value.type == media_type::json) return compact_json(value.text);
  if (value.type == media_type::bytes) return value.text;
  std::string text;
  append_json_string(text, value.text);
  return text;
}

/// Nothing if the line has two ends, or one that is out of range.
std::optional<key_end> end_in(const scan_line& line) {
  if (!line.ttl_ms && !line.lease) return key_end{};
  if (line.ttl_ms && line.lease) return std::nullopt;
  const auto number = parse_u64((line.lease ? line.lease : line.ttl_ms)->text);
  if (line.lease && number > 0u && number <= limits::lease_id_max) return key_end::with(lease_id{*number});
  if (line.lease || !number || *number > limits::ttl_ms_max) return std::nullopt;
  return key_end::after(std::max<std::int64_t>(1, static_cast<std::int64_t>(*number)));
}

/// The put that stores again what `troupe scan --json` has read, byte for byte.
result<put_operation> put_again(const scan_line& line) {
  const auto bad = [](const char* why) { return error{errc::invalid_argument, why}; };
  auto key = read_json_bytes(*line.key);
  if (!key) return bad("\"key\" must be a string, or an object with only \"base64\"");
  const auto end = end_in(line);
  if (!end) return bad("\"ttl_ms\" must be a TTL of up to ten years, or \"lease\" a lease id");
  for (const auto type : {media_type::bytes, media_type::text, media_type::json}) {
    if (line.media_type->text != media_type_name(type)) continue;
    const auto& value = *line.value;
    if (value.type != media_type::bytes && value.type != type && type != media_type::json)
      return bad("\"media_type\" does not match the value");
    auto text = type == media_type::json ? compact_value(value) : value.text;
    // Somebody may have changed the value since it was printed: then "exact" is out of date.
    if (line.exact && type == media_type::json)
      if (auto exact = read_line_value(line.exact->text);
          exact && exact->type == value.type && compact_value(*exact) == text)
        text = line.exact->text;
    return put_operation{*std::move(key), blob{text}, type, *end};
  }
  return bad("\"media_type\" must be text/plain, application/json or application/octet-stream");
}

/// Precondition: the line has a vector.
result<put_embedding_operation> embed_again(const scan_line& line, std::string key) {
  if (line.vector->tag != json_node::kind::vector)
    return error{errc::invalid_argument, "\"vector\" is an array of numbers, {\"base64\": ...} or null"};
  auto all = read_vectors(line.vector, line.further_vectors);
  if (!all) return all.error();
  return put_embedding_operation{std::move(key), {}, {}, embedding_outcome::embedded, *std::move(all)};
}

/// A line that was written by hand is an item of a bulk.
result<line_write> read_bulk_item(std::string_view line) {
  constexpr json_options defaults;
  constexpr command_bounds bounds{limits::key_bytes_max, limits::command_bytes_max,
                                  limits::command_bytes_max};
  auto root = read_json("{\"items\":[" + std::string{line} + "]}", defaults.json_depth_max);
  if (!root) return root.error();
  auto write = read_bulk(*root, defaults);
  if (!write) return write.error();
  command proposed;
  proposed.body = *std::move(write);
  if (auto valid = validate(proposed, bounds); !valid) return valid.error();
  return line_write{std::move(std::get<transaction>(proposed.body).success)};
}

} // namespace

result<line_write> read_dump_line(std::string_view line) {
  const auto parsed = read_json(line, json_depth_any);
  if (!parsed) return parsed.error();
  if (parsed->names.size() == 1 && parsed->names.front() == "delete")
    if (auto key = read_json_bytes(parsed->children.front()))
      return line_write{{delete_operation{*std::move(key)}}};
  if (const auto scanned = read_scan_line(*parsed)) {
    auto put = put_again(*scanned);
    if (!put) return put.error();
    if (!scanned->vector || scanned->vector->tag == json_node::kind::null)
      return line_write{{*std::move(put)}, scanned->vector_superseded};
    auto embedding = embed_again(*scanned, put->key);
    if (!embedding) return embedding.error();
    return line_write{{*std::move(put), *std::move(embedding)}, false, scanned->vector_of_model};
  }
  auto write = read_bulk_item(line);
  if (write) return write;
  constexpr std::string_view place = "items[0]: ";
  const auto& detail = write.error().detail;
  return error{errc::invalid_argument, detail.substr(detail.starts_with(place) ? place.size() : 0)};
}

std::string dump_line_document(const key_value& item, const item_end* end, const item_vectors* vectors,
                               vector_format format) {
  const auto text = item.value.view();
  if (item.type != media_type::json || !check_json(text, json_depth_any))
    return value_document(item, end, vectors, format);
  const auto value = read_line_value(text);
  if (!value) {
    // An object like {"base64":"?"}. As base64 itself it can be read again.
    auto encoded = item;
    encoded.value = blob{json_object([&](json_writer& out) { out.add("base64", to_base64(text)); })};
    return value_document(encoded, end, vectors, format);
  }
  return json_object([&](json_writer& out) {
    add_item(out, item, false, end, vectors, format);
    if (value->type == media_type::bytes || compact_value(*value) != text) out.add("exact", text);
  });
}

} // namespace troupe::net
