#include "net/json/collection_documents.hpp"

#include "net/json/members.hpp"
#include "net/json/writer.hpp"

namespace troupe::net {

namespace {

constexpr std::array<std::string_view, 14> collection_members{
    "prefix", "index",     "fields",  "embed", "language", "synonyms",     "tie_break",
    "name",   "documents", "vectors", "ready", "progress", "memory_bytes", "warnings"};

result<void> read_setting_texts(const json_node& list, const std::string& name,
                                std::vector<std::string>& into) {
  const auto is_text = [](const json_node& n) { return n.tag == json_node::kind::string; };
  if (list.tag != json_node::kind::array || !std::ranges::all_of(list.children, is_text))
    return wrong(name, name == "embed" ? "must be true, false, or an array of fields"
                                       : "must be an array of strings");
  for (const auto& child : list.children)
    into.push_back(child.text);
  return {};
}

/// Reads one member of the body. Precondition: it is not null.
result<void> read_collection_setting(const json_node& node, const std::string& name,
                                     collection_settings& into) {
  const bool is_boolean = node.tag == json_node::kind::boolean;
  if (name == "prefix") {
    auto bytes = read_json_bytes(node);
    if (!bytes) return wrong(name, "must be a string");
    into.prefix = *std::move(bytes);
  } else if (name == "index") {
    if (!is_boolean) return wrong(name, "must be true or false");
    into.index = node.truth;
  } else if (name == "embed") {
    // An empty list names no field: nothing is embedded.
    into.embed = is_boolean ? node.truth : !node.children.empty();
    if (!is_boolean) return read_setting_texts(node, name, into.embedded_fields);
  } else if (name == "fields" || name == "synonyms") {
    return read_setting_texts(node, name, name == "fields" ? into.fields : into.synonyms);
  } else if (name == "language" || name == "tie_break") {
    if (node.tag != json_node::kind::string) return wrong(name, "must be a string or null");
    if (name == "language") into.language = node.text;
    if (name == "language" || node.text.empty()) return {};
    auto key = read_tie_break(node.text);
    if (!key) return key.error();
    into.tie_break = *std::move(key);
  }
  return {};
}

void add_collection(json_writer& out, const collection_status& status) {
  const auto& s = status.settings;
  out.add("name", or_null(status.name)).add("prefix", json_bytes{s.prefix});
  out.add("index", s.index).add("fields", s.fields);
  s.embedded_fields.empty() ? out.add("embed", s.embed) : out.add("embed", s.embedded_fields);
  out.add("language", or_null(s.language)).add("synonyms", s.synonyms);
  out.add("tie_break", or_null(s.tie_break ? tie_break_text(*s.tie_break) : ""));
  out.add("documents", status.documents).add("vectors", status.vectors);
  out.add("ready", status.ready).add("progress", status.progress());
  out.add("memory_bytes", status.memory_bytes).add("warnings", status.warnings);
}

} // namespace

result<collection_change> read_collection(json_node& body, const std::string& name) {
  if (const auto known = members(body, collection_members, "the body"); !known) return known.error();
  collection_change change{name, collection_settings{name + "/"}};
  for (std::size_t i = 0; i < body.names.size(); ++i) {
    if (body.children[i].tag == json_node::kind::null) continue;
    if (auto read = read_collection_setting(body.children[i], body.names[i], *change.settings); !read)
      return read.error();
  }
  if (auto valid = validate(change); !valid) return valid.error();
  return change;
}

std::string collection_document(const collection_status& status) {
  return json_object([&](json_writer& out) { add_collection(out, status); });
}

std::string collections_document(const collection_listing& listing) {
  return json_object([&](json_writer& out) {
    out.objects("collections", listing.collections, [&](auto& one) { add_collection(out, one); });
  });
}

std::string collection_changed_document(const command_result& result) {
  return json_object(
      [&](json_writer& out) { out.add("applied", true).add("revision", result.revision.value); });
}

} // namespace troupe::net
