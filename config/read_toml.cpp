// Reads a cluster file into a draft. toml++ parses the TOML; the code here reads its tables and keys.

#include "command/access.hpp"
#include "config/draft.hpp"
#include "config/error_text.hpp"
#include "config/read_file.hpp"
#include "config/schema.hpp"
#include "config/text_keys.hpp"
#include "config/toml_values.hpp"
#include "config/units.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace troupe::config {
namespace {

/// Keys that do not exist on purpose although users may look for them, and the reason.
constexpr std::array<std::pair<std::string_view, std::string_view>, 14> absent_on_purpose{{
    {"sync", "an acknowledged write is always synced; there is no such switch"},
    {"fsync", "an acknowledged write is always synced; there is no such switch"},
    {"no_sync", "an acknowledged write is always synced; there is no such switch"},
    {"sessions",
     "bounds of sessions are the same on every node and part of the command format, not a setting"},
    {"sessions_max",
     "bounds of sessions are the same on every node and part of the command format, not a setting"},
    {"session_timeout",
     "bounds of sessions are the same on every node and part of the command format, not a setting"},
    {"idempotency_window", "bounds of idempotency keys are part of the command format, not a setting"},
    {"idempotency_keys", "bounds of idempotency keys are part of the command format, not a setting"},
    {"dimensions",
     "write dimension, and send_dimensions = true to ask the endpoint for vectors of that length"},
    {"maker", "write provider"},
    {"hnsw_links", "write hnsw_m"},
    {"hnsw_build_breadth", "write hnsw_ef_construction"},
    {"hnsw_search_breadth", "write hnsw_ef"},
    {"model_file",
     "its model, use-lite-en, has been removed; install troupe-model-minilm and delete this line, "
     "and all values are embedded again with all-MiniLM-L6-v2"},
}};

/// toml++ makes a nested table for each dot of a key, without a limit, and destroys them recursively: a few
/// tens of thousands of dots would overflow the stack. It limits nested brackets itself.
constexpr std::ptrdiff_t dots_max = 4000;

class reader : toml_values {
public:
  explicit reader(draft& into) : toml_values(into.file, into.problems), draft_(into) {}

  void read_root(const toml::table& root) {
    for (const auto& [name, node] : root) {
      const std::string_view section = name.str();
      if (section == "node") {
        read_nodes(node);
      } else if (std::ranges::find(section_names(), section) == section_names().end()) {
        unknown("", name, section_names());
      } else if (const auto* table = table_of(node, section)) {
        read_section(section, *table);
      }
    }
  }

private:
  const toml::table* table_of(const toml::node& node, std::string_view section) {
    if (!node.is_table())
      draft_.problems.add(at(line_of(node), section),
                          "is " + std::string(kind_of(node)) + "; write a table, " + bracketed(section));
    return node.as_table();
  }

  void unknown(std::string_view section, const toml::key& key, std::span<const std::string_view> known) {
    const std::string_view name = key.str();
    const std::string prefix = section.empty() ? "" : std::string(section) + ".";
    const auto where = at(static_cast<std::uint32_t>(key.source().begin.line), prefix + printable(name, 60));
    for (const auto& [absent, why] : absent_on_purpose)
      if (!section.empty() && name == absent) return draft_.problems.add(where, why);
    // The hint below would send the author to [tls], which is for another port.
    if (!section.empty() && std::ranges::count(key_names(prefix + "tls"), name) != 0)
      return draft_.problems.add(where, "does not belong here but in " + bracketed(prefix + "tls"));
    if (section.ends_with(".tls") && name == "ca")
      return draft_.problems.add(where, "there is no such key; did you mean \"client_ca\"?");
    for (auto other : section_names())
      if (std::ranges::find(key_names(other), name) != key_names(other).end())
        return draft_.problems.add(where, "does not belong here but in " + bracketed(other));
    std::string what = section.empty() ? "there is no such table" : "there is no such key";
    if (const auto near = nearest(name, known); !near.empty())
      what += "; did you mean " + in_quotes(near) + "?";
    draft_.problems.add(where, what);
  }

