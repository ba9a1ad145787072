#include "config/load.hpp"

#include "base/assert.hpp"
#include "config/draft.hpp"
#include "config/memory.hpp"
#include "config/start_line.hpp"
#include "config/units.hpp"

#include <algorithm>
#include <iterator>

namespace troupe::config {
namespace {

std::string with_node_id(std::string path, const node_id& id) {
  constexpr std::string_view mark = "{node}";
  for (auto at = path.find(mark); at != std::string::npos; at = path.find(mark, at + id.name.size()))
    path.replace(at, mark.size(), id.name);
  return path;
}

void insert_node_id(tls_settings& tls, const node_id& id) {
  for (auto* path : {&tls.certificate, &tls.key, &tls.ca})
    *path = with_node_id(*path, id);
}

/// Nodes with the same host as this one, which is counted too.
std::size_t nodes_on_this_machine(const node_config& node) {
  return static_cast<std::size_t>(
      std::ranges::count_if(node.members, [&](const member& m) { return m.peer.host == node.peer.host; }));
}

void fit_to_memory(node_config& node) {
  const auto nodes = nodes_on_this_machine(node);
  auto& limit = node.limits.memory_limit_bytes;
  if (limit == 0) limit = default_limit_bytes(node.memory, nodes);
  auto& quota = node.limits.memory_quota_bytes;
  if (quota == 0) {
    node.base_quota_bytes = base_quota_bytes(node.memory, nodes);
    quota = default_quota_bytes(node.memory, nodes, limit);
  }
  auto& history = node.storage.history_keep_bytes;
  if (history == 0) history = default_history_bytes(node.base_quota_bytes.value_or(quota));
  auto& cache = node.storage.value_cache_bytes;
  if (cache == 0 && node.storage.values_on_disk) cache = default_value_cache_bytes(limit);
}

std::vector<std::string> notices_about(const node_config& node) {
  std::vector<std::string> notices;
  const auto quota = node.limits.memory_quota_bytes;
  if (node.memory.bytes != 0 && !node.storage.values_on_disk && quota > node.memory.bytes / 4 * 3)
    notices.push_back("limits.memory_quota_bytes (" + format_size(quota) + ") leaves little of the " +
                      format_size(node.memory.bytes) +
                      " of memory for indexes and requests: writes may be refused before it is reached");
  const auto limit = node.limits.memory_limit_bytes;
  if (node.memory.bytes != 0 && limit > std::max(node.memory.bytes, default_limit_bytes(node.memory, 1)))
    notices.push_back("limits.memory_limit_bytes (" + format_size(limit) + ") is above the " +
                      format_size(node.memory.bytes) +
                      " of memory: the system may end the node before it refuses writes");
  if (const auto cache = node.storage.value_cache_bytes; cache > limit / 2)
    notices.push_back("storage.value_cache_bytes (" + format_size(cache) +
                      ") leaves little of the memory limit of " + format_size(limit) +
                      ": the cache will shrink before it is full");
  const auto count = node.members.size();
  if (count % 2 == 0 && !node.is_read_replica)
    notices.push_back(std::to_string(count) + " nodes survive the loss of no more nodes than " +
                      std::to_string(count - 1) + " do; an odd number is the better choice");
  return notices;
}

/// Precondition: the draft has no problems, so no field of this node or of a node of the file is absent.
node_config build(const draft& all, std::size_t self, bool is_read_replica, const available_memory& memory) {
  node_config out;
  static_cast<settings&>(out) = all.shared;
  out.cluster_name = all.cluster_name;
  out.source = all.file;
  out.is_read_replica = is_read_replica;
  if (is_read_replica) out.backup = {}; // it never leads, so it needs no credentials
  const auto& own = all.nodes.at(self);
  TROUPE_ASSERT(own.id && own.peer && own.http && own.data_dir, "a node without problems is complete");
  out.id = *own.id;
  out.peer = *own.peer;
  out.http = *own.http;
  out.client = own.client;
  out.etcd = own.etcd;
  out.monitoring = own.monitoring;
  out.data_dir = *own.data_dir;
  for (const auto& node : all.nodes)
    out.members.push_back({node.id, node.peer.value(), node.http.value(), node.etcd});
  std::ranges::sort(out.members, {}, &member::peer);
  if (out.tls) insert_node_id(*out.tls, out.id);
  if (out.gateway.tls) insert_node_id(*out.gateway.tls, out.id);
  if (out.etcd_port.tls) insert_node_id(*out.etcd_port.tls, out.id);
  if (out.client_tls) insert_node_id(*out.client_tls, out.id);
  out.memory = memory;
  fit_to_memory(out);
  out.notices = all.notices;
  std::ranges::move(notices_about(out), std::back_inserter(out.notices));
  out.variables = all.variables;
  return out;
}

} // namespace

connection_guard settings::guard_of(const std::optional<tls_settings>& of_port) const {
  const bool checks_certificates = of_port && !of_port->ca.empty();
  const bool has_certificate = tls || client_tls || gateway.tls || etcd_port.tls;
  return {.needs_token = !access.trusted_network && !checks_certificates,
          .refuses_credentials = has_certificate && !of_port && !access.allow_plaintext_credentials};
}

std::vector<address> node_config::peer_addresses() const {
  std::vector<address> out;
  for (const auto& m : members)
    out.push_back(m.peer);
  return out;
}

std::vector<member> node_config::others() const {
  std::vector<member> out;
  std::ranges::copy_if(members, std::back_inserter(out), [&](const member& m) { return m.peer != peer; });
  return out;
}

result<cluster_config> parse_cluster(std::string_view text, std::string_view file) {
  draft all;
  if (read_toml(text, file, all)) cross_check(all);
  if (!all.problems.empty()) return all.problems.to_error();
  cluster_config out;
  static_cast<settings&>(out) = all.shared;
  out.name = all.cluster_name;
  for (const auto& node : all.nodes)
    out.nodes.push_back({node.id.value(), node.peer.value(), node.http.value(), node.data_dir.value()});
  return out;
}

result<node_config> load_node(const start_arguments& given, const environment& env, const file_reader& read,
                              const available_memory& memory) {
  draft all;
  if (given.config) {
    const auto text = read(*given.config);
    if (!text) return error{text.error().code, "--config: " + text.error().detail};
    if (!read_toml(*text, *given.config, all)) return all.problems.to_error();
  }
  const auto flags = with_variables(given, env, all);
  std::optional<std::size_t> self = all.nodes.size();
  if (all.lists_nodes && (flags.node || !flags.read_replica))
    self = select_file_node(flags, env, all);
  else
    add_start_line_nodes(flags, env, all);
  cross_check(all);
  if (!all.problems.empty()) return all.problems.to_error();
  if (flags.form_or_join && all.nodes.size() == 1) {
    all.problems.add({"--form-or-join"},
                     "needs the addresses of the other nodes: in the file, or by --peers");
    return all.problems.to_error();
  }
  if (flags.join && all.nodes.size() == 1) {
    all.problems.add({flags.read_replica ? "--read-replica" : "--join"},
                     "needs the address of a member of the cluster: in the file, or by --peers");
    return all.problems.to_error();
  }
  auto out = build(all, self.value(), flags.read_replica, memory);
  out.has_default_host = !all.lists_nodes && !flags.host && is_loopback(out.http.host);
  if (out.has_default_host && flags.in_image)
    out.notices.emplace_back(
        "HTTP listens only inside this container; --host 0.0.0.0 lets a published port reach it");
  out.join = flags.join;
  out.form_or_join = flags.form_or_join;
  out.admin_token_file = flags.admin_token_file.value_or("");
  out.initial_admin_token_file = flags.initial_admin_token_file.value_or("");
  out.makes_administrator = flags.in_image && !flags.config && out.members.size() == 1 &&
                            !is_loopback(out.http.host) && !out.access.trusted_network &&
                            !flags.admin_token_file && !flags.initial_admin_token_file;
  return out;
}

} // namespace troupe::config
