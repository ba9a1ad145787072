#include "config/load.hpp"
#include "config/schema.hpp"
#include "config/text_keys.hpp"
#include "config/toml_text.hpp"
#include "config/units.hpp"

namespace troupe::config {
namespace {

std::string toml_number(const setting& row, const settings& from) {
  const auto number = format_quantity(row.kind, row.get(from));
  return is_quoted(row.kind) ? toml_text(number) : number;
}

void append_scalar(std::string& out, const setting& row, const settings& all) {
  const settings defaults;
  out.append(row.key).append(" = ").append(toml_number(row, all));
  if (row.get(all) != row.get(defaults) && row.get(defaults) >= row.least)
    out.append("  # default ").append(toml_number(row, defaults));
  else if (!row.fallback.empty())
    out.append("  # default: ").append(row.fallback);
  out += '\n';
}

std::string toml_list(const std::vector<std::string>& texts) {
  std::string out;
  for (const auto& text : texts)
    out += (out.empty() ? "" : ", ") + toml_text(text);
  return "[" + out + "]";
}

/// Returns the line of a key whose value the file writes as `value`, or nothing if it is empty and left out.
std::string text_line(const text_key& row, const std::string& value) {
  const bool is_empty = value == "\"\"" || value == "[]" || value == "{}";
  const std::string key{row.key};
  if (!is_empty || row.printing.if_empty == empty_value::printed) return key + " = " + value + "\n";
  if (row.printing.if_empty == empty_value::explained)
    return "# " + key + ": " + std::string{row.fallback} + "\n";
  return {};
}

/// Returns the line of a key, or nothing if the key does not apply to these settings or is printed
/// separately.
std::string setting_line(const text_key& row, const settings& all) {
  if (row.printing.only_if != nullptr && !row.printing.only_if(all)) return {};
  if (const auto* text = std::get_if<single_text>(&row.form))
    return text_line(row, toml_text(text->get(all)));
  if (const auto* list = std::get_if<list_of_texts>(&row.form))
    return text_line(row, toml_list(list->get(all)));
  if (const auto* members = std::get_if<request_table>(&row.form))
    return text_line(row, (all.embedding.*members->member).toml);
  return {};
}

/// Returns the lines of the texts and lists of a section.
std::string texts_of(std::string_view section, const settings& all) {
  std::string first;
  std::string last;
  for (const auto& row : text_keys())
    if (row.section == section) (row.printing.last ? last : first) += setting_line(row, all);
  return first + last;
}

/// Returns the sections that have numbers or switches, each with its texts first. [embedding] is left out,
/// because only the keys of its provider are valid.
std::string sections_of(const settings& all) {
  std::string out;
  std::string_view section;
  for (const auto& row : scalar_settings()) {
    if (row.section == "embedding" || (row.section == "backup" && all.backup.to.target.empty())) continue;
    if (row.key == "value_cache_bytes" && !all.storage.values_on_disk) continue;
    if (row.section != section) {
      out.append("\n[").append(section = row.section).append("]\n");
      out += texts_of(section, all);
    }
    append_scalar(out, row, all);
  }
  return out;
}

std::string embedding_of(const std::string& alias, const embedding_settings& e) {
  using enum embedding_provider;
  settings all;
  all.embedding = e;
  std::string out = "\n[" + model_section(alias) + "]\n" + texts_of("embedding", all);
  for (const auto& row : scalar_settings()) {
    const bool own = row.key == "threads" ? e.provider == builtin
                     : row.key == "replace"
                         ? alias.empty() || e.provider == builtin
                         : e.provider == http || (e.provider == client && row.key == "dimension");
    if (row.section == "embedding" && own) append_scalar(out, row, all);
  }
  return out;
}

std::string tls_table(const std::string& section, const tls_settings& tls) {
  std::string out = "\n[" + section + "]\n";
  for (const auto& row : text_keys())
    if (row.section == section) out += text_line(row, toml_text(tls.*std::get<tls_path>(row.form).member));
  return out;
}

} // namespace

std::string describe(const node_config& config) {
  std::string out = (config.is_read_replica ? "# read replica " : "# node ") + config.id.name +
                    " of cluster " + config.cluster_name + ", " +
                    (config.source.empty() ? std::string("without a file") : "from " + config.source) + "\n";
  out += "# HTTP " + config.http.to_string() + ", peers " + config.peer.to_string() + ", data " +
         toml_text(config.data_dir) + "\n";
  if (config.client) out += "# C++ clients " + config.client->to_string() + "\n";
  if (config.etcd) out += "# etcd's clients " + config.etcd->to_string() + "\n";
  if (config.monitoring) out += "# probes and metrics " + config.monitoring->to_string() + "\n";
  for (const auto& m : config.members)
    out += "# member " + (m.id ? m.id->name : std::string("(id not known yet)")) + ": peer " +
           m.peer.to_string() + ", HTTP " + m.http.to_string() +
           (m.peer == config.peer ? " (this node)\n" : "\n");
  if (config.memory.bytes != 0)
    out +=
        "# memory: " + format_size(config.memory.bytes) +
        (config.memory.by_control_group ? ", as much as its control group allows\n" : " of this machine\n");
  for (const auto& variable : config.variables)
    out += "# " + variable + "\n";
  for (const auto& notice : config.notices)
    out += "# notice: " + notice + "\n";
  out += "\n[cluster]\nname = " + toml_text(config.cluster_name) + "\n";
  out += sections_of(config);
  for (const auto& [alias, model] : config.all_models())
    out += embedding_of(alias, model);
  out += "\n[http]\n" + texts_of("http", config);
  if (config.gateway.tls) out += tls_table("http.tls", *config.gateway.tls);
  if (config.etcd_port.tls) out += tls_table("etcd.tls", *config.etcd_port.tls);
  if (config.client_tls) out += tls_table("client_tls", *config.client_tls);
  out += config.tls ? tls_table("tls", *config.tls) : "\n# no [tls]: peers are on this machine\n";
  return out;
}

} // namespace troupe::config
