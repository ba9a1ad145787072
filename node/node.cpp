#include "node/node.hpp"

#include "actors/audit.hpp"
#include "actors/raft/requests/access_check.hpp"
#include "actors/steady_clock.hpp"
#include "backup/target/open_target.hpp"
#include "base/ascii.hpp"
#include "base/process.hpp"
#include "config/units.hpp"
#include "net/mcp/mount.hpp"
#include "net/peers/tcp.hpp"
#include "net/rest/docs_ui.hpp"
#include "net/rest/monitoring_port.hpp"
#include "net/rest/mount.hpp"
#include "node/allocator.hpp"
#include "node/certificate_watch.hpp"
#include "node/etcd_metrics.hpp"
#include "node/etcd_port.hpp"
#include "node/initial_token.hpp"
#include "node/log_output.hpp"
#include "node/loopback_names.hpp"
#include "node/main_thread.hpp"
#include "node/process_memory.hpp"
#include "node/process_metrics.hpp"
#include "node/restart_commands.hpp"
#include "node/signed_tokens.hpp"
#include "node/turn_metrics.hpp"

#include <prometheus/registry.h>
#include <spdlog/spdlog.h>

#include <sys/resource.h>

#include <algorithm>
#include <atomic>
#include <random>
#include <utility>
#include <vector>

