// Checks that compare settings and nodes with each other.

#include "config/draft.hpp"
#include "config/error_text.hpp"
#include "config/member.hpp"
#include "config/schema.hpp"

#include <algorithm>
#include <filesystem>
#include <vector>

namespace troupe::config {
namespace {

const setting& row_of(std::string_view key) {
  const auto dot = key.find('.');
  return *std::ranges::find_if(scalar_settings(), [&](const setting& s) {
    return s.section == key.substr(0, dot) && s.key == key.substr(dot + 1);
  });
}

std::string shown(const draft& all, std::string_view key) {
  const auto& row = row_of(key);
  return std::string(key) + " (" + format_quantity(row.kind, row.get(all.shared)) + ")";
}

/// Requires low * times <= high, or < when strict. The problem is reported at the key that the file sets, the
/// low one if it sets both. Keys that have a problem of their own are not compared.
struct order {
  std::string_view low;
  std::string_view high;
  std::uint64_t times;
  bool strict;
  std::string_view why;
};

constexpr order orders[] = {
    {"raft.tick", "raft.heartbeat", 1, false, "a heartbeat is a number of ticks"},
    {"raft.heartbeat", "raft.election_timeout_min", 2, false,
     "one lost heartbeat must not start an election, so the timeout has to be at least twice the heartbeat"},
    {"raft.election_timeout_min", "raft.election_timeout_max", 1, true,
     "nodes wait a random time between the two, so that they do not all start an election at once"},
    {"limits.key_bytes", "limits.command_bytes", 1, true, "a command carries its keys"},
    {"limits.command_bytes", "raft.uncommitted_bytes", 1, false, "the largest command has to fit"},
    {"limits.command_bytes", "limits.requests_in_flight_bytes", 1, false, "the largest command has to fit"},
    {"limits.value_bytes", "limits.http_body_bytes", 1, false, "the largest value has to fit in a body"},
    {"limits.http_body_bytes", "limits.requests_in_flight_bytes", 1, false, "the largest body has to fit"},
    {"raft.append_bytes", "raft.inflight_bytes", 1, false, "a message on its way counts as in flight"},
};

void check_orders(draft& all) {
  for (const auto& o : orders) {
    if (all.problems.blames(all.where(o.low)) || all.problems.blames(all.where(o.high))) continue;
    const auto low = row_of(o.low).get(all.shared) * o.times;
    const auto high = row_of(o.high).get(all.shared);
    if (o.strict ? low < high : low <= high) continue;
    const bool blame_low = all.set_at.contains(o.low);
    const auto factor = o.times > 1 ? std::to_string(o.times) + " times " : std::string{};
    const auto relation = o.strict ? " has to be less than " : " must not be more than ";
    all.problems.add(all.where(blame_low ? o.low : o.high),
                     factor + shown(all, o.low) + relation + shown(all, o.high) + ": " + std::string(o.why));
  }
}

void check_command_holds_value(draft& all) {
  // Upper bound of the encoding of a transaction with one put, without key and value.
  constexpr std::uint64_t frame_bytes = 256;
  const auto& l = all.shared.limits;
  const std::string_view keys[] = {"limits.value_bytes", "limits.key_bytes", "limits.command_bytes"};
  if (std::ranges::any_of(keys, [&](auto key) { return all.problems.blames(all.where(key)); })) return;
  if (l.key_bytes + l.value_bytes + frame_bytes <= l.command_bytes) return;
  const bool blame_value = all.set_at.contains(keys[0]);
  all.problems.add(all.where(keys[blame_value ? 0 : 2]),
                   shown(all, keys[0]) + " and " + shown(all, keys[1]) + " do not fit in " +
                       shown(all, keys[2]) + ", with " + std::to_string(frame_bytes) + " bytes to spare");
}

void check_value_cache(draft& all) {
  const auto& storage = all.shared.storage;
  if (storage.value_cache_bytes != 0 && !storage.values_on_disk &&
      !all.problems.blames(all.where("storage.values")))
    all.problems.add(all.where("storage.value_cache_bytes"), "needs values = \"disk\"");
}

void check_whole_ticks(draft& all) {
  const auto tick = all.shared.raft.tick.count();
  if (all.problems.blames(all.where("raft.tick"))) return;
  for (std::string_view key : {"raft.heartbeat", "raft.election_timeout_min", "raft.election_timeout_max"}) {
    const auto time = row_of(key).get(all.shared);
    if (time % static_cast<std::uint64_t>(tick) == 0 || all.problems.blames(all.where(key))) continue;
    all.problems.add(all.where(all.set_at.contains(key) ? key : "raft.tick"),
                     shown(all, key) + " is not a whole number of ticks; " + shown(all, "raft.tick") +
                         " is the resolution of all times in [raft]");
  }
}

/// Computes the lease as raft/lease.hpp does, which subtracts two ticks of uncertainty.
void check_lease(draft& all) {
  const auto& r = all.shared.raft;
  if (!r.read_lease || all.problems.blames(all.where("raft.election_timeout_min"))) return;
  const auto promised = std::min(r.election_timeout_min - 2 * r.tick, lease_promise_max);
  const auto lease = static_cast<double>(promised.count()) / (1 + r.read_lease_drift);
  if (lease > static_cast<double>(r.heartbeat.count())) return;
  all.problems.add(
      all.where("raft.read_lease"),
      "has no effect: the lease expires two ticks before " + shown(all, "raft.election_timeout_min") +
          " and after a second at the latest, less the drift, and would expire before the next heartbeat");
}

/// A key of [embedding] and the providers that it belongs to.
struct provider_key {
  std::string_view key;
  std::vector<embedding_provider> of;
  bool needed;
};

void check_embedding(draft& all, const std::string& alias, const embedding_settings& e) {
  using enum embedding_provider;
  const auto section = model_section(alias);
  const auto provider_at = section + ".provider";
  if (all.problems.blames(all.where(provider_at))) return;
  if (!alias.empty() && e.provider != builtin && e.provider != http)
    return all.problems.add(all.where(all.set_at.contains(provider_at) ? provider_at : section),
                            std::string{R"(a named model needs provider = "builtin" or "http")"} +
                                (e.provider == client ? "; give the collection client_vectors instead" : ""));
  if (!alias.empty() && e.provider == http && all.set_at.contains(section + ".replace"))
    all.problems.add(all.where(section + ".replace"),
                     "has no effect on a named model with provider = \"http\"");
  const provider_key keys[] = {{"model_dir", {builtin}, false},
                               {"name", {client, http}, true},
                               {"dimension", {client, http}, true},
                               {"metric", {client, http}, false},
                               {"url", {http}, true},
                               {"api_key_file", {http}, false},
                               {"timeout", {http}, false},
                               {"retries", {http}, false},
                               {"passage_bytes", {http}, false},
                               {"query_prefix", {builtin, http}, false},
                               {"document_prefix", {builtin, http}, false},
                               {"query_members", {http}, false},
                               {"document_members", {http}, false},
                               {"send_dimensions", {http}, false},
                               {"batch_values", {http}, false},
                               {"concurrent_requests", {http}, false},
                               {"threads", {builtin}, false},
                               {"api_key_header", {http}, false},
                               {"proxy", {http}, false},
                               {"ca_file", {http}, false}};
  for (const auto& [key, of, needed] : keys) {
    const auto name = section + "." + std::string(key);
    const bool set = all.set_at.contains(name);
    if (std::ranges::find(of, e.provider) != of.end()) {
      if (needed && !set)
        all.problems.add(all.where(provider_at),
                         in_quotes(to_string(e.provider)) + " needs " + std::string(key));
    } else if (set && !all.problems.blames(all.where(name))) {
      std::string providers;
      for (const auto provider : of)
        if (alias.empty() || provider != client)
          providers += (providers.empty() ? "" : " or ") + in_quotes(to_string(provider));
      all.problems.add(all.where(name), "belongs to provider = " + providers + ", and provider is " +
                                            in_quotes(to_string(e.provider)));
    }
  }
  if (e.provider == http && !e.api_key_header.empty() && !all.set_at.contains(section + ".api_key_file"))
    all.problems.add(all.where(section + ".api_key_header"), "needs api_key_file");
}

void check_search(draft& all) {
  const auto& s = all.shared.search;
  if (s.stop_words && s.language != "english" && !all.problems.blames(all.where("search.language")))
    all.problems.add(all.where("search.stop_words"),
                     "there is a list of stop words for \"english\" only, and "
                     "language is " +
                         in_quotes(s.language));
}

std::string name_of(const draft_node& node) {
  if (node.id) return "node " + in_quotes(node.id->name);
  return node.peer ? "node " + node.peer->to_string() : "another node";
}

bool same_machine(const draft_node& a, const draft_node& b) {
  return a.peer && b.peer && a.peer->host == b.peer->host;
}

struct port_of_node {
  std::string role;
  std::optional<address> at;
  source_location source;
};

std::vector<port_of_node> ports_of(const draft_node& node) {
  return {{"peer", node.peer, node.peer_source},
          {"HTTP", node.http, node.http_source},
          {"client", node.client, node.client_source},
          {"etcd", node.etcd, node.etcd_source},
          {"monitoring", node.monitoring, node.monitoring_source}};
}

std::string normal_directory(const std::string& dir) {
  return (std::filesystem::path(dir) / "").lexically_normal().string();
}

void check_backup(draft& all) {
  if (all.problems.blames(all.where("backup.target"))) return;
  const auto& to = all.shared.backup.to;
  for (const auto& node : all.nodes)
    if (node.data_dir && !to.target.empty() &&
        normal_directory(to.target).starts_with(normal_directory(*node.data_dir)))
      return all.problems.add(all.where("backup.target"),
                              "lies within the data directory of " + name_of(node));
  for (const auto key : key_names("backup")) {
    const auto name = "backup." + std::string(key);
    if (!all.set_at.contains(name) || all.problems.blames(all.where(name))) continue;
    if (to.target.empty())
      all.problems.add(all.where(name), "needs a target, or there is no backup");
    else if (key.starts_with("s3_") && !to.is_s3())
      all.problems.add(all.where(name), "needs a target that begins with s3://");
  }
}

void check_pair(draft& all, const draft_node& a, const draft_node& b) {
  const bool one_machine = same_machine(a, b);
  if (a.id && b.id && *a.id == *b.id)
    all.problems.add(b.id_source, in_quotes(b.id->name) + " is the id of two nodes");
  for (const auto& later : ports_of(b))
    for (const auto& first : ports_of(a))
      if (first.at && later.at && collide(*first.at, *later.at, one_machine))
        all.problems.add(later.source,
                         later.at->to_string() + " is also the " + first.role + " address of " + name_of(a));
  if (!one_machine || !a.data_dir || !b.data_dir) return;
  const auto p = normal_directory(*a.data_dir), q = normal_directory(*b.data_dir);
  if (p == q)
    all.problems.add(b.data_dir_source,
                     in_quotes(*b.data_dir) + " is also the data directory of " + name_of(a));
  else if (p.starts_with(q) || q.starts_with(p))
    all.problems.add(b.data_dir_source, in_quotes(*b.data_dir) + " lies within the data directory of " +
                                            name_of(a) + ", or that within it");
}

void check_client_port(draft& all, const draft_node& node) {
  if (!node.client) return;
  for (auto* other : {&node.peer, &node.http})
    if (*other && collide(**other, *node.client, true))
      all.problems.add(node.client_source,
                       node.client->to_string() + " is the node's peer or HTTP address too");
  if (!is_loopback(node.client->host) && !all.set_at.contains("client_tls"))
    all.problems.add(
        node.client_source,
        node.client->to_string() +
            " can be reached from other machines: that needs [client_tls] with certificate, key and ca");
}

void check_etcd_port(draft& all, const draft_node& node) {
  for (auto* other : {&node.peer, &node.http, &node.client})
    if (node.etcd && *other && collide(**other, *node.etcd, true))
      all.problems.add(node.etcd_source,
                       node.etcd->to_string() + " is the node's peer, HTTP or client address too");
}

void check_monitoring_port(draft& all, const draft_node& node) {
  for (const auto& other : ports_of(node))
    if (node.monitoring && other.at && other.role != "monitoring" &&
        collide(*other.at, *node.monitoring, true))
      all.problems.add(node.monitoring_source,
                       node.monitoring->to_string() + " is the node's " + other.role + " address too");
}

void check_certificate_users(draft& all) {
  if (all.shared.etcd_port.certificate_users && !all.set_at.contains("etcd.tls.client_ca"))
    all.problems.add(all.where("etcd.certificate_users"),
                     "needs [etcd.tls] with client_ca, the CA of the users' certificates");
}

void check_node(draft& all, const draft_node& node) {
  if (node.data_dir && std::filesystem::path(*node.data_dir).lexically_normal() == "/")
    all.problems.add(node.data_dir_source, "is the root directory; give the node a directory of its own");
  if (node.peer && node.http)
    if (auto apart = check_apart(*node.peer, *node.http); !apart)
      all.problems.add(node.http_source, apart.error().detail);
  if (!node.peer) return;
  if (auto dialable = check_dialable(*node.peer); !dialable) {
    all.problems.add(node.peer_source, dialable.error().detail);
  } else if (!is_loopback(node.peer->host) && !all.shared.tls && !all.set_at.contains("tls")) {
    all.problems.add(node.peer_source, node.peer->to_string() +
                                           " can be reached from other machines, and whoever connects to a "
                                           "peer port is trusted with everything: that needs [tls] with "
                                           "certificate, key and ca (deploy/make-certificates makes them)");
  }
}

void check_reach(draft& all) {
  const auto loopback = [](const draft_node& n) { return n.peer && is_loopback(n.peer->host); };
  const auto remote = [](const draft_node& n) {
    return n.peer && !is_loopback(n.peer->host) && !is_wildcard(n.peer->host);
  };
  const auto other = std::ranges::find_if(all.nodes, remote);
  if (other == all.nodes.end()) return;
  for (const auto& node : all.nodes)
    if (loopback(node))
      all.problems.add(node.peer_source, node.peer->to_string() + " is unreachable for " + name_of(*other) +
                                             " at " + other->peer->to_string() +
                                             "; use loopback for all nodes or for none");
}

} // namespace

void cross_check(draft& all) {
  check_orders(all);
  check_command_holds_value(all);
  check_value_cache(all);
  check_whole_ticks(all);
  check_lease(all);
  check_search(all);
  check_backup(all);
  check_certificate_users(all);
  for (const auto& [alias, model] : all.shared.all_models())
    check_embedding(all, alias, model);
  for (std::size_t i = 0; i < all.nodes.size() && i < cluster_config::nodes_max; ++i) {
    check_node(all, all.nodes[i]);
    check_client_port(all, all.nodes[i]);
    check_etcd_port(all, all.nodes[i]);
    check_monitoring_port(all, all.nodes[i]);
    for (std::size_t j = 0; j < i; ++j)
      check_pair(all, all.nodes[j], all.nodes[i]);
  }
  check_reach(all);
}

} // namespace troupe::config
