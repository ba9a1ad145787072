// Keys, and what writes did to them, as JSON.

#include "command/vectors.hpp"
#include "net/json/documents.hpp"
#include "net/json/ends.hpp"
#include "net/json/text.hpp"

namespace troupe::net {

namespace {

void append_vectors(std::string& out, const item_vectors& stored) {
  out += ",\"vector\":";
  if (stored.vectors.empty()) {
    out += stored.superseded ? "null,\"vector_superseded\":true" : "null";
    return;
  }
  const auto dimension = dimension_of(stored.vectors.view());
  const auto all = decode_vectors(stored.vectors.view(), dimension).value().vectors;
  append_numbers(out, std::span{all}.first(dimension));
  for (std::size_t at = dimension; at < all.size(); at += dimension) {
    out += at == dimension ? ",\"further_vectors\":[" : ",";
    append_numbers(out, std::span{all}.subspan(at, dimension));
  }
  if (all.size() > dimension) out += ']';
  out += stored.from_client ? ",\"vector_source\":\"client\"" : ",\"vector_source\":\"model\"";
}

} // namespace

void append_envelope(std::string& out, const key_value& item, bool keys_only, const item_end* end,
                     const item_vectors* vectors) {
  out += "{\"key\":";
  append_json_bytes(out, item.key);
  if (!keys_only) {
    out += ",\"value\":";
    append_json_value(out, item.value.view(), item.type);
  }
  out += ",\"media_type\":\"";
  out += media_type_name(item.type);
  out += "\",\"create_revision\":";
  append_number(out, item.create_revision.value);
  out += ",\"mod_revision\":";
  append_number(out, item.mod_revision.value);
  out += ",\"version\":";
  append_number(out, item.version);
  if (end) append_end(out, *end);
  if (vectors) append_vectors(out, *vectors);
  out += '}';
}

void append_envelopes(std::string& out, const std::vector<key_value>& items, bool keys_only) {
  out += '[';
  for (const auto& item : items) {
    if (&item != &items.front()) out += ',';
    append_envelope(out, item, keys_only);
  }
  out += ']';
}

void append_previous(std::string& out, const std::optional<key_value>& previous) {
  if (!previous) return;
  out += ",\"previous\":";
  append_envelope(out, *previous, false);
}

void append_previous(std::string& out, const std::vector<key_value>& previous) {
  if (previous.empty()) return;
  out += ",\"previous\":";
  append_envelopes(out, previous, false);
}

std::string value_document(const key_value& item, const item_end* end, const item_vectors* vectors) {
  std::string document;
  append_envelope(document, item, false, end, vectors);
  return document;
}

std::string put_document(std::string_view key, const command_result& result, const key_end& end,
                         bool previous) {
  const auto* put = first_result<put_result>(result);
  std::string document;
  document.reserve(key.size() + 64); // enough for most, also with a line end
  document += "{\"key\":";
  append_json_bytes(document, key);
  document += ",\"revision\":";
  append_number(document, result.revision.value);
  // A caller that may not read the key is not told.
  if (!result.truncated && !first_result<hidden_result>(result))
    document += put && put->created ? ",\"created\":true" : ",\"created\":false";
  if (put) append_previous(document, put->previous);
  if (previous && result.truncated) document += ",\"truncated\":true";
  append_end(document, end);
  append_warnings(document, result);
  document += '}';
  return document;
}

std::string delete_document(std::string_view key, const command_result& result) {
  const auto* gone = first_result<delete_result>(result);
  std::string document = "{\"key\":";
  append_json_bytes(document, key);
  if (result.truncated)
    document += ",\"deleted\":null,\"truncated\":true";
  else
    document += gone && gone->deleted ? ",\"deleted\":true" : ",\"deleted\":false";
  if (gone) append_previous(document, gone->previous);
  document += ",\"revision\":";
  append_number(document, result.revision.value);
  document += '}';
  return document;
}

std::string count_document(std::uint64_t count, revision_t revision) {
  std::string document = "{\"count\":";
  append_number(document, count);
  document += ",\"revision\":";
  append_number(document, revision.value);
  document += '}';
  return document;
}

std::string delete_range_document(const command_result& result) {
  const auto* gone = first_result<delete_range_result>(result);
  std::string document = "{\"deleted\":";
  if (gone) {
    append_number(document, gone->deleted);
    append_previous(document, gone->previous);
  } else {
    document += "null,\"truncated\":true"; // the result was not remembered for this retry
  }
  document += ",\"revision\":";
  append_number(document, result.revision.value);
  document += '}';
  return document;
}

void append_warnings(std::string& out, const command_result& result) {
  if (result.warnings.empty()) return;
  out += ",\"warnings\":[";
  for (const auto& warning : result.warnings) {
    append_json_text(out, warning);
    out += ',';
  }
  out.back() = ']';
}

std::string bulk_document(std::size_t count, const command_result& result) {
  std::string document = "{\"revision\":";
  append_number(document, result.revision.value);
  document += ",\"count\":";
  append_number(document, std::uint64_t{count});
  append_warnings(document, result);
  document += '}';
  return document;
}

std::string increment_document(std::string_view key, const command_result& result) {
  const auto* sum = first_result<increment_result>(result);
  std::string document = "{\"key\":";
  append_json_bytes(document, key);
  document += ",\"value\":";
  if (sum)
    append_number(document, sum->value);
  else
    document += "null"; // the result was not remembered for this retry
  document += ",\"revision\":";
  append_number(document, result.revision.value);
  document += '}';
  return document;
}

std::string touch_document(std::string_view key, revision_t revision, bool found) {
  std::string document = "{\"key\":";
  append_json_bytes(document, key);
  append_field(document, ",\"revision\":", revision.value);
  return document + (found ? ",\"found\":true}" : ",\"found\":false}");
}

} // namespace troupe::net
