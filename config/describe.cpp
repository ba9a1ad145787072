#include "config/load.hpp"
#include "config/schema.hpp"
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
  return "[" + out + "]\n";
}

std::string words_of(const search_settings& search) {
  return "language = " + toml_text(search.language) + "\nsynonyms_key = " + toml_text(search.synonyms_key) +
         "\ndefault_syntax = " + toml_text(to_string(search.default_syntax)) + "\n" +
         (search.prefixes.empty() ? "# prefixes: all keys\n" : "prefixes = " + toml_list(search.prefixes));
}

std::string words_of(const log_settings& log) {
  return "level = " + toml_text(to_string(log.level)) + "\n" +
         (log.file.empty() ? "# file: standard error\n" : "file = " + toml_text(log.file) + "\n");
}

std::string words_of(const backup_target& to) {
  std::string out;
  for (const auto& key : backup_target_keys)
    if (const auto& text = to.*key.member; !text.empty())
      out.append(key.name) += " = " + toml_text(text) + "\n";
  return out;
}

/// The numbers and switches of all sections but [embedding], where only the keys of the provider are valid.
std::string scalars_of(const settings& all) {
  std::string out;
  std::string_view section;
  for (const auto& row : scalar_settings()) {
    if (row.section == "embedding" || (row.section == "backup" && all.backup.to.target.empty())) continue;
    if (row.key == "value_cache_bytes" && !all.storage.values_on_disk) continue;
    if (row.section != section) {
      out.append("\n[").append(section = row.section).append("]\n");
      if (section == "search") out += words_of(all.search);
      if (section == "storage")
        out += "values = " + toml_text(all.storage.values_on_disk ? "disk" : "memory") + "\n";
      if (section == "log") out += words_of(all.log);
      if (section == "backup") out += words_of(all.backup.to);
    }
    append_scalar(out, row, all);
  }
  return out;
}

/// People paste the description into bug reports.
std::string without_password(const std::string& url) {
  const auto at = url.rfind('@');
  const auto colon = url.find(':', url.find("://") + 1);
  return at == std::string::npos || colon > at ? url : url.substr(0, colon) + ":***" + url.substr(at);
}

std::string embedding_of(const std::string& alias, const embedding_settings& e) {
  using enum embedding_provider;
  std::string out = "\n[" + model_section(alias) + "]\nprovider = " + toml_text(to_string(e.provider)) + "\n";
  const auto text = [&](std::string_view key, std::string_view value) {
    out.append(key).append(" = ").append(toml_text(value)) += '\n';
  };
  if (e.provider == builtin && e.model_dir.empty()) text("model_file", e.model_file);
  if (!e.model_dir.empty()) text("model_dir", e.model_dir);
  if (e.provider == http) text("url", e.url);
  if (e.provider == http && !e.api_key_file.empty()) text("api_key_file", e.api_key_file);
  if (!e.api_key_header.empty()) text("api_key_header", e.api_key_header);
  if (!e.proxy.empty()) text("proxy", without_password(e.proxy));
  if (!e.ca_file.empty()) text("ca_file", e.ca_file);
  if (!e.query_prefix.empty()) text("query_prefix", e.query_prefix);
  if (!e.document_prefix.empty()) text("document_prefix", e.document_prefix);
  if (!e.query_members.empty()) out += "query_members = " + e.query_members.toml + "\n";
  if (!e.document_members.empty()) out += "document_members = " + e.document_members.toml + "\n";
  if (e.provider == client || e.provider == http) {
    text("name", e.name);
    text("metric", to_string(e.metric));
  }
  settings all;
  all.embedding = e;
  for (const auto& row : scalar_settings()) {
    const bool own = row.key == "threads" ? e.provider == builtin
                     : row.key == "replace"
                         ? alias.empty() || e.provider == builtin
                         : e.provider == http || (e.provider == client && row.key == "dimension");
    if (row.section == "embedding" && own) append_scalar(out, row, all);
  }
  return out;
}

std::string tls_table(const std::string& name, const tls_settings& tls, const std::string& ca_key) {
  return "\n[" + name + "]\ncertificate = " + toml_text(tls.certificate) + "\nkey = " + toml_text(tls.key) +
         "\n" + (tls.ca.empty() ? "" : ca_key + " = " + toml_text(tls.ca) + "\n");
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
  out += scalars_of(config);
  for (const auto& [alias, model] : config.all_models())
    out += embedding_of(alias, model);
  out += "\n[http]\nhosts = " + toml_list(config.gateway.hosts);
  out += "cors_origins = " + toml_list(config.gateway.cors_origins);
  if (config.gateway.tls) out += tls_table("http.tls", *config.gateway.tls, "client_ca");
  if (config.etcd_port.tls) out += tls_table("etcd.tls", *config.etcd_port.tls, "client_ca");
  if (config.client_tls) out += tls_table("client_tls", *config.client_tls, "ca");
  out += config.tls ? tls_table("tls", *config.tls, "ca") : "\n# no [tls]: peers are on this machine\n";
  return out;
}

} // namespace troupe::config
