#include "formats/json/collection_documents.hpp"

#include "formats/json/members.hpp"
#include "formats/json/writer.hpp"

namespace troupe::net {

namespace {

constexpr std::array<std::string_view, 25> collection_members{
    "prefix",    "index",          "fields",        "embed",    "language",     "synonyms",  "tie_break",
    "geo",       "html",           "infix",         "boost",    "rules",        "collation", "name",
    "documents", "vectors",        "ready",         "progress", "memory_bytes", "warnings",  "html_text",
    "model",     "client_vectors", "filter_fields", "etag"};

constexpr std::pair<std::string_view, std::vector<std::string> collection_settings::*> list_settings[]{
    {"fields", &collection_settings::fields}, {"synonyms", &collection_settings::synonyms},
    {"geo", &collection_settings::geo},       {"html", &collection_settings::html},
    {"infix", &collection_settings::infix},   {"boost", &collection_settings::boosts}};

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

result<void> read_rule(json_node& node, const std::string& where, query_rule& into) {
  const auto found =
      members(node, std::array<std::string_view, 4>{"query", "contains", "pin", "hide"}, where);
  if (!found) return found.error();
  const auto [query, contains, pin, hide] = *found;
  if (!query || query->tag != json_node::kind::string) return wrong(where, "\"query\" must be a string");
  if (contains && contains->tag != json_node::kind::boolean)
    return wrong(where, "\"contains\" must be true or false");
  into.query = query->text;
  into.contains = contains && contains->truth;
  if (auto read = read_keys(pin, where + ".pin", into.pin); !read) return read;
  return read_keys(hide, where + ".hide", into.hide);
}

result<embedding_model> read_client_vectors(json_node& node) {
  const std::string where = "client_vectors";
  const auto found = members(node, std::array<std::string_view, 2>{"dimension", "metric"}, where);
  if (!found) return found.error();
  const auto [dimension, metric] = *found;
  const auto number = dimension && dimension->tag == json_node::kind::number
                          ? parse_u64(without_zero_fraction(dimension->text))
                          : std::nullopt;
  if (!number) return wrong(where, "\"dimension\" must be a positive whole number");
  const auto* known = std::ranges::find(
      metric_names, !metric || metric->tag == json_node::kind::null ? "cosine" : metric->text);
  if (known == metric_names.end()) return wrong(where, "\"metric\" must be cosine, inner_product or l2");
  return client_vectors(static_cast<std::uint32_t>(std::min<std::uint64_t>(*number, UINT32_MAX)),
                        static_cast<vector_metric>(known - metric_names.begin()));
}

/// Null resets the model, unless the other of the two members names one.
result<void> read_model(json_node& node, const std::string& name, std::optional<embedding_model>& into) {
  if (!into) into.emplace();
  if (node.tag == json_node::kind::null) return {};
  if (into != embedding_model{}) return wrong(name, "a collection has either model or client_vectors");
  if (name == "model" && (node.tag != json_node::kind::string || node.text.empty()))
    return wrong(name, "must be the name of a table in [embedding.models], or null");
  auto model = name == "model" ? named_model(node.text) : read_client_vectors(node);
  if (!model) return model.error();
  into = *std::move(model);
  return {};
}

/// Reads one member of the body.
result<void> read_collection_setting(json_node& node, const std::string& name, collection_settings& into) {
  if (name == "model" || name == "client_vectors") return read_model(node, name, into.model);
  if (node.tag == json_node::kind::null) return {};
  for (const auto& [setting, list] : list_settings)
    if (name == setting) return read_setting_texts(node, name, into.*list);
  const bool is_boolean = node.tag == json_node::kind::boolean;
  if (name == "prefix") {
    auto bytes = read_json_bytes(node);
    if (!bytes) return wrong(name, "must be a string");
    into.prefix = *std::move(bytes);
  } else if (name == "index" || name == "html_text") {
    if (!is_boolean) return wrong(name, "must be true or false");
    (name == "index" ? into.index : into.html_text) = node.truth;
  } else if (name == "embed") {
    // An empty list names no field: nothing is embedded.
    into.embed = is_boolean ? node.truth : !node.children.empty();
    if (!is_boolean) return read_setting_texts(node, name, into.embedded_fields);
  } else if (name == "rules") {
    return read_rules(node, into.rules);
  } else if (name == "collation") {
    if (node.tag != json_node::kind::string) return wrong(name, "must be a string or null");
    into.collation = node.text;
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

void add_contents(json_writer& out, const collection_status& status) {
  out.add("documents", status.documents).add("vectors", status.vectors);
  if (!status.filter_fields) return;
  out.member("filter_fields").object([&] {
    for (const auto& field : *status.filter_fields)
      out.member(field.first).array([&] {
        if (field.second.number) out.add("number");
        if (field.second.boolean) out.add("boolean");
        if (field.second.string) out.add("string");
        if (field.second.text) out.add("text");
      });
  });
}

void add_collection(json_writer& out, const collection_status& status) {
  const auto& s = status.settings;
  out.add("name", or_null(status.name)).add("prefix", json_bytes{s.prefix});
  out.add("index", s.index).add("fields", s.fields);
  s.embedded_fields.empty() ? out.add("embed", s.embed) : out.add("embed", s.embedded_fields);
  out.add("language", or_null(s.language)).add("synonyms", s.synonyms);
  out.add("tie_break", or_null(s.tie_break ? tie_break_text(*s.tie_break) : ""));
  out.add("geo", s.geo).add("html", s.html).add("infix", s.infix).add("boost", s.boosts);
  out.objects("rules", s.rules, [&](const query_rule& rule) {
    out.add("query", rule.query).add("contains", rule.contains);
    for (const auto* keys : {&rule.pin, &rule.hide})
      out.member(std::string{keys == &rule.pin ? "pin" : "hide"}).array([&] {
        for (const auto& key : *keys)
          out.add(json_bytes{key});
      });
  });
  out.add("collation", or_null(s.collation)).add("html_text", s.html_text);
  out.add("model", or_null(s.model ? s.model->alias : ""));
  if (s.model && s.model->clients_make_vectors())
    out.member("client_vectors").object([&] {
      out.add("dimension", s.model->dimension)
          .add("metric", metric_names.at(static_cast<std::size_t>(s.model->metric)));
    });
  else
    out.add("client_vectors", nullptr);
  add_contents(out, status);
  out.add("ready", status.ready).add("progress", status.progress());
  out.add("memory_bytes", status.memory_bytes).add("warnings", status.warnings);
  if (status.tag != tag_of_absent) out.add("etag", std::to_string(status.tag));
}

} // namespace

result<void> read_rules(json_node& list, std::vector<query_rule>& into) {
  if (list.tag != json_node::kind::array) return wrong("rules", "must be an array");
  for (std::size_t i = 0; i < list.children.size(); ++i)
    if (auto read = read_rule(list.children[i], "rules[" + std::to_string(i) + "]", into.emplace_back());
        !read)
      return read;
  return {};
}

result<collection_change> read_collection(json_node& body, const std::string& name) {
  if (const auto known = members(body, collection_members, "the body"); !known) return known.error();
  collection_change change{name, collection_settings{name + "/"}};
  change.kept = all_settings;
  for (std::size_t i = 0; i < body.names.size(); ++i) {
    change.kept &= ~setting_named(body.names[i]);
    if (auto read = read_collection_setting(body.children[i], body.names[i], *change.settings); !read)
      return read.error();
    if (const auto& given = body.children[i]; body.names[i] == "client_vectors" && given.names.size() == 1)
      change.kept |= metric_setting; // It has only the dimension.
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
    if (listing.other_keys) out.member("other_keys").object([&] { add_contents(out, *listing.other_keys); });
  });
}

std::string collection_changed_document(const command_result& result) {
  return json_object(
      [&](json_writer& out) { out.add("applied", true).add("revision", result.revision.value); });
}

} // namespace troupe::net
