// Keys, and what writes did to them, as JSON.

#include "formats/json/documents.hpp"
#include "formats/json/ends.hpp"

namespace troupe::net {

namespace {

/// For a result that was not remembered for this retry.
void add_forgotten_deletion(json_writer& out) {
  out.add("deleted", nullptr).add("truncated", true);
}

} // namespace

void add_item(json_writer& out, const key_value& item, bool keys_only, const item_end* end,
              const item_vectors* vectors, vector_format format) {
  out.add("key", json_bytes{item.key});
  if (!keys_only) out.add("value", json_stored{item.value.view(), item.type});
  out.add("media_type", media_type_name(item.type)).add("create_revision", item.create_revision.value);
  out.add("mod_revision", item.mod_revision.value).add("version", item.version);
  if (end) add_expiry(out, *end);
  if (!vectors) return;
  add_vectors(out, vectors->vectors.view(), format);
  if (!vectors->vectors.empty())
    out.add("vector_source", vectors->from_client ? "client" : "model");
  else if (vectors->superseded)
    out.add("vector_superseded", true);
}

void add_previous(json_writer& out, const std::optional<key_value>& previous) {
  if (previous) out.member("previous").object([&] { add_item(out, *previous, false); });
}

void add_previous(json_writer& out, const std::vector<key_value>& previous) {
  if (!previous.empty()) out.objects("previous", previous, [&](auto& one) { add_item(out, one, false); });
}

std::string value_document(const key_value& item, const item_end* end, const item_vectors* vectors,
                           vector_format format) {
  return json_object([&](json_writer& out) { add_item(out, item, false, end, vectors, format); });
}

std::string put_document(std::string_view key, const command_result& result, const key_end& end,
                         bool previous) {
  const auto* put = first_result<put_result>(result);
  return json_object([&](json_writer& out) {
    out.add("key", json_bytes{key}).add("revision", result.revision.value);
    // A caller that may not read the key is not told.
    if (!result.truncated && !first_result<hidden_result>(result)) out.add("created", put && put->created);
    if (put) add_previous(out, put->previous);
    if (previous && result.truncated) out.add("truncated", true);
    add_expiry(out, end);
    if (!result.warnings.empty()) out.add("warnings", result.warnings);
  });
}

std::string delete_document(std::string_view key, const command_result& result) {
  const auto* gone = first_result<delete_result>(result);
  return json_object([&](json_writer& out) {
    out.add("key", json_bytes{key});
    if (result.truncated)
      add_forgotten_deletion(out);
    else
      out.add("deleted", gone && gone->deleted);
    if (gone) add_previous(out, gone->previous);
    out.add("revision", result.revision.value);
  });
}

std::string count_document(std::uint64_t count, revision_t revision) {
  return json_object([&](json_writer& out) { out.add("count", count).add("revision", revision.value); });
}

std::string delete_range_document(const command_result& result) {
  return json_object([&](json_writer& out) {
    if (const auto* gone = first_result<delete_range_result>(result))
      add_previous(out.add("deleted", gone->deleted), gone->previous);
    else
      add_forgotten_deletion(out);
    out.add("revision", result.revision.value);
  });
}

std::string bulk_document(std::size_t count, const command_result& result) {
  return json_object([&](json_writer& out) {
    out.add("revision", result.revision.value).add("count", count);
    if (!result.warnings.empty()) out.add("warnings", result.warnings);
  });
}

std::string increment_document(std::string_view key, const command_result& result) {
  const auto* sum = first_result<increment_result>(result); // null: it was not remembered for this retry
  return json_object([&](json_writer& out) {
    out.add("key", json_bytes{key}).add("value", sum ? std::optional{sum->value} : std::nullopt);
    out.add("revision", result.revision.value);
  });
}

std::string touch_document(std::string_view key, revision_t revision, bool found) {
  return json_object([&](json_writer& out) {
    out.add("key", json_bytes{key}).add("revision", revision.value).add("found", found);
  });
}

} // namespace troupe::net