  static std::string bracketed(std::string_view section) {
    return section == "node" ? "[[node]]" : "[" + std::string(section) + "]";
  }

  /// Calls use(key, value) for each known entry, in the order of the keys, and reports unknown ones.
  template <class Use>
  void each_known(std::string_view section, const toml::table& table, Use use) {
    const auto schema = section.starts_with("embedding.") ? std::string_view{"embedding"} : section;
    const auto known = key_names(schema);
    for (const auto& [key, value] : table) {
      const std::string_view name = key.str();
      if (std::ranges::find(known, name) == known.end())
        unknown(section, key, known);
      else
        use(name, value);
    }
  }

  /// Calls use(key, name, value) for each known entry, where `name` is "section.key", and remembers the
  /// entry's location for cross_check().
  template <class Use>
  void each_setting(std::string_view section, const toml::table& table, Use use) {
    each_known(section, table, [&](std::string_view key, const toml::node& value) {
      const auto name = std::string(section) + "." + std::string(key);
      draft_.set_at.emplace(name, at(line_of(value), name));
      use(key, name, value);
    });
  }

  void read_section(std::string_view section, const toml::table& table) {
    if (section == "tls") return read_tls("tls", table, draft_.shared.tls);
    if (section == "client_tls") return read_tls("client_tls", table, draft_.shared.client_tls);
    if (section == "embedding") return read_model("", table, draft_.shared);
    each_setting(section, table, [&](std::string_view key, const std::string& name, const toml::node& value) {
      if (name == "cluster.name") {
        read_string(value, at(line_of(value), name), parse_name, draft_.cluster_name);
      } else if (name == "http.tls") {
        if (const auto* inner = table_of(value, name)) read_tls(name, *inner, draft_.shared.gateway.tls);
      } else if (name == "etcd.tls") {
        if (const auto* inner = table_of(value, name)) read_tls(name, *inner, draft_.shared.etcd_port.tls);
      } else {
        read_setting(section, key, name, value, draft_.shared);
      }
    });
  }

  /// Fills `into.embedding`, to which the rows of the schema refer.
  void read_model(const std::string& alias, const toml::table& table, settings& into) {
    const auto section = model_section(alias);
    draft_.set_at.emplace(section, at(line_of(table), section));
    each_setting(section, table, [&](std::string_view key, const std::string& name, const toml::node& value) {
      if (key != "models")
        read_setting("embedding", key, name, value, into);
      else if (alias.empty())
        read_named_models(value, at(line_of(value), name));
      else
        draft_.problems.add(at(line_of(value), name), "does not belong here but in [embedding]");
    });
  }

  void read_named_models(const toml::node& value, const source_location& where) {
    const std::string advice = "; write a table [embedding.models.NAME] for each model";
    const auto* tables = value.as_table();
    if (tables == nullptr) return draft_.problems.add(where, "is " + std::string(kind_of(value)) + advice);
    if (tables->size() > embedding_models_max)
      return draft_.problems.add(where, "has more than " + std::to_string(embedding_models_max) + " models");
    for (const auto& [key, node] : *tables) {
      const std::string alias{key.str()};
      if (const auto valid = validate_name(alias, "a model"); !valid) {
        draft_.problems.add(at(line_of(node), "embedding.models." + in_quotes(alias)), valid.error().detail);
      } else if (const auto* table = node.as_table()) {
        settings own;
        read_model(alias, *table, own);
        draft_.shared.embedding_models[alias] = std::move(own.embedding);
      } else {
        draft_.problems.add(at(line_of(node), model_section(alias)),
                            "is " + std::string(kind_of(node)) + advice);
      }
    }
  }

  /// Returns the required keys of a section that the table lacks.
  static std::vector<std::string> missing_keys(std::string_view section, const toml::table& table) {
    std::vector<std::string> missing;
    for (const auto& row : text_keys())
      if (row.section == section && row.is_required() && !table.contains(row.key))
        missing.emplace_back(row.key);
    return missing;
  }

