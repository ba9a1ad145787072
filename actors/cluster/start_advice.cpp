#include "actors/cluster/start_advice.hpp"

#include <algorithm>

namespace troupe {

namespace {

/// Returns the message if it is the hello of a node that tries to form a new cluster, and else null.
const raft::hello* as_forming_hello(const raft::handshake_message& message) {
  const auto* greeting = std::get_if<raft::hello>(&message);
  return greeting && !greeting->record.accepted && !greeting->joining ? greeting : nullptr;
}

} // namespace

start_advice::output start_advice::received_alone(const std::string& from,
                                                  const raft::handshake_message& message) {
  output out;
  const auto* theirs = as_forming_hello(message);
  if (std::holds_alternative<raft::hello>(message)) concerned_.erase(from);
  if (!theirs || theirs->addresses != listed_ || theirs->self.id == self_.id ||
      !std::ranges::binary_search(listed_, from))
    return out;
  const auto node = "node " + self_.id.name;
  concerned_.insert(from);
  begin("no new cluster forms, because the data directory of this node has a cluster of one from an earlier "
        "start; " +
            node + " goes on alone",
        "to start afresh without the keys and users of " + node +
            ", and only before any node is added, stop " + node + " and run: " + commands_.afresh,
        out);
  tell(from, out);
  return out;
}

start_advice::output start_advice::received_forming(const std::string& from,
                                                    const raft::handshake_message& message) {
  output out;
  if (!std::ranges::binary_search(listed_, from)) return out;
  const auto* refused = std::get_if<raft::hello_refused>(&message);
  if (refused && refused->reason == raft::hello_verdict::not_a_member) {
    const auto node = "node " + self_.id.name;
    concerned_.insert(from);
    begin("no new cluster forms, because the data directory of the node at " + from +
              " has a cluster from an earlier start; " + node + " waits",
          "to keep the data and grow that cluster, stop " + node + " and run: " + commands_.joining(from),
          out);
  }
  if (explains(from) || (explains_any() && as_forming_hello(message))) tell(from, out);
  return out;
}

void start_advice::disconnected(const std::string& address) {
  concerned_.erase(address);
  told_.erase(address);
}

void start_advice::begin(std::string what_happened, std::string way_out, output& out) {
  if (!way_out_.empty()) return;
  way_out_ = std::move(way_out);
  out.log = {std::move(what_happened), way_out_};
}

void start_advice::tell(const std::string& address, output& out) {
  if (told_.insert(address).second)
    out.messages.push_back(
        {address, raft::hello_refused{raft::hello_verdict::accept, way_out_, std::nullopt}});
}

} // namespace troupe
