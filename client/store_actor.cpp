#include "client/store_actor.hpp"

#include "base/excess.hpp"
#include "client/node_connection.hpp"
#include "messages/type_ids.hpp"
#include "net/peers/middleman.hpp"

#include <caf/all.hpp>
#include <caf/defaults.hpp>

#include <algorithm>
#include <random>
#include <utility>

namespace troupe::client {

namespace {

constexpr std::chrono::milliseconds timeout_max = std::chrono::minutes(10);
constexpr auto error_category = caf::atom("troupe");

result<net::middleman_options> options_of_middleman(const client_options& o) {
  net::middleman_options m;
  if (o.tls) {
    auto credentials = net::tls_credentials::read({o.tls->certificate, o.tls->key, o.tls->authority});
    if (!credentials) return failure{failure_kind::invalid, credentials.error().detail};
    m.tls = std::move(*credentials);
  }
  // Leave time to try the next address.
  m.connect = std::clamp(o.timeout / 4, std::chrono::milliseconds(50), m.connect);
  return m;
}

result<connection_options> options_of_connection(const std::vector<std::string>& endpoints,
                                                 const client_options& o) {
  if (endpoints.empty()) return failure{failure_kind::invalid, "no endpoint is given"};
  connection_options c;
  for (auto& e : endpoints) {
    auto parsed = parse_address(e);
    if (!parsed) return parsed.error();
    c.seeds.push_back(*std::move(parsed));
  }
  if (o.token.size() > UINT8_MAX)
    return failure{failure_kind::invalid, describe_excess("the token", o.token.size(), UINT8_MAX)};
  c.token = o.token;
  c.prefer_leader = o.prefer_leader;
  c.timeout = std::clamp(o.timeout, std::chrono::milliseconds(1), timeout_max);
  if (!o.in_order) c.first_seed = std::random_device{}() % c.seeds.size();
  return c;
}

/// Returns why the program's actor system cannot talk to nodes, or nullopt. Nodes would close such
/// connections without a reason that the program could see.
std::optional<std::string> unsuitable(caf::actor_system& system, const net::middleman_options& nodes) {
  const auto& config = system.config();
  const auto announced = system.types().make_value("troupe::client_requests");
  if (!system.has_middleman() || !announced || *announced->type().second != typeid(client_requests))
    return "troupe::client::configure() was not called for the configuration of this actor system";
  using caf::defaults::middleman::app_identifiers;
  const auto names = caf::get_or(config, "middleman.app-identifiers", app_identifiers);
  if (std::find_first_of(names.begin(), names.end(), app_identifiers.begin(), app_identifiers.end()) ==
      names.end())
    return "middleman.app-identifiers has to contain \"" + app_identifiers.front() + "\", the name of nodes";
  const auto heartbeat = caf::get_or(config, "middleman.heartbeat-interval", caf::timespan{0});
  if (heartbeat <= caf::timespan{0} || heartbeat > nodes.silence / 2)
    return "middleman.heartbeat-interval has to be more than 0 and at most " +
           std::to_string((nodes.silence / 2).count()) + "ms, because nodes close silent connections";
  const auto silence = caf::get_or(config, "middleman.connection-timeout", caf::timespan{0});
  if (silence != caf::timespan{0} && silence < 2 * nodes.heartbeat)
    return "middleman.connection-timeout has to be 0 or at least " +
           std::to_string((2 * nodes.heartbeat).count()) + "ms, twice the heartbeat interval of nodes";
  return std::nullopt;
}

} // namespace

void configure(caf::actor_system_config& config) {
  announce_network_messages(config);
  net::configure_middleman(config, {});
  config.add_error_category(error_category, [](std::uint8_t code, caf::atom_value, const caf::message& m) {
    const std::string kind{to_string(static_cast<failure_kind>(code))};
    return m.match_elements<std::string>() ? kind + ": " + m.get_as<std::string>(0) : kind;
  });
}

caf::expected<store_actor> spawn_store(caf::actor_system& system, const std::vector<std::string>& endpoints,
                                       const client_options& options) {
  auto connection = options_of_connection(endpoints, options);
  if (!connection) return make_error(connection.error());
  const auto middleman = options_of_middleman(options);
  if (!middleman) return make_error(middleman.error());
  if (auto why = unsuitable(system, *middleman))
    return make_error(failure{failure_kind::invalid, *std::move(why)});
  return store_actor{spawn_connection(system, *std::move(connection), net::spawn_dialer(system, *middleman))};
}

caf::error make_error(failure_kind kind) {
  return {static_cast<std::uint8_t>(kind), error_category};
}

caf::error make_error(failure why) {
  auto context =
      why.no_room ? caf::make_message(std::move(why.detail), true) : caf::make_message(std::move(why.detail));
  return {static_cast<std::uint8_t>(why.kind), error_category, std::move(context)};
}

std::optional<failure> failure_of(const caf::error& why) {
  if (!why || why.category() != error_category) return std::nullopt;
  const auto& context = why.context();
  const auto kind = static_cast<failure_kind>(why.code());
  if (context.match_elements<std::string, bool>())
    return failure{kind, context.get_as<std::string>(0), context.get_as<bool>(1)};
  return failure{kind,
                 context.match_elements<std::string>() ? context.get_as<std::string>(0) : std::string{}};
}

} // namespace troupe::client
