#include "raft/peer_table.hpp"

#include "raft/identity_errors.hpp"

namespace troupe::raft {

void peer_table::connected(const std::string& address, incarnation_t process) {
  disconnected(address);
  auto& c = at(address);
  c.process = process;
  greet(c);
}

void peer_table::disconnected(const std::string& address) {
  auto found = connections_.find(address);
  if (found == connections_.end()) return;
  dismiss(found->second);
  set_joiner(found->second, nullptr);
  claims_.gone(address, now_ms_);
  connections_.erase(found);
}

void peer_table::greeted(const std::string& address, const hello& greeting) {
  auto& c = at(address);
  c.greeting = greeting;
  check(c);
}

void peer_table::answered(const std::string& address, std::uint64_t ping) {
  claims_.answered(address, ping);
  check_claims();
}

void peer_table::set_members(const known_members& known) {
  known_ = known;
  std::erase_if(lost_logs_, [&](auto& lost) { return !known_.newest.find(lost.first); });
  std::set<node_id> ids;
  for (auto& [address, c] : connections_) {
    if (c.greeting) check(c);
    if (c.admitted) ids.insert(c.admitted->id);
  }
  for (auto& id : ids)
    choose_connection(id);
}

void peer_table::log_lost(const node_id& who, incarnation_t process) {
  lost_logs_.insert_or_assign(who, process);
  for (auto& [address, c] : connections_)
    if (c.greeting && c.greeting->self.id == who) check(c);
}

bool peer_table::has_read_replica_at(const std::string& address) const {
  const auto found = connections_.find(address);
  return found != connections_.end() && found->second.greeting &&
         is_read_replica(found->second.greeting->self.storage);
}

void peer_table::tick(std::int64_t now_ms) {
  now_ms_ = now_ms;
  for (auto& [address, c] : connections_)
    if (c.leaves && c.leaves->passed(now_ms_)) check(c);
  check_claims();
}

void peer_table::repeat_hellos() {
  for (auto& [address, c] : connections_)
    if (!c.admitted) greet(c);
  auto ping = claims_.next_ping();
  for (auto& address : ping.addresses)
    greet(at(address), ping.number);
}

bool peer_table::is_admitted(const std::string& address) const {
  auto found = connections_.find(address);
  return found != connections_.end() && found->second.admitted;
}

std::set<std::string> peer_table::wanted_addresses() const {
  std::set<std::string> out;
  for (auto* members : {&known_.newest, &known_.committed})
    for (auto& m : members->members)
      if (m.id != self_.id) out.insert(m.peer_address);
  for (auto& address : claims_.waiting())
    out.insert(address);
  for (auto& [address, c] : connections_)
    if (c.admitted || c.joiner) out.insert(address);
  return out;
}

peer_table::connection& peer_table::at(const std::string& address) {
  auto& c = connections_[address];
  c.address = address;
  return c;
}

/// Decides anew about a connection. Precondition: it has a greeting.
void peer_table::check(connection& c) {
  auto& greeting = *c.greeting;
  auto result = check_hello(known_, greeting, level_, floor_);
  auto lost = lost_logs_.find(greeting.self.id);
  if (lost != lost_logs_.end() && lost->second == c.process) result = refuse_lost_log(known_, greeting);
  if (result.verdict == hello_verdict::removed && c.admitted) {
    if (!c.leaves) c.leaves.emplace(now_ms_, farewell_ms);
    if (!c.leaves->passed(now_ms_)) return;
  }
  c.leaves.reset();
  bool waits = result.verdict == hello_verdict::waiting;
  bool accepted = result.verdict == hello_verdict::accept;
  if (auto* holder = waits ? holder_of_id(c.address, greeting.self.id) : nullptr) {
    // Only the first node with this id can be added. The second one can be when the first has gone.
    waits = false;
    result.sentence = identity_error::id_taken(greeting.self, *holder, known_.newest);
    result.reply = hello_refused{result.verdict, result.sentence, known_.newest};
  }
  set_joiner(c, waits ? &greeting.self : nullptr);
  if (waits)
    actions_.push_back(peer_warning{c.address, result.sentence});
  else if (!accepted)
    actions_.push_back(peer_warning{c.address, "refused the node at " + c.address + ": " + result.sentence});
  if (result.reply) actions_.push_back(send_handshake{c.address, std::move(*result.reply)});
  const bool may_take_part = accepted && greeting.record.formed;
  if (!may_take_part) claims_.gone(c.address, now_ms_);
  if (may_take_part && holds_its_storage(c))
    admit(c, greeting.self);
  else
    dismiss(c);
}

/// Decides again about the connections that wait for a storage id that another process holds.
void peer_table::check_claims() {
  for (auto& address : claims_.waiting())
    check(at(address));
}

/// Whether this process takes part, if several show the same storage id.
bool peer_table::holds_its_storage(connection& c) {
  auto& who = c.greeting->self;
  if (who.storage == self_.storage) {
    // The other node has a copy of this node's folder. The other members decide which of the two takes part.
    actions_.push_back(peer_warning{c.address, identity_error::same_storage(who, self_)});
    return false;
  }
  auto* newest = find_storage(known_.newest, who);
  auto* committed = find_storage(known_.committed, who);
  bool is_unknown = !newest && !committed;
  bool is_named =
      (newest && newest->peer_address == c.address) || (committed && committed->peer_address == c.address);
  auto standing = claims_.claim(c.address, who.storage, is_named || is_unknown, now_ms_);
  if (standing == storage_claims::standing::copy) refuse_copy(c);
  return standing == storage_claims::standing::holds;
}

void peer_table::refuse_copy(connection& c) {
  auto& who = c.greeting->self;
  auto why = identity_error::copied(who, *claims_.holder(who.storage));
  // Warn the members here: the copy may end before it has connected to them.
  if (std::exchange(c.copy_reported, why) != why)
    for (auto& [address, other] : connections_)
      if (other.admitted)
        actions_.push_back(send_handshake{address, hello_refused{hello_verdict::accept, why, std::nullopt}});
  actions_.push_back(peer_warning{c.address, why});
  actions_.push_back(
      send_handshake{c.address, hello_refused{hello_verdict::replaced_storage, why, known_.newest}});
}

/// The node at another address that has this id and is a member or waits to be added; null: there is none.
const member* peer_table::holder_of_id(const std::string& address, const node_id& id) const {
  for (auto& [elsewhere, c] : connections_)
    if (c.greeting && c.greeting->self.id == id && elsewhere != address &&
        (c.joiner || find_storage(known_.newest, c.greeting->self)))
      return &c.greeting->self;
  return nullptr;
}

void peer_table::admit(connection& c, const member& who) {
  if (c.admitted == who) {
    // The node repeats its hello because it has not received ours. Answer at most once in hello_period_ms, or
    // two nodes that have admitted each other would never stop.
    if (now_ms_ - c.greeted_ms >= hello_period_ms) greet(c);
    return;
  }
  c.admitted = who;
  actions_.push_back(connection_checked{c.address, who});
  choose_connection(who.id);
  // The other node may have received our last hello before it knew that the cluster had formed.
  greet(c);
}

void peer_table::dismiss(connection& c) {
  if (!c.admitted) return;
  auto id = c.admitted->id;
  c.admitted.reset();
  actions_.push_back(connection_checked{c.address, std::nullopt});
  choose_connection(id);
}

void peer_table::set_joiner(connection& c, const member* who) {
  if (c.joiner && (!who || *c.joiner != *who)) {
    actions_.push_back(joiner_changed{*c.joiner, false});
    c.joiner.reset();
  }
  if (!who || c.joiner) return;
  c.joiner = *who;
  actions_.push_back(joiner_changed{*who, true});
}

/// If several connected nodes have one id, the core sends to the one that the newest membership names.
void peer_table::choose_connection(const node_id& id) {
  auto* named = known_.newest.find(id);
  const connection* best = nullptr;
  for (auto& [address, c] : connections_) {
    if (!c.admitted || c.admitted->id != id) continue;
    if (!best || (named && named->storage == c.admitted->storage)) best = &c;
  }
  auto now = active_.find(id);
  if (now != active_.end() && best && now->second == best->address) return;
  if (now != active_.end()) {
    actions_.push_back(peer_down{id, now->second});
    active_.erase(now);
  }
  if (!best) return;
  active_.emplace(id, best->address);
  actions_.push_back(peer_up{best->address, *best->admitted, best->greeting->known_level,
                             best->greeting->version, best->process});
}

void peer_table::greet(connection& c, std::uint64_t ping) {
  c.greeted_ms = now_ms_;
  actions_.push_back(send_hello{c.address, ping});
}

} // namespace troupe::raft