  void read_tls(const std::string& section, const toml::table& table, std::optional<tls_settings>& into) {
    tls_settings tls;
    draft_.set_at.emplace(section, at(line_of(table), section));
    each_setting(section, table, [&](std::string_view key, const std::string& name, const toml::node& value) {
      const auto& form = std::get<tls_path>(find_text_key(section, key)->form);
      read_string(value, at(line_of(value), name), parse_path, tls.*form.member);
    });
    const auto* rule = !section.ends_with(".tls")
                           ? "certificate, key and ca belong together, all three or none"
                           : "certificate and key belong together";
    const auto missing = missing_keys(section, table);
    for (const auto& key : missing)
      draft_.problems.add(draft_.where(section), "has no " + key + "; " + rule);
    if (missing.empty()) into = std::move(tls);
  }

  void read_nodes(const toml::node& node) {
    draft_.lists_nodes = true;
    const auto* list = node.as_array();
    if (list == nullptr) {
      draft_.problems.add(at(line_of(node), "node"), "write [[node]] in double brackets, once for each node");
      return;
    }
    if (list->size() > cluster_config::nodes_max)
      draft_.problems.add(at(line_of(node), "node"), "there are " + std::to_string(list->size()) +
                                                         " nodes; a cluster has at most " +
                                                         std::to_string(cluster_config::nodes_max));
    for (const auto& item : *list) {
      if (const auto* table = item.as_table())
        read_node(*table);
      else
        draft_.problems.add(at(line_of(item), "node"),
                            "write [[node]] in double brackets, once for each node");
    }
  }

  void read_node(const toml::table& table) {
    draft_node node;
    node.source = at(line_of(table), "node");
    each_known("node", table, [&](std::string_view key, const toml::node& value) {
      const auto& form = std::get<text_of_node>(find_text_key("node", key)->form);
      node.*form.source = at(line_of(value), "node." + std::string(key));
      read_text(value, node.*form.source, form.set, node);
    });
    for (const auto& key : missing_keys("node", table))
      draft_.problems.add(node.source, "has no " + key);
    draft_.nodes.push_back(std::move(node));
  }

  draft& draft_;
};

/// The line of a text at which toml++ throws parser_gave_up: the last line of the shortest beginning that
/// makes it throw.
std::uint32_t line_of_failure(std::string_view text) {
  std::vector<std::size_t> ends;
  for (auto at = text.find('\n'); at != std::string_view::npos; at = text.find('\n', at + 1))
    ends.push_back(at + 1);
  ends.push_back(text.size());
  // It reads from front to back: if it throws for some beginning, it throws for every longer one.
  const auto fine = [&](std::size_t end) {
    try {
      const auto ignored = toml::parse(text.substr(0, end));
      return true;
    } catch (const parser_gave_up&) {
      return false;
    }
  };
  const auto first = std::ranges::partition_point(ends, fine);
  return static_cast<std::uint32_t>(first - ends.begin()) + 1;
}

} // namespace

bool read_toml(std::string_view text, std::string_view file, draft& into) {
  into.file = std::string(file);
  if (text.size() > file_bytes_max) {
    into.problems.add({into.file}, "is longer than " + format_size(file_bytes_max));
    return false;
  }
  if (std::ranges::count(text, '.') > dots_max) {
    into.problems.add({into.file}, "has more than " + std::to_string(dots_max) +
                                       " dots, the limit for a configuration file");
    return false;
  }
  const auto refuse = [&](std::uint32_t line, std::string_view why) {
    into.problems.add({into.file + ":" + std::to_string(line), line}, "not TOML: " + printable(why));
    return false;
  };
  try {
    const auto parsed = toml::parse(text, file);
    if (!parsed)
      return refuse(static_cast<std::uint32_t>(parsed.error().source().begin.line),
                    parsed.error().description());
    reader(into).read_root(parsed.table());
  } catch (const parser_gave_up&) {
    return refuse(line_of_failure(text), "there is something that cannot be a key");
  }
  return true;
}

} // namespace troupe::config
