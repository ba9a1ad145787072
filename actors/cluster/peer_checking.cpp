#include "actors/cluster/peer_checking.hpp"

#include "raft/identity_errors.hpp"
#include "raft/peer_identity.hpp"
#include "storage/folder/superseded_file.hpp"

#include <algorithm>
#include <utility>

namespace troupe {

peer_checking::peer_checking(identity_context& ctx, identity_file& file, handshake_links& links,
                             const start_advice& advice, bool awaits_log)
    : ctx_(ctx), file_(file), links_(links), advice_(advice),
      own_identity_(ctx.options.self, file.accepted()->cluster, ctx.options.addresses, ctx.options.rebuilt),
      peers_(ctx.options.self, file.level(), ctx.options.build.floor), awaits_log_(awaits_log) {}

void peer_checking::start() {
  peers_.tick(ctx_.now_ms);
  set_members({});
  for (const auto& [address, link] : links_.connections())
    peers_.connected(address, link.process);
  carry_out();
}

void peer_checking::connected(const std::string& address, incarnation_t process) {
  peers_.connected(address, process);
  carry_out();
}

void peer_checking::disconnected(const std::string& address) {
  own_identity_.disconnected(address);
  peers_.disconnected(address);
  carry_out();
}

void peer_checking::received(const std::string& address, const raft::handshake_message& message) {
  if (const auto* greeting = std::get_if<raft::hello>(&message)) {
    // Without the link nothing can be answered. The other node repeats its hello.
    if (!links_.has_link_to(address)) return;
    peers_.greeted(address, *greeting);
    carry_out();
    want_links();
  } else if (const auto* refused = std::get_if<raft::hello_refused>(&message)) {
    on_refused(address, *refused);
  }
}

void peer_checking::answered(const std::string& address, std::uint64_t ping) {
  peers_.answered(address, ping);
  carry_out();
}

void peer_checking::members_changed(const raft::known_members& known) {
  awaits_log_ = false;
  set_members(known);
}

void peer_checking::lost_its_log(const node_id& who, incarnation_t process) {
  peers_.log_lost(who, process);
  carry_out();
}

bool peer_checking::tick() {
  if (const auto reason = own_identity_.tick(ctx_.now_ms)) {
    stop(*reason);
    return false;
  }
  peers_.tick(ctx_.now_ms);
  carry_out();
  return true;
}

void peer_checking::repeat_hellos() {
  peers_.repeat_hellos();
  carry_out();
}

void peer_checking::set_members(raft::known_members known) {
  // The log of a node that was added lately may not have reached the membership that added the node.
  const auto begun_at = file_.record().joined_at.value_or(raft::log_position{term_t{1}, index_t{1}});
  if (known.committed_at < begun_at || known.committed.members.empty()) {
    known.committed = *file_.accepted();
    known.committed_at = begun_at;
  }
  if (known.newest_at < known.committed_at || known.newest.members.empty()) {
    known.newest = known.committed;
    known.newest_at = known.committed_at;
  }
  own_identity_.set_members(known, ctx_.now_ms);
  peers_.set_members(known);
  carry_out();
  want_links();
}

void peer_checking::on_refused(const std::string& address, const raft::hello_refused& refused) {
  ctx_.warn("the node at " + address + " refuses this one: " + refused.sentence);
  // Its log may be one that the voters have lost.
  if (peers_.has_read_replica_at(address)) return;
  const bool meets_own_cluster =
      std::ranges::any_of(ctx_.options.addresses, [&](auto& a) { return peers_.is_admitted(a); });
  if (const auto reason = own_identity_.refused(address, refused, meets_own_cluster, ctx_.now_ms))
    stop(*reason);
}

void peer_checking::stop(const raft::stop_reason& reason) {
  using kind = raft::stop_reason::kind;
  const auto& self = ctx_.options.self;
  const auto& accepted = *file_.accepted();
  switch (reason.why) {
  case kind::refused: return ctx_.stop_node(exit_code::refused, reason.sentence);
  case kind::foreign_folder:
    return ctx_.stop_node(
        exit_code::refused,
        is_read_replica(self.storage)
            ? raft::identity_error::replica_of_another_cluster(self, accepted.cluster)
            : raft::identity_error::foreign_folder(ctx_.options.data_folder, accepted.cluster));
  case kind::second_cluster: {
    const auto& directory = ctx_.options.data_folder;
    if (const auto marked = storage::mark_superseded(*ctx_.options.files, directory); !marked)
      ctx_.warn(marked.error().detail);
    return ctx_.stop_node(exit_code::refused,
                          raft::identity_error::second_cluster(self, storage::superseded_path(directory)));
  }
  case kind::removed:
    // Recorded in the folder, so that the node does not vote if it is started where no other node can refuse
    // it.
    if (file_.record_members(reason.members))
      ctx_.stop_node(is_read_replica(self.storage) ? exit_code::not_yet : exit_code::refused,
                     raft::identity_error::removed(self, reason.members));
    return;
  case kind::lost_log:
    // Recorded in the folder, because a later leader cannot know that the log is incomplete.
    const auto& members = raft::find_storage(reason.members, self) ? reason.members : accepted;
    if (file_.record_members(raft::without_storage(members, self.id)))
      ctx_.stop_node(exit_code::storage, raft::identity_error::lost_log(self, reason.members));
    return;
  }
}

void peer_checking::carry_out() {
  for (auto& action : peers_.ready())
    std::visit([this](auto& one) { this->act(one); }, action);
}

void peer_checking::act(const raft::send_hello& a) const {
  if (!awaits_log_) links_.say_hello(a.address, /*joining=*/false, own_identity_.listed_at(), a.ping);
}

void peer_checking::act(raft::send_handshake& a) const {
  links_.send(a.address, std::move(a.body));
}

void peer_checking::act(const raft::connection_checked& a) const {
  const auto link = links_.link_to(a.address);
  if (!link) return;
  link_identity identity;
  if (a.identity)
    identity = {file_.accepted()->cluster, ctx_.options.self.id, a.identity->id, a.identity->storage};
  const auto& connections = links_.connections();
  if (const auto up = connections.find(a.address); up != connections.end())
    identity.serial = up->second.serial;
  ctx_.out.send(link, std::move(identity));
}

void peer_checking::act(const raft::peer_up& a) const {
  // There is no link if the link manager was restarted and the table has not forgotten this connection yet.
  if (const auto link = links_.link_to(a.address))
    ctx_.out.send(
        peer_state{a.identity.id, link, true, a.identity, build_info{a.known_level, a.version}, a.process});
}

void peer_checking::act(const raft::peer_down& a) const {
  ctx_.out.send(peer_state{a.id, links_.link_to(a.address), false, {}});
}

void peer_checking::act(const raft::joiner_changed& a) const {
  ctx_.out.send(joiner_state{a.node, a.connected});
}

void peer_checking::act(const raft::peer_warning& a) const {
  if (!advice_.explains(a.address)) ctx_.warn(a.sentence);
}

} // namespace troupe
