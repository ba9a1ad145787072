#include "actors/cluster/peer_identity_actor.hpp"

#include "actors/cluster/forming_report.hpp"
#include "raft/identity_errors.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

namespace troupe {

namespace {

void stop_node(peer_identity_pointer self, exit_code code, std::string why) {
  self->send(self->state.supervisor, fatal_failure{code, std::move(why)});
}

void warn(peer_identity_pointer self, const std::string& sentence) {
  auto& s = self->state;
  if (s.warnings.is_due(sentence, s.now_ms)) spdlog::warn("cluster: {}", sentence);
}

// node.id

result<void> try_to_write(peer_identity_pointer self, const storage::node_identity& identity) {
  auto& o = self->state.options;
  return storage::write_node_identity(*o.files, o.data_folder, identity);
}

/// False: the node stops.
bool write_record(peer_identity_pointer self) {
  auto& s = self->state;
  s.options.identity.cluster_record = encode(s.record);
  auto done = try_to_write(self, s.options.identity);
  if (!done) stop_node(self, code_of_failure(done.error()), "node.id: " + done.error().detail);
  return done.has_value();
}

level_in_force write_level(peer_identity_pointer self, feature_level level) {
  auto& s = self->state;
  auto identity = s.options.identity;
  identity.level = std::max(identity.level, level);
  if (identity.level == s.options.identity.level) return {identity.level};
  auto done = try_to_write(self, identity);
  if (done) s.options.identity = std::move(identity);
  // With a full disk the node goes on at the old level, and raft asks again.
  if (!done && done.error().code != errc::disk_full)
    stop_node(self, code_of_failure(done.error()), "node.id: " + done.error().detail);
  if (s.peers) s.peers->set_level(s.options.identity.level);
  return {s.options.identity.level};
}

// Links

void send(peer_identity_pointer self, const std::string& address, raft::handshake_message m,
          std::uint64_t ping = 0) {
  auto& s = self->state;
  if (auto link = s.links.find(address); link != s.links.end() && s.connected.contains(address))
    self->send(link->second, link_send_handshake{.message = std::move(m), .ping = ping});
}

/// With --form-or-join: this node has given up forming a cluster, and waits to be added to one.
bool has_met_a_cluster(const peer_identity_state& s) {
  return !s.forming.waits.empty() && !s.record.bootstrap.accepted;
}

void say_hello(peer_identity_pointer self, const std::string& address, std::uint64_t ping = 0) {
  auto& s = self->state;
  if (s.awaits_log) return;
  bool joining = (s.options.join && !s.record.bootstrap.accepted) || has_met_a_cluster(s);
  auto listed_at = s.own_identity ? s.own_identity->listed_at() : raft::log_position{};
  send(self, address,
       raft::hello{s.options.self, s.options.addresses, s.record.bootstrap, joining, listed_at,
                   s.options.build.known_level, s.options.build.version},
       ping);
}

/// Tells the link manager to which addresses there should be links.
void want_links(peer_identity_pointer self) {
  auto& s = self->state;
  if (!s.manager) return;
  // Include the cluster file: after a node has moved, the file may be newer than the log.
  auto addresses = s.peers ? s.peers->wanted_addresses() : s.member_addresses;
  addresses.insert(s.options.addresses.begin(), s.options.addresses.end());
  addresses.erase(s.options.self.peer_address);
  if (addresses == s.wanted) return;
  s.wanted = addresses;
  self->send(s.manager, wanted_peers{std::move(addresses)});
}

// A node of a formed cluster

/// Carries out what the peer table decided.
struct peer_action_handler {
  peer_identity_pointer self;

