// troupe health: probes one node.

#include "command/health.hpp"
#include "client/cli/options.hpp"
#include "formats/json/writer.hpp"
#include "program/health_socket.hpp"

#include <poll.h>
#include <unistd.h>

#include <cstring>

namespace troupe::client {

namespace {

/// Empty: it is healthy.
result<std::string> problem_of_endpoint(const cli_options& o) {
  if (o.endpoints.size() != 1)
    return failure{
        failure_kind::invalid,
        "health probes one node: give --container, or one address in --endpoints or TROUPE_ENDPOINTS"};
  const auto status = client{o.endpoints, o.client}.status();
  if (!status) return status.error();
  if (!status->leader) return assess(*status).summary;
  for (const auto& member : status->members)
    if (member.id == status->self && member.id == status->leader && !member.keeps_up)
      return "DEGRADED: the disk of " + member.id.name + " is stalled";
  for (const auto& member : assess_with_leader(*status).members)
    if (member.id == status->self && member.state != member_state::ok &&
        member.state != member_state::unknown)
      return "DEGRADED: " + member.id.name + ": " + std::string{to_string(member.state)};
  return std::string{};
}

std::string problem_in_container(const cli_options& o) {
  const auto address = health_socket_address();
  pollfd node{::socket(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0), POLLIN, 0};
  std::string said(256, '\0');
  if (node.fd < 0 || ::connect(node.fd, reinterpret_cast<const sockaddr*>(&address), sizeof address) != 0) {
    said = std::string{"no node of troupe's image serves in this container: "} + std::strerror(errno);
  } else {
    ::poll(&node, 1, static_cast<int>(std::min<std::int64_t>(o.client.timeout.count(), INT32_MAX)));
    const auto size = ::read(node.fd, said.data(), said.size());
    said = size > 0 ? said.substr(0, static_cast<std::size_t>(size)) : "the node does not answer";
  }
  ::close(node.fd);
  return said == "ok" ? "" : "UNAVAILABLE: " + said;
}

exit_code run_health(const cli_options& o, bool in_container) {
  const auto problem = in_container ? problem_in_container(o) : problem_of_endpoint(o);
  if (!problem) return say(o, problem.error());
  const auto text = problem->empty() ? "healthy" : *problem;
  const auto members = [&](auto& out) { out.add("healthy", problem->empty()).add("summary", text); };
  return show(o, (o.json_output ? net::json_object(members) : text) + '\n',
              problem->empty() ? exit_code::ok : exit_code::no);
}

} // namespace

void add_health_command(CLI::App& app, cli_actions& actions) {
  auto* health = add_command(app, "health", "check that one node has a leader, and keeps up with it");
  const auto in_container = std::make_shared<bool>();
  health->add_flag("--container", *in_container,
                   "in troupe's image: check only that this container's node is alive");
  actions[health] = [in_container](const cli_options& o) { return run_health(o, *in_container); };
}

} // namespace troupe::client
