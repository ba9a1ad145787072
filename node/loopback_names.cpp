#include "node/loopback_names.hpp"

#include "net/peers/tcp.hpp"

#include <spdlog/spdlog.h>

#include <netdb.h>

#include <algorithm>
#include <array>

namespace troupe {

namespace {

/// Empty if the host has none, or is unknown.
std::string loopback_address_of(const config::address& port) {
  const auto found = net::look_up(port.host, port.port);
  if (!found) return {};
  std::array<char, NI_MAXHOST> text{};
  ::getnameinfo(reinterpret_cast<const sockaddr*>(&found->front().bytes), found->front().size, text.data(),
                text.size(), nullptr, 0, NI_NUMERICHOST);
  return config::is_loopback(text.data()) ? text.data() : "";
}

std::string loopback_problem(const config::address& port) {
  const auto address = config::is_loopback(port.host) ? "" : loopback_address_of(port);
  if (address.empty()) return {};
  return "other machines cannot reach " + port.to_string() + ", because " + port.host + " is " + address +
         " on this one: give that name the machine's network address in /etc/hosts, and restart the node";
}

} // namespace

std::string warn_of_loopback_names(const config::node_config& config) {
  for (const auto& port : {std::optional{config.http}, config.etcd, config.client, config.monitoring})
    if (const auto problem = port ? loopback_problem(*port) : ""; !problem.empty())
      spdlog::warn("{}", problem);
  auto problem = loopback_problem(config.peer);
  const auto is_elsewhere = [](const config::member& m) { return loopback_address_of(m.peer).empty(); };
  if (problem.empty() || std::ranges::none_of(config.others(), is_elsewhere)) return {};
  spdlog::error("{}", problem);
  return problem;
}

} // namespace troupe