  peer_link_actor link_to(const std::string& address) const {
    auto found = self->state.links.find(address);
    return found == self->state.links.end() ? peer_link_actor{} : found->second;
  }
  void operator()(const raft::send_hello& a) const { say_hello(self, a.address, a.ping); }
  void operator()(raft::send_handshake& a) const { send(self, a.address, std::move(a.body)); }
  void operator()(const raft::connection_checked& a) const {
    auto& s = self->state;
    auto link = link_to(a.address);
    if (!link) return;
    link_identity identity;
    if (a.identity)
      identity = {s.record.bootstrap.accepted->cluster, s.options.self.id, a.identity->id,
                  a.identity->storage};
    if (auto up = s.connected.find(a.address); up != s.connected.end()) identity.serial = up->second.serial;
    self->send(link, std::move(identity));
  }
  void operator()(const raft::peer_up& a) const {
    // There is no link if the link manager was restarted and the table has not forgotten this connection yet.
    if (auto link = link_to(a.address))
      self->send(self->state.raft, peer_state{a.identity.id, link, true, a.identity,
                                              build_info{a.known_level, a.version}, a.process});
  }
  void operator()(const raft::peer_down& a) const {
    self->send(self->state.raft, peer_state{a.id, link_to(a.address), false, {}});
  }
  void operator()(const raft::joiner_changed& a) const {
    self->send(self->state.raft, joiner_state{a.node, a.connected});
  }
  void operator()(const raft::peer_warning& a) const {
    if (!self->state.advice->explains(a.address)) warn(self, a.sentence);
  }
};

void carry_out(peer_identity_pointer self) {
  for (auto& action : self->state.peers->ready())
    std::visit(peer_action_handler{self}, action);
}

void stop(peer_identity_pointer self, const raft::stop_reason& reason) {
  using kind = raft::stop_reason::kind;
  auto& s = self->state;
  auto& accepted = s.record.bootstrap.accepted;
  switch (reason.why) {
  case kind::refused: return stop_node(self, exit_code::refused, reason.sentence);
  case kind::foreign_folder:
    return stop_node(self, exit_code::refused,
                     is_read_replica(s.options.self.storage)
                         ? raft::identity_error::replica_of_another_cluster(s.options.self, accepted->cluster)
                         : raft::identity_error::foreign_folder(s.options.data_folder, accepted->cluster));
  case kind::removed:
    // Recorded in the folder, so that the node does not vote if it is started where no other node can refuse
    // it.
    accepted = reason.members;
    if (write_record(self))
      stop_node(self, is_read_replica(s.options.self.storage) ? exit_code::not_yet : exit_code::refused,
                raft::identity_error::removed(s.options.self, reason.members));
    return;
  case kind::lost_log:
    // Recorded in the folder, because a later leader cannot know that the log is incomplete.
    if (raft::find_storage(reason.members, s.options.self)) accepted = reason.members;
    accepted = raft::without_storage(*accepted, s.options.self.id);
    if (write_record(self))
      stop_node(self, exit_code::storage, raft::identity_error::lost_log(s.options.self, reason.members));
    return;
  }
}

void on_members(peer_identity_pointer self, raft::known_members known) {
  auto& s = self->state;
  // The log of a node that was added lately may not have reached the membership that added the node.
  auto& accepted = *s.record.bootstrap.accepted;
  auto begun_at = s.record.joined_at.value_or(raft::log_position{term_t{1}, index_t{1}});
  if (known.committed_at < begun_at || known.committed.members.empty()) {
    known.committed = accepted;
    known.committed_at = begun_at;
  }
  if (known.newest_at < known.committed_at || known.newest.members.empty()) {
    known.newest = known.committed;
    known.newest_at = known.committed_at;
  }
  s.own_identity->set_members(known, s.now_ms);
  s.peers->set_members(known);
  carry_out(self);
  want_links(self);
}

void become_formed(peer_identity_pointer self) {
  auto& s = self->state;
  auto& formed = *s.record.bootstrap.accepted;
  s.bootstrap.reset();
  s.member_addresses.clear();
  spdlog::info("cluster: {} cluster={} members={}", s.record.joined_at ? "joined" : "formed",
               formed.cluster.to_string(), formed.members.size());
  self->send(s.raft, cluster_formed{formed, s.record.joined_at.has_value(), s.options.self});
  s.own_identity.emplace(s.options.self, formed.cluster, s.options.addresses, s.options.rebuilt);
  s.peers.emplace(s.options.self, s.options.identity.level);
  s.peers->tick(s.now_ms);
  on_members(self, {});
  for (auto& [address, link] : s.connected)
    s.peers->connected(address, link.process);
  carry_out(self);
}

void on_peer_handshake(peer_identity_pointer self, const std::string& address,
                       const raft::handshake_message& m) {
  auto& s = self->state;
  if (auto* greeting = std::get_if<raft::hello>(&m)) {
    // Without the link nothing can be answered. The other node repeats its hello.
    if (!s.links.contains(address)) return;
    s.peers->greeted(address, *greeting);
    carry_out(self);
    want_links(self);
  } else if (auto* refused = std::get_if<raft::hello_refused>(&m)) {
    warn(self, "the node at " + address + " refuses this one: " + refused->sentence);
    // Its log may be one that the voters have lost.
    if (s.peers->has_read_replica_at(address)) return;
    auto& listed = s.options.addresses;
    bool meets_own_cluster =
        std::any_of(listed.begin(), listed.end(), [&](auto& a) { return s.peers->is_admitted(a); });
    if (auto reason = s.own_identity->refused(address, *refused, meets_own_cluster, s.now_ms))
      stop(self, *reason);
  }
}

// A node with an empty folder

/// Between log lines about missing nodes, which may come and go.
constexpr std::int64_t missing_period_ms = 5'000;

void log_missing(peer_identity_pointer self) {
  auto& s = self->state;
  auto& missing = s.forming.missing;
  if (missing == s.last_missing || s.now_ms < s.next_missing_ms) return;
  s.last_missing = missing;
  s.next_missing_ms = s.now_ms + missing_period_ms;
  if (!missing.empty()) spdlog::info("cluster: forms when all nodes have met; missing: {}", missing);
}

void report_forming(peer_identity_pointer self) {
  auto& s = self->state;
  auto now = forming_report(*s.bootstrap, s.options.addresses, s.options.ids);
  if (now == s.forming) return;
  s.forming = now;
  self->send(s.raft, std::move(now));
}

void report_waiting(peer_identity_pointer self, const std::string& sentence) {
  auto& s = self->state;
  if (sentence == s.forming.waits) return;
  s.forming = {{}, {}, {}, sentence};
  self->send(s.raft, s.forming);
}

/// Gives up the bootstrap, in which this folder has accepted nothing. That is not recorded: after a restart
/// the node meets the cluster again, and no other one can form while a listed node has a folder of it.
void wait_to_be_added(peer_identity_pointer self) {
  auto& s = self->state;
  s.bootstrap.reset();
  spdlog::info(
      "cluster: a cluster already exists without this data directory, so this node does not bootstrap one");
  report_waiting(self, "it found a cluster that does not know its data directory");
  for (auto& [address, link] : s.connected)
    say_hello(self, address);
}

/// Carries out the output of the bootstrap until there is none left.
void carry_out_bootstrap(peer_identity_pointer self) {
  auto& s = self->state;
  while (s.bootstrap) {
    auto out = s.bootstrap->ready();
    if (out.persist) {
      s.record.bootstrap = *out.persist;
      if (!write_record(self)) return;
      s.bootstrap->persisted();
    }
    for (auto& m : out.messages)
      send(self, m.to, std::move(m.body));
    if (s.options.form_or_join && s.bootstrap->state() == raft::bootstrap_state::replaced_storage)
      return wait_to_be_added(self);
    if (auto& problem = s.bootstrap->problem(); problem != s.last_problem) {
      s.last_problem = problem;
      if (!problem.empty() && !s.advice->explains_any()) warn(self, problem);
    }
    switch (s.bootstrap->state()) {
    case raft::bootstrap_state::waiting: break;
    case raft::bootstrap_state::formed: return become_formed(self);
    case raft::bootstrap_state::replaced_storage:
    case raft::bootstrap_state::foreign_folder: {
      auto why = s.bootstrap->problem();
      s.bootstrap.reset();
      return stop_node(self, exit_code::refused, why);
    }
    }
    if (!out.persist && out.messages.empty()) return report_forming(self);
  }
}

/// Joins the cluster if the message says that this node was added to one. The log counts as started at once:
/// the node acknowledges nothing before that is durable, and from then on a missing log is a lost log.
bool join(peer_identity_pointer self, const raft::handshake_message& m) {
  auto& s = self->state;
  auto* told = std::get_if<raft::formed_membership>(&m);
  if (!told || !told->at.index || s.record.bootstrap.accepted) return false;
  if (!raft::find_storage(told->formed, s.options.self)) return false;
  s.record = {{told->formed, true}, true, told->at};
  if (write_record(self)) become_formed(self);
  return true;
}

/// A refusal, while this node waits to be added to a cluster.
void on_refused_joiner(peer_identity_pointer self, const std::string& address,
                       const raft::hello_refused& refused) {
  auto& s = self->state;
  // A node that is not listed may belong to an unrelated cluster.
  auto& listed = s.options.addresses;
  bool is_listed = std::binary_search(listed.begin(), listed.end(), address);
  if (refused.reason == raft::hello_verdict::old_version && is_listed)
    return stop_node(self, exit_code::refused, refused.sentence);
  if (has_met_a_cluster(s)) {
    // These answer a hello of the bootstrap, or come from a node that does not know that its cluster formed.
    if (refused.reason == raft::hello_verdict::replaced_storage ||
        refused.reason == raft::hello_verdict::not_a_member)
      return;
    report_waiting(self, refused.sentence);
  }
  warn(self, refused.sentence);
  if (refused.reason != raft::hello_verdict::waiting || !refused.members) return;
  // This node has to connect to the leader to be added, and the leader may not be a listed node.
  for (auto& other : refused.members->members)
    if (other.id != s.options.self.id) s.member_addresses.insert(other.peer_address);
  want_links(self);
}

/// Whether a node with --form-or-join has to join the cluster of this listed node. It may be no member, or a
/// learner that was added while it was down. The folder of a voter has lost data: the bootstrap refuses it.
bool is_cluster_to_join(const peer_identity_state& s, const std::string& address, const raft::hello& theirs) {
  if (!s.options.form_or_join || s.record.bootstrap.accepted) return false;
  if (!theirs.record.accepted || !theirs.record.formed) return false;
  auto* known = raft::find_storage(*theirs.record.accepted, s.options.self);
  return std::ranges::binary_search(s.options.addresses, address) && !(known && known->voter);
}

/// Whether this joining node greets nobody first. An older leader could make a voter of a read replica.
bool only_answers(const peer_identity_state& s) {
  return is_read_replica(s.options.self.storage);
}

// Events

void advise(peer_identity_pointer self, start_advice::output advice) {
  for (const auto& line : advice.log)
    warn(self, line);
  for (auto& m : advice.messages)
    send(self, m.to, std::move(m.body));
}

void on_handshake(peer_identity_pointer self, const handshake_received& r) {
  auto& s = self->state;
  if (s.awaits_log) return; // the other node repeats its hello
  auto* refused = std::get_if<raft::hello_refused>(&r.message);
  if (refused && refused->reason == raft::hello_verdict::accept) return warn(self, refused->sentence);
  // With --form-or-join the new nodes find their way by themselves.
  if (s.is_alone && !s.options.form_or_join) advise(self, s.advice->received_alone(r.address, r.message));
  if (s.bootstrap && !s.record.bootstrap.accepted && !s.options.form_or_join)
    advise(self, s.advice->received_forming(r.address, r.message));
  if (s.peers) return on_peer_handshake(self, r.address, r.message);
  if (join(self, r.message)) return;
  auto* greeting = std::get_if<raft::hello>(&r.message);
  if (s.bootstrap) {
    if (greeting && is_cluster_to_join(s, r.address, *greeting)) return wait_to_be_added(self);
    s.bootstrap->step(r.address, r.message);
    carry_out_bootstrap(self);
  } else if (refused) {
    on_refused_joiner(self, r.address, *refused);
  } else if (greeting && greeting->record.formed && only_answers(s)) {
    if (greeting->known_level >= levels::read_replicas) return say_hello(self, r.address);
    warn(self, "waits for an upgrade of " + greeting->self.id.name + ", whose version has no read replicas");
  } else if (greeting && has_met_a_cluster(s) && greeting->record.accepted && !greeting->record.formed) {
    auto sentence = raft::identity_error::not_formed(r.address, *greeting->record.accepted);
    report_waiting(self, sentence);
    warn(self, sentence);
  }
}

void on_disconnected(peer_identity_pointer self, const std::string& address) {
  auto& s = self->state;
  // The node may come back with another folder, and a membership with the former one could never form.
  if (s.bootstrap) s.bootstrap->disconnected(address);
  if (s.peers) {
    s.own_identity->disconnected(address);
    s.peers->disconnected(address);
    carry_out(self);
  }
  s.advice->disconnected(address);
  s.connected.erase(address);
}

void on_link_state(peer_identity_pointer self, const link_state& l) {
  auto& s = self->state;
  on_disconnected(self, l.address);
  if (l.up) s.connected[l.address] = l;
  if (s.bootstrap) {
    if (l.up) s.bootstrap->connected(l.address);
    return carry_out_bootstrap(self);
  }
  if (l.up && s.peers) {
    s.peers->connected(l.address, l.process);
    carry_out(self);
  } else if (l.up && !only_answers(s)) {
    say_hello(self, l.address);
  }
  want_links(self);
}

void on_links(peer_identity_pointer self, links_ready& ready) {
  auto& s = self->state;
  // A restarted manager has new links and does not know the wanted addresses.
  if (ready.manager != s.manager) s.wanted.clear();
  s.manager = std::move(ready.manager);
  auto before = std::exchange(s.links, std::move(ready.links));
  for (auto& [address, link] : before) {
    auto now = s.links.find(address);
    if (now == s.links.end() || now->second != link) on_disconnected(self, address);
  }
  want_links(self);
}

void on_tick(peer_identity_pointer self, const tick& t) {
  auto& s = self->state;
  s.now_ms = t.steady_ms;
  if (s.peers) {
    if (auto reason = s.own_identity->tick(s.now_ms)) return stop(self, *reason);
    s.peers->tick(s.now_ms);
    carry_out(self);
  }
  if (s.now_ms < s.next_hello_ms) return;
  s.next_hello_ms = s.now_ms + raft::hello_period_ms;
  if (s.bootstrap) {
    s.bootstrap->tick();
    carry_out_bootstrap(self);
    if (s.bootstrap) log_missing(self);
  } else if (s.peers) {
    s.peers->repeat_hellos();
    carry_out(self);
  } else if (!only_answers(s)) {
    for (auto& [address, link] : s.connected)
      say_hello(self, address);
  }
}

} // namespace

peer_identity_actor::behavior_type peer_identity_behavior(peer_identity_pointer self,
                                                          peer_identity_options options, raft_actor raft,
                                                          supervisor_actor supervisor) {
  auto& s = self->state;
  s.options = std::move(options);
  s.record = s.options.record;
  s.raft = std::move(raft);
  s.supervisor = std::move(supervisor);
  s.advice.emplace(s.options.self, s.options.addresses, s.options.restart);
  s.awaits_log = is_read_replica(s.options.self.storage) && s.record.bootstrap.formed;
  if (s.record.bootstrap.formed)
    become_formed(self);
  else if (s.record.bootstrap.accepted || !s.options.join)
    s.bootstrap.emplace(s.options.self, s.options.addresses, s.record.bootstrap, s.options.fresh_cluster);
  else if (!is_read_replica(s.options.self.storage))
    spdlog::info("cluster: waits to be added: troupe member add {}", s.options.self.id.name);
  carry_out_bootstrap(self);
  return {
      [=](links_ready& ready) { on_links(self, ready); },
      [=](const link_state& l) { on_link_state(self, l); },
      [=](const handshake_received& r) { on_handshake(self, r); },
      [=](const link_answered& a) {
        auto& peers = self->state.peers;
        if (!peers) return;
        peers->answered(a.address, a.ping);
        carry_out(self);
      },
      [=](log_started) -> caf::result<log_started> {
        auto& record = self->state.record;
        if (!std::exchange(record.log_started, true) && !write_record(self))
          return caf::make_error(caf::sec::runtime_error, "node.id was not written");
        return log_started{};
      },
      [=](const level_in_force& l) { return write_level(self, l.level); },
      [=](const members_known& m) {
        self->state.is_alone = m.known.newest.members.size() == 1;
        self->state.awaits_log = false;
        on_members(self, m.known);
      },
      [=](const log_lost& l) {
        self->state.peers->log_lost(l.member_id, l.process);
        carry_out(self);
      },
      [=](const tick& t) { on_tick(self, t); },
  };
}

} // namespace troupe
