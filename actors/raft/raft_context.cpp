#include "actors/raft/raft_context.hpp"

#include "command/codec.hpp"

#include <algorithm>
#include <utility>

namespace troupe {

raft_context::raft_context(raft_options o, raft_outbox& to, const raft_start& found)
    : options(std::move(o)), out(to), facts(found.facts), replica(found.replica),
      level(std::max(found.facts.level, found.level)) {
  memory.set_quota(own_quota());
}

const node_report* raft_context::report_of(const node_id& id) const {
  constexpr std::int64_t valid_ms = 3'000; // Reports come once a second.
  if (id == options.self) return own_report ? &*own_report : nullptr;
  const auto* peer = peers.find(id);
  const bool fresh = peer && peer->report && now_ms - peer->reported_ms <= valid_ms;
  return fresh ? &*peer->report : nullptr;
}

void raft_context::send(const connected_peer& to, peer_message message) {
  link_send one;
  one.messages.push_back(std::move(message));
  send(to, std::move(one));
}

void raft_context::send(const connected_peer& to, link_send messages) {
  messages.level = std::max(level, options.build.floor);
  out.send(to, std::move(messages));
}

std::optional<index_t> raft_context::propose(const command& c) {
  if (log.disk_full && !log.room) return std::nullopt;
  std::vector<raft::proposal> batch;
  batch.push_back({entry_kind::command, proposal_id{}, encode_command(c)});
  if (core->propose(std::move(batch), now_ms) != raft::refusal::none) return std::nullopt;
  schedule_ready();
  return core->last_index();
}

bool raft_context::propose_at_leader(const command& c) {
  if (leads()) return propose(c).has_value();
  const auto* leader = leader_link();
  if (!leader) return false;
  send(*leader, forward_proposals{core->term(), {{entry_kind::command, proposal_id{}, encode_command(c)}}});
  return true;
}

void raft_context::schedule_ready() {
  if (!std::exchange(ready_scheduled, true)) out.send(process_ready{});
}

} // namespace troupe
