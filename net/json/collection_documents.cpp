#include "net/json/collection_documents.hpp"

#include "net/json/members.hpp"
#include "net/json/text.hpp"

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

void append_setting_texts(std::string& out, std::string_view name, const std::vector<std::string>& texts) {
  out.append(name).push_back('[');
  for (const auto& text : texts) {
    if (&text != &texts.front()) out += ',';
    append_json_text(out, text);
  }
  out += ']';
}

void append_setting_text(std::string& out, std::string_view name, const std::string& text) {
  out += name;
  if (text.empty())
    out += "null";
  else
    append_json_text(out, text);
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
  const auto& s = status.settings;
  std::string out;
  append_setting_text(out, "{\"name\":", status.name);
  out += ",\"prefix\":";
  append_json_bytes(out, s.prefix);
  out += s.index ? ",\"index\":true" : ",\"index\":false";
  append_setting_texts(out, ",\"fields\":", s.fields);
  if (s.embedded_fields.empty())
    out += s.embed ? ",\"embed\":true" : ",\"embed\":false";
  else
    append_setting_texts(out, ",\"embed\":", s.embedded_fields);
  append_setting_text(out, ",\"language\":", s.language);
  append_setting_texts(out, ",\"synonyms\":", s.synonyms);
  append_setting_text(out, ",\"tie_break\":", s.tie_break ? tie_break_text(*s.tie_break) : "");
  append_field(out, ",\"documents\":", status.documents);
  append_field(out, ",\"vectors\":", status.vectors);
  out += status.ready ? ",\"ready\":true" : ",\"ready\":false";
  append_field(out, ",\"progress\":", status.progress());
  append_field(out, ",\"memory_bytes\":", status.memory_bytes);
  append_setting_texts(out, ",\"warnings\":", status.warnings);
  return out + '}';
}

std::string collections_document(const collection_listing& listing) {
  std::string out = "{\"collections\":[";
  for (const auto& one : listing.collections)
    out.append(&one == &listing.collections.front() ? "" : ",").append(collection_document(one));
  return out + "]}";
}

std::string collection_changed_document(const command_result& result) {
  std::string out;
  append_field(out, "{\"applied\":true,\"revision\":", result.revision.value);
  return out + '}';
}

} // namespace troupe::net
