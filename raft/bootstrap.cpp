#include "raft/bootstrap.hpp"

#include "base/assert.hpp"
#include "base/entry_archive.hpp"
#include "raft/identity_errors.hpp"
#include "raft/peer_identity.hpp"

#include <algorithm>
#include <utility>

namespace troupe::raft {

namespace {

std::vector<std::string> addresses_of(const membership& v) {
  std::vector<std::string> out;
  for (auto& m : v.members)
    out.push_back(m.peer_address);
  std::sort(out.begin(), out.end());
  return out;
}

bool is_same_node(const member& a, const member& b) {
  return a.id == b.id && a.storage == b.storage;
}

} // namespace

bootstrap::bootstrap(member self, std::vector<std::string> addresses, bootstrap_record from_disk,
                     cluster_id fresh_cluster, bool listens)
    : self_(std::move(self)), addresses_(std::move(addresses)), fresh_cluster_(fresh_cluster),
      listens_(listens), durable_(std::move(from_disk)) {
  TROUPE_ASSERT(self_.id && self_.storage && fresh_cluster_,
                "a node needs an id and random bits to form a cluster");
  TROUPE_ASSERT(std::is_sorted(addresses_.begin(), addresses_.end()) &&
                    std::adjacent_find(addresses_.begin(), addresses_.end()) == addresses_.end() &&
                    is_listed(self_.peer_address),
                "addresses are sorted, unique, and include the own one");
  TROUPE_ASSERT(durable_.accepted || !durable_.formed, "formed without a membership");
  if (durable_.accepted) {
    auto* known = durable_.accepted->find(self_.id);
    if (!known || known->storage != self_.storage) {
      set(bootstrap_state::foreign_folder, identity_error::folder_of_another_node(self_, *durable_.accepted));
      return;
    }
    if (durable_.formed) set(bootstrap_state::formed, {});
    accepted_by_ = {self_.peer_address, durable_.accepted->members.front().peer_address};
    form_if_all_accepted();
  }
  review();
}

void bootstrap::end_listening() {
  listens_ = false;
  review();
}

void bootstrap::connected(const std::string& address) {
  if (!is_listed(address) || address == self_.peer_address) return;
  refusals_.erase(address);
  greet(address);
}

void bootstrap::disconnected(const std::string& address) {
  met_.erase(address);
  callers_.erase(address);
  refusals_.erase(address);
  review();
}

void bootstrap::tick() {
  for (auto& address : addresses_)
    if (address != self_.peer_address) greet(address);
}

void bootstrap::step(const std::string& from, const handshake_message& m) {
  if (from == self_.peer_address) return;
  if (state_ == bootstrap_state::replaced_storage || state_ == bootstrap_state::foreign_folder) return;
  if (state_ == bootstrap_state::formed) {
    // Send the membership to nodes that connect after the cluster has formed.
    auto* greeting = std::get_if<hello>(&m);
    if (!greeting) return;
    const log_position first{term_t{1}, index_t{1}};
    known_members known{*durable_.accepted, first, *durable_.accepted, first};
    if (auto reply = check_hello(known, *greeting).reply) send(from, std::move(*reply));
    return;
  }
  if (is_listed(from))
    std::visit([&](auto& body) { receive(from, body); }, m);
  else
    receive_unlisted(from, m);
  review();
}

void bootstrap::receive_unlisted(const std::string& from, const handshake_message& m) {
  if (const auto* greeting = std::get_if<hello>(&m)) {
    if (greeting->record.formed && !durable_.accepted && !is_read_replica(greeting->self.storage)) {
      callers_.insert(from);
      return greet(from);
    }
    send(from,
         hello_refused{hello_verdict::stale_list,
                       identity_error::not_in_list(self_, addresses_, from, *greeting), durable_.accepted});
  } else if (const auto* refused = std::get_if<hello_refused>(&m); refused && callers_.erase(from) != 0) {
    if (refused->members) knows_another_folder(from, *refused->members);
  }
}

void bootstrap::receive(const std::string& from, const hello& m) {
  met_[from] = m;
  if (auto& theirs = m.record.accepted) {
    if (m.record.formed)
      learn_formed(from, *theirs);
    else
      consider(from, *theirs);
    return;
  }
  if (!durable_.accepted) return;
  auto& ours = *durable_.accepted;
  // A node that has accepted V may pass it on, because the proposer durably accepted V before it sent it.
  auto same = [&](auto& known) { return is_same_node(known, m.self) && known.peer_address == from; };
  if (std::any_of(ours.members.begin(), ours.members.end(), same))
    send(from, propose_membership{ours});
  else
    send(from,
         hello_refused{hello_verdict::replaced_storage, identity_error::replaced(m.self, ours, false), ours});
}

void bootstrap::receive(const std::string& from, const propose_membership& m) {
  consider(from, m.proposed);
}

void bootstrap::receive(const std::string& from, const accepted_membership& m) {
  if (auto met = met_.find(from); met != met_.end()) met->second.record.accepted = m.accepted;
  consider(from, m.accepted);
}

void bootstrap::receive(const std::string& from, const formed_membership& m) {
  learn_formed(from, m.formed);
}

void bootstrap::receive(const std::string& from, const hello_refused& m) {
  if (m.members && knows_another_folder(from, *m.members)) return;
  refusals_[from] = m.sentence;
}

/// Handles a membership that `from` has accepted; this node may accept it too.
void bootstrap::consider(const std::string& from, const membership& offered) {
  if (durable_.accepted) {
    if (*durable_.accepted == offered) {
      bool is_news = !accepted_by_.count(from);
      note_acceptance(from, offered);
      if (is_news) send(from, accepted_membership{offered});
    } else {
      knows_another_folder(from, offered);
    }
    return;
  }
  if (knows_another_folder(from, offered) || writing_) return;
  if (fits(offered)) write({offered, false});
}

void bootstrap::learn_formed(const std::string& from, const membership& formed) {
  if (knows_another_folder(from, formed)) return;
  if (durable_.accepted == formed) {
    if (!writing_) write({formed, true});
    return;
  }
  auto* known = formed.find(self_.id);
  // If the membership has formed, this folder has accepted it, and an acceptance is durable before it is
  // sent.
  if (known && known->storage == self_.storage && !(writing_ && writing_->accepted == formed))
    set(bootstrap_state::foreign_folder, identity_error::acceptance_lost(self_, from));
  else if (durable_.accepted) // A node with an empty directory gets a refusal that says more.
    refusals_[from] = identity_error::another_cluster(from, formed);
}

/// Whether `theirs` has another storage id at this node's id or address. Then this folder has replaced the
/// one that the other nodes know, and its promises are lost.
bool bootstrap::knows_another_folder(const std::string& from, const membership& theirs) {
  for (auto& m : theirs.members) {
    if ((m.id != self_.id && m.peer_address != self_.peer_address) || m.storage == self_.storage) continue;
    // This folder has accepted a membership too, so the other node may be the wrong one. An operator decides.
    if (durable_.accepted) {
      refusals_[from] = identity_error::another_cluster(from, theirs);
      return true;
    }
    set(bootstrap_state::replaced_storage, identity_error::replaced(self_, theirs, true));
    return true;
  }
  return false;
}

/// Whether the membership names this node as it is, and exactly the listed addresses.
bool bootstrap::fits(const membership& offered) const {
  auto& members = offered.members;
  auto not_ascending = [](auto& a, auto& b) { return a.id >= b.id; };
  return offered.cluster && std::find(members.begin(), members.end(), self_) != members.end() &&
         std::adjacent_find(members.begin(), members.end(), not_ascending) == members.end() &&
         addresses_of(offered) == addresses_;
}

void bootstrap::note_acceptance(const std::string& address, const membership& accepted) {
  if (durable_.accepted != accepted) return;
  accepted_by_.insert(address);
  form_if_all_accepted();
}

void bootstrap::form_if_all_accepted() {
  if (!durable_.accepted || durable_.formed || writing_) return;
  for (auto& m : durable_.accepted->members)
    if (!accepted_by_.count(m.peer_address)) return;
  write({durable_.accepted, true});
}

void bootstrap::propose_if_all_met() {
  if (durable_.accepted || writing_ || met_.size() + 1 != addresses_.size()) return;
  if (listens_ || !callers_.empty()) return;
  membership v{fresh_cluster_, {self_}};
  for (auto& [address, theirs] : met_) {
    if (theirs.record.accepted || theirs.joining || theirs.self.id < self_.id) return;
    v.members.push_back(theirs.self);
  }
  std::sort(v.members.begin(), v.members.end(), [](auto& a, auto& b) { return a.id < b.id; });
  // In a single-node cluster the node's own acceptance completes the bootstrap.
  bool alone = addresses_.size() == 1;
  write({std::move(v), alone});
}

std::string bootstrap::obstacle() const {
  if (durable_.accepted && addresses_of(*durable_.accepted) != addresses_)
    return identity_error::list_changed(self_, addresses_of(*durable_.accepted), addresses_);
  for (auto& [address, theirs] : met_)
    if (auto why = obstacle_at(address, theirs); !why.empty()) return why;
  return {};
}

std::string bootstrap::obstacle_at(const std::string& address, const hello& theirs) const {
  if (theirs.joining) return identity_error::joining(address, theirs);
  if (theirs.addresses != addresses_) return identity_error::lists_differ(self_, addresses_, address, theirs);
  if (theirs.self.peer_address != address) return identity_error::wrong_address(address, theirs);
  if (theirs.self.id == self_.id) return identity_error::same_id(theirs.self, self_.peer_address);
  if (theirs.self.storage == self_.storage) return identity_error::same_storage(theirs.self, self_);
  for (auto& [other_address, other] : met_) {
    if (other_address <= address) continue;
    if (other.self.id == theirs.self.id) return identity_error::same_id(theirs.self, other_address);
    if (other.self.storage == theirs.self.storage)
      return identity_error::same_storage(theirs.self, other.self);
  }
  if (!durable_.accepted) return {};
  if (theirs.record.accepted && theirs.record.accepted != durable_.accepted)
    return identity_error::another_cluster(address, *theirs.record.accepted);
  for (auto& known : durable_.accepted->members)
    if (known.peer_address == address && !is_same_node(known, theirs.self))
      return identity_error::replaced(theirs.self, *durable_.accepted, false);
  return {};
}

/// To be called after every event: proposes a membership if nothing prevents that, else updates problem().
void bootstrap::review() {
  if (state_ != bootstrap_state::waiting) return;
  auto why = obstacle();
  if (why.empty()) propose_if_all_met();
  if (why.empty() && !refusals_.empty() && !writing_) why = refusals_.begin()->second;
  set(bootstrap_state::waiting, std::move(why));
}

void bootstrap::set(bootstrap_state state, std::string problem) {
  if (state_ == state && problem_ == problem) return;
  state_ = state;
  problem_ = std::move(problem);
  changed_ = true;
}

void bootstrap::write(bootstrap_record record) {
  TROUPE_ASSERT(!writing_, "one record is written at a time");
  TROUPE_ASSERT(!durable_.accepted || durable_.accepted == record.accepted,
                "an accepted membership never changes");
  writing_ = std::move(record);
  handed_out_ = false;
}

void bootstrap::persisted() {
  TROUPE_ASSERT(writing_ && handed_out_, "persisted what was not handed out");
  durable_ = *std::exchange(writing_, std::nullopt);
  if (state_ != bootstrap_state::waiting) return;
  auto& v = *durable_.accepted;
  if (durable_.formed) {
    set(bootstrap_state::formed, {});
    send_to_others(formed_membership{v, {}});
    return;
  }
  accepted_by_ = {self_.peer_address, v.members.front().peer_address};
  for (auto& [address, theirs] : met_)
    if (theirs.record.accepted == v) accepted_by_.insert(address);
  if (v.members.front().id == self_.id)
    send_to_others(propose_membership{v});
  else
    send_to_others(accepted_membership{v});
  form_if_all_accepted();
  review();
}

bootstrap_output bootstrap::ready() {
  bootstrap_output out;
  if (writing_ && !std::exchange(handed_out_, true)) out.persist = writing_;
  out.messages = std::exchange(messages_, {});
  out.changed = std::exchange(changed_, false);
  return out;
}

std::vector<std::string> bootstrap::missing() const {
  std::vector<std::string> out;
  for (auto& address : addresses_)
    if (!met(address)) out.push_back(address);
  return out;
}

const member* bootstrap::met(const std::string& address) const {
  if (address == self_.peer_address) return &self_;
  auto found = met_.find(address);
  return found == met_.end() ? nullptr : &found->second.self;
}

void bootstrap::send(const std::string& to, handshake_message m) {
  messages_.push_back({to, std::move(m)});
}

void bootstrap::send_to_others(const handshake_message& m) {
  for (auto& address : addresses_)
    if (address != self_.peer_address) send(address, m);
}

void bootstrap::greet(const std::string& address) {
  send(address, hello{self_, addresses_, durable_, false, {}});
}

bool bootstrap::is_listed(const std::string& address) const {
  return std::binary_search(addresses_.begin(), addresses_.end(), address);
}

entry first_entry(const membership& formed) {
  entry e;
  e.term = term_t{1};
  e.index = index_t{1};
  e.kind = entry_kind::membership;
  e.payload = blob{encode(formed)};
  return e;
}

hard_state first_hard_state() {
  return {term_t{1}, {}};
}

} // namespace troupe::raft
