#include "actors/cluster/cluster_joining.hpp"

#include "raft/identity_errors.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>

namespace troupe {

void cluster_joining::met_a_cluster() {
  spdlog::info(
      "cluster: a cluster already exists without this data directory, so this node does not bootstrap one");
  report("it found a cluster that does not know its data directory");
  greet_all();
}

void cluster_joining::connected(const std::string& address) const {
  if (!only_answers()) say_hello(address);
}

void cluster_joining::received(const std::string& address, const raft::handshake_message& message) {
  if (const auto* refused = std::get_if<raft::hello_refused>(&message)) on_refused(address, *refused);
  if (const auto* greeting = std::get_if<raft::hello>(&message)) on_hello(address, *greeting);
}

void cluster_joining::repeat_hellos() const {
  if (!only_answers()) greet_all();
}

void cluster_joining::say_hello(const std::string& address) const {
  const bool joining = (ctx_.options.join && !file_.accepted()) || has_met_a_cluster();
  links_.say_hello(address, joining, raft::log_position{});
}

void cluster_joining::greet_all() const {
  for (const auto& [address, link] : links_.connections())
    say_hello(address);
}

void cluster_joining::on_hello(const std::string& address, const raft::hello& greeting) {
  if (greeting.record.formed && greeting.known_level < ctx_.options.build.floor) {
    ctx_.warn(raft::identity_error::below_floor(greeting));
  } else if (greeting.record.formed && only_answers()) {
    say_hello(address);
  } else if (has_met_a_cluster() && greeting.record.accepted && !greeting.record.formed) {
    const auto sentence = raft::identity_error::not_formed(address, *greeting.record.accepted);
    report(sentence);
    ctx_.warn(sentence);
  }
}

void cluster_joining::on_refused(const std::string& address, const raft::hello_refused& refused) {
  // A node that is not listed may belong to an unrelated cluster.
  const bool is_listed = std::ranges::binary_search(ctx_.options.addresses, address);
  if (refused.reason == raft::hello_verdict::old_version && is_listed)
    return ctx_.stop_node(exit_code::refused, refused.sentence);
  if (has_met_a_cluster()) {
    // These answer a hello of the bootstrap, or come from a node that does not know that its cluster formed.
    if (refused.reason == raft::hello_verdict::replaced_storage ||
        refused.reason == raft::hello_verdict::not_a_member)
      return;
    report(refused.sentence);
  }
  ctx_.warn(refused.sentence);
  if (refused.reason != raft::hello_verdict::waiting || !refused.members) return;
  // This node has to connect to the leader to be added, and the leader may not be a listed node.
  for (const auto& other : refused.members->members)
    if (other.id != ctx_.options.self.id) member_addresses_.insert(other.peer_address);
  want_links();
}

void cluster_joining::report(const std::string& sentence) {
  if (sentence == reported_) return;
  reported_ = sentence;
  ctx_.out.send(cluster_forming{{}, {}, {}, sentence});
}

} // namespace troupe