namespace troupe {

namespace {

exit_code report(const cannot_start& c) {
  spdlog::default_logger()->flush();
  print_last_line("trouped: " + c.why, static_cast<int>(c.code));
  return c.code;
}

/// The first lines of the log. They come before anything that can fail, and name the variables that have
/// decided something, since variables of other programs may have the same names.
void log_start(const config::node_config& config) {
  std::string variables;
  for (auto& variable : config.variables)
    variables += (variables.empty() ? "; " : ", ") + variable;
  const auto ports = (config.etcd ? " etcd=" + config.etcd->to_string() : "") +
                     (config.monitoring ? " monitoring=" + config.monitoring->to_string() : "");
  spdlog::info("trouped {}: node={} http={} peer={}{} data={} memory_quota={} memory_limit={}{}",
               TROUPE_VERSION, config.id.name, config.http.to_string(), config.peer.to_string(), ports,
               config.data_dir, config::format_size(config.limits.memory_quota_bytes),
               config::format_size(config.limits.memory_limit_bytes), variables);
  for (auto& notice : config.notices)
    spdlog::warn("config: {}", notice);
}

void log_console(const config::node_config& config, bool is_https) {
  if (!net::has_web_pages()) return;
  auto address = config.http;
  if (address.host == "0.0.0.0") address.host = "127.0.0.1";
  if (address.host == "::") address.host = "::1";
  spdlog::info("the console is at {}://{}/console/", is_https ? "https" : "http", address.to_string());
}

void log_guard(const config::node_config& config) {
  const auto is_guarded = [&](const config::address& port, const std::optional<config::tls_settings>& tls) {
    return !config::is_loopback(port.host) && config.guard_of(tls).needs_token;
  };
  if (is_guarded(config.http, config.gateway.tls) ||
      (config.etcd && is_guarded(*config.etcd, config.etcd_port.tls)))
    spdlog::info("other machines need a token, even while access control is off ([access] trusted_network)");
}

/// Waiting helps if an address of this machine does not exist yet, as before the network is up.
exit_code cannot_listen(const error& e) {
  return report({e.code == errc::unavailable ? exit_code::not_yet : exit_code::refused, e.detail});
}

std::mt19937_64 seeded() {
  std::random_device device;
  std::seed_seq seed{device(), device(), device(), device(), device(), device(), device(), device()};
  return std::mt19937_64{seed};
}

net::http_gateway_options options_of_gateway(const config::node_config& config) {
  auto& l = config.limits;
  net::http_gateway_options o;
  o.host = config.http.host;
  o.port = config.http.port;
  o.also_ipv6_loopback = config.has_default_host;
  o.guard = config.guard_of(config.gateway.tls);
  o.limits.header_bytes_max = l.http_header_bytes;
  o.limits.body_bytes_max = l.http_body_bytes;
  o.limits.pipeline_max = l.pipelined_requests;
  o.limits.idle_timeout = l.idle_timeout;
  o.limits.header_timeout = l.header_timeout;
  o.limits.body_timeout = l.body_timeout;
  for (auto& host : config.gateway.hosts)
    o.hosts.add(host);
  o.hosts.cors.origins = config.gateway.cors_origins;
  for (auto& member : config.members)
    o.hosts.add_member(member.http.to_string(), member.peer.to_string());
  if (config.etcd) o.hosts.add_member(config.etcd->to_string(), config.peer.to_string());
  return o;
}

net::api_options options_of_routes(const config::node_config& config,
                                   const std::shared_ptr<liveness>& alive) {
  auto& l = config.limits;
  net::api_options o;
  o.bounds = bounds_of(config);
  o.timeout_ms = static_cast<std::uint32_t>(l.request_timeout.count());
  o.range_limit_max = static_cast<std::uint32_t>(l.range_items);
  o.range_limit_default = std::min(o.range_limit_default, o.range_limit_max);
  o.range_bytes_max = static_cast<std::uint32_t>(l.range_bytes);
  const auto& e = config.embedding;
  o.model = {e.provider, e.name, e.dimension, e.metric};
  o.import_bytes_max = l.requests_in_flight_bytes / 2;
  o.search_on = true;
  o.why_frozen = [alive] { return alive->problem(); };
  o.default_syntax = config.search.default_syntax;
  return o;
}

/// `options`: those of the HTTP port.
result<void> serve_monitoring(net::event_loop& loop, const config::node_config& config,
                              net::http_gateway_options options, const std::shared_ptr<liveness>& alive) {
  if (!config.monitoring) return {};
  options.host = config.monitoring->host;
  options.port = config.monitoring->port;
  options.guard.needs_token = !config.access.trusted_network; // This port asks for no certificate.
  options.hosts.add_member(config.monitoring->to_string(), config.peer.to_string());
  if (const auto served =
          loop.serve<net::monitoring_port>(std::move(options), options_of_routes(config, alive));
      !served)
    return served.error();
  return {};
}

/// File descriptors reserved for C++ clients, peers, files and the actor system.
std::uint64_t descriptors_to_reserve(const config::node_config& config) {
  // libcurl keeps a socket and a pair for wake-ups for each request to an embedding endpoint.
  std::uint64_t requests = 0;
  for (const auto& [alias, model] : config.all_models())
    if (model.provider == embedding_provider::http) requests += 2 * model.concurrent_requests + 1;
  const auto monitoring =
      config.monitoring ? net::monitoring_port::connections_max + net::listener::surplus_max : 0;
  return 1'024 + 256 + 3 * requests + monitoring +
         (config.storage.values_on_disk ? value_store_descriptors : 0);
}

/// Raises the soft limit of file descriptors, which is usually far below what the cluster file allows.
/// Returns how many client connections can be served so that enough descriptors remain for the log.
std::uint64_t connections_allowed(std::uint64_t wanted, std::uint64_t reserved_descriptors) {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return wanted;
  const auto all = std::min<rlim_t>(wanted + reserved_descriptors, limit.rlim_max);
  if (limit.rlim_cur < all) {
    limit.rlim_cur = all;
    if (::setrlimit(RLIMIT_NOFILE, &limit) != 0) ::getrlimit(RLIMIT_NOFILE, &limit);
  }
  if (limit.rlim_cur >= wanted + reserved_descriptors) return wanted;
  const auto rest =
      limit.rlim_cur > 2 * reserved_descriptors ? limit.rlim_cur - reserved_descriptors : limit.rlim_cur / 2;
  spdlog::warn("only {} open files are allowed: {} connections are served instead of {}", limit.rlim_cur,
               rest, wanted);
  return rest;
}

net::frontend_options
options_of_frontend(const config::node_config& config, std::shared_ptr<const known_cluster> cluster,
                    const std::shared_ptr<node_memory>& memory, const std::shared_ptr<log_writer>& log,
                    const std::shared_ptr<turn_times>& turns, prometheus::Registry& registry) {
  net::frontend_options o{config.limits, config.log.slow_request};
  o.limits.connections = connections_allowed(config.limits.connections, descriptors_to_reserve(config));
  o.leader = [cluster] { return cluster->leader(); };
  o.party_of = [cluster](const credentials& from) { return party_of(cluster->access(), from); };
  o.term = [cluster] { return cluster->term(); };
  o.cluster = [cluster = std::move(cluster)] { return cluster->get(); };
  o.memory_room = [memory] { return memory->request_room(); };
  o.can_process = [memory](std::size_t bytes) { return memory->fits_requests(bytes); };
  o.report_memory = [memory](std::size_t used) { memory->request_bytes = used; };
  o.update_metrics = [process = std::make_shared<process_metrics>(registry),
                      lost = log_metrics(log, registry), longest_turns = turn_metrics(turns, registry)] {
    process->update();
    lost();
    longest_turns();
  };
  o.turns = turns;
  if (config.etcd) o.add_metrics = add_etcd_metrics;
  return o;
}

/// The certificates, by the port that shows them.
struct port_tls {
  net::middleman_options peer;
  net::middleman_options client;
  std::shared_ptr<const net::tls_credentials> http;
  std::shared_ptr<const net::tls_credentials> etcd;
  certificate_watches certificates;
};

port_tls tls_of_ports(const certificate_list& credentials, prometheus::Registry& registry) {
  port_tls tls;
  tls.peer.dials_members = true;
  for (auto& of_port : credentials) {
    tls.certificates.ports.emplace_back(of_port, registry);
    if (of_port->port() == net::tls_port::peer)
      tls.peer.tls = of_port;
    else if (of_port->port() == net::tls_port::client)
      tls.client.tls = of_port;
    else if (of_port->port() == net::tls_port::etcd)
      tls.etcd = of_port;
    else
      tls.http = of_port;
  }
  return tls;
}

open_data_options options_of_data(const config::node_config& config, std::mt19937_64& random) {
  open_data_options o;
  o.folder = config.data_dir;
  o.self = config.id;
  o.fresh_storage = {config.is_read_replica ? read_replica_mark : random(), random()};
  o.segment_bytes = config.storage.segment_bytes;
  o.tail_bytes = config.raft.tail_bytes;
  o.reserve_bytes = config.storage.reserve_bytes;
  o.memory_bytes = bytes_at(memory_mark::full, config.limits.memory_limit_bytes);
  if (config.storage.values_on_disk) {
    o.values_on_disk = {config.storage.value_cache_bytes};
    // The log takes up to half of the reserve, and a snapshot needs the values written.
    o.reserve_bytes += 2 * o.values_on_disk->unwritten_bytes_max;
  }
  return o;
}

void log_recovery(const opened_data& opened, const std::string& data_dir) {
  // A node that is started from another directory than before would otherwise seem to have lost its data.
  if (std::error_code failed; !opened.recovered)
    spdlog::info("starting without data, in the new or empty directory {}",
                 std::filesystem::absolute(data_dir, failed).lexically_normal().string());
  if (!opened.notes.empty()) spdlog::warn("recovery: {}", ascii::trimmed(opened.notes));
  for (auto& line : opened.recoveries)
    spdlog::warn("THIS DATA DIRECTORY WAS REBUILT, acknowledged writes may be missing: {}", line);
  // With the user who made the directory; until the log has grown, so at the first start.
  if (!opened.recoveries.empty() && opened.recovered &&
      opened.recovered->last_index == opened.recovered->snapshot.index)
    audit("{}", opened.recoveries.back());
  if (opened.replica != replica_state::agrees)
    spdlog::error("verify: this node's data differed from that of other nodes, and will be compared again");
}

} // namespace

result<std::optional<backup::archive_access>> open_backup_target(const config::node_config& config,
                                                                 std::function<bool()> cancelled) {
  if (config.backup.to.target.empty()) return std::optional<backup::archive_access>{};
  auto opened = backup::open_target(config.backup.to, std::move(cancelled));
  if (!opened) return error{opened.error().code, "[backup]: " + opened.error().detail};
  return std::optional{*std::move(opened)};
}

exit_code run_node(const config::node_config& config, const std::vector<std::string>& arguments) {
  auto log = open_log(config.log);
  if (!log) return report({exit_code::refused, log.error().detail});
  log_start(config);
  if (!return_freed_memory_in_background())
    spdlog::warn("could not start the thread that returns freed memory to the system");
  auto random = seeded();
  auto initial_token = read_initial_token(config);
  if (!initial_token) return report({exit_code::refused, initial_token.error().detail});

  const auto uploads_end_ms = std::make_shared<std::atomic<std::int64_t>>(INT64_MAX);
  const auto archive =
      open_backup_target(config, [uploads_end_ms] { return steady_now_ms() > *uploads_end_ms; });
  if (!archive) return report({exit_code::refused, archive.error().detail});

  auto registry = std::make_shared<prometheus::Registry>();
  const auto cluster = std::make_shared<known_cluster>();
  const auto alive = std::make_shared<liveness>();
  const auto turns = std::make_shared<turn_times>(config.log.slow_request,
                                                  [](const std::string& line) { spdlog::warn("{}", line); });
  const auto memory = make_process_memory(config.limits.memory_limit_bytes);
  const auto credentials = read_certificates(config);
  if (!credentials) return report({exit_code::refused, credentials.error().detail});
  auto tls = tls_of_ports(*credentials, *registry);
  for (const auto& [alias, model] : config.all_models())
    if (!model.ca_file.empty()) tls.certificates.models.emplace_back(alias, model.ca_file, *registry);
  auto search = prepare_search(config);
  if (auto* refused = std::get_if<cannot_start>(&search)) return report(*refused);
  const auto review = reviewer_of(config.search, std::get<search_setup>(search), cluster);
  auto gateway_options = options_of_gateway(config);
  gateway_options.tls = tls.http;
  auto routes = options_of_routes(config, alive);
  routes.review = review;
  routes.signed_tokens = make_signed_token_cache(cluster, config.cluster_name);
  routes.memory_room = [memory] { return memory->transient_room(); };
  routes.memory_fits = [memory](std::size_t bytes) { return memory->fits(bytes); };
  auto loop = std::make_shared<net::event_loop>(
      options_of_frontend(config, cluster, memory, *log, turns, *registry), registry);
  const auto gateway = loop->serve<net::http_gateway>(gateway_options);
  if (!gateway) return cannot_listen(gateway.error());
  (*gateway)->mount(std::make_shared<net::rest_mount>((*gateway)->front(), **gateway, routes));
  const net::mcp_options mcp{config.mcp.enabled, config.mcp.allow_writes, TROUPE_VERSION};
  (*gateway)->mount(std::make_shared<net::mcp_mount>(**gateway, std::move(routes), mcp));
  if (auto etcd = serve_etcd(*loop, **gateway, config, tls.etcd, review); !etcd)
    return cannot_listen(etcd.error());
  if (auto served = serve_monitoring(*loop, config, std::move(gateway_options), alive); !served)
    return cannot_listen(served.error());
  for (auto& port : {config.peer, config.client.value_or(config.peer)})
    if (auto free = net::check_port_free(port.host, port.port); !free) return cannot_listen(free.error());
  auto data = open_data(real_file_system(), options_of_data(config, random));
  if (auto* refused = std::get_if<cannot_start>(&data)) return report(*refused);

  auto& opened = std::get<opened_data>(data);
  if (const auto& known = opened.record.bootstrap; known.formed) cluster->set(known.accepted->cluster);
  memory->values = opened.values;
  log_recovery(opened, config.data_dir);
  std::get<search_setup>(search).models.front().embedder.cluster_is_new =
      !opened.recovered && !config.join && !config.form_or_join;
  log_console(config, tls.http != nullptr);
  log_guard(config);

  const auto new_admin = prepare_admin_token(config.admin_token_file);
  if (!new_admin) return report({exit_code::refused, new_admin.error().detail});
  if (*new_admin)
    initial_token = first_token{"--admin-token-file"};
  else if (!config.admin_token_file.empty())
    initial_token = token_of_existing_file(config.admin_token_file);
  else if (config.makes_administrator)
    initial_token = token_of_container(config.data_dir, /*is_new_store=*/!opened.recovered);
  if (!initial_token) return report({exit_code::refused, initial_token.error().detail});

  auto parts =
      std::make_shared<node_parts>(node_parts{.config = &config,
                                              .data = std::move(opened),
                                              .incarnation = incarnation_t{random() | 1},
                                              .fresh_cluster = {random(), random()},
                                              .random = random,
                                              .middleman = tls.peer,
                                              .loop = loop,
                                              .gateway = {loop, *gateway},
                                              .metrics = std::make_shared<node_metrics>(*registry),
                                              .search = std::move(std::get<search_setup>(search)),
                                              .searches = std::make_shared<search_metrics>(*registry),
                                              .client_middleman = tls.client,
                                              .new_admin = *new_admin,
                                              .initial_token = *initial_token,
                                              .cluster = cluster,
                                              .memory = memory,
                                              .memory_gauges = std::make_shared<memory_metrics>(*registry),
                                              .backup_gauges = std::make_shared<backup_metrics>(*registry),
                                              .archive = *archive,
                                              .uploads_end_ms = uploads_end_ms,
                                              .alive = alive,
                                              .turns = turns,
                                              .address_problem = warn_of_loopback_names(config)});
  parts->restart = restart_commands_of(config, arguments);
  run_actors(std::move(parts), arguments.front().c_str(), **log, tls.certificates);
}

} // namespace troupe
