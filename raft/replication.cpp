// The messages of a leader to the other members, at every ready().

#include "raft/fsm.hpp"

#include "base/assert.hpp"

#include <algorithm>
#include <utility>

namespace troupe::raft {

namespace {

std::size_t cost(const std::vector<entry>& entries) {
  std::size_t bytes = 0;
  for (auto& e : entries)
    bytes += e.cost();
  return bytes;
}

} // namespace

void fsm::replicate(leader_role& role) {
  for (auto& [id, pr] : role.others) {
    if (pr.lost_log) continue;
    auto due = [&, &pr = pr] { return pr.ticks_since_sent >= limits_.heartbeat_ticks; };
    // Repeat probes with the period of heartbeats, also if read rounds replace the heartbeats.
    auto overdue = due() || pr.ticks_since_probe >= limits_.heartbeat_ticks;
    if (pr.unproven) {
      if (!pr.probe_sent || overdue) ask_for_proof(role, id, pr);
      continue;
    }
    if (pr.state == progress::mode::probe && (!pr.probe_sent || overdue)) send_probe(role, id, pr);
    if (pr.state == progress::mode::stream) stream(role, id, pr);
    if (pr.state == progress::mode::snapshot) push_snapshot(id, pr);

    bool streaming = pr.state == progress::mode::stream;
    // Only a node in mode `stream` has a known log; others get heartbeats and rounds that match every log.
    auto previous = streaming ? pr.next - 1 : index_t{0};
    if (due() || role.reads.newest() > pr.round_sent)
      send_append(role, id, pr, previous, {}, true);
    else if (streaming && needs_commit(pr))
      send_append(role, id, pr, previous, {}, false);
  }
}

/// Frees the entries that every member has, and that were returned to be applied. Only a new member needs
/// them again, and it needs the older ones from disk too.
void fsm::evict_replicated(const leader_role& role) {
  auto last = apply_.handed_index();
  for (const auto& [id, pr] : role.others)
    last = std::min(last, pr.match);
  log_.drop_tail_before(last + 1);
}

/// Whether to send a message for the commit index alone. It costs as much as a hundred entries, and wakes
/// every thread of the follower, so it waits for more entries to be committed, and for the next tick. It is
/// sent at once when clients of the follower wait for the entry, and when the members have changed.
bool fsm::needs_commit(const progress& pr) const {
  if (commit_ == pr.commit_sent || commit_ != log_.last_index()) return false;
  return pr.commit_due || std::max(pr.awaited, log_.members_index()) > pr.commit_sent;
}

/// Asks whether the follower's log agrees up to next - 1, and sends the entries after that.
void fsm::send_probe(const leader_role& role, const node_id& to, progress& pr) {
  if (pr.next < log_.first_index() || !log_.term(pr.next - 1)) {
    pr.become_snapshot();
    return;
  }
  std::vector<entry> entries;
  // Send no entries to a silent follower: it may never answer.
  bool silent = pr.ticks_since_contact >= limits_.election_ticks_min || pr.awaits_first_answer;
  if (!silent && pr.next <= log_.last_index() && pr.next >= log_.tail_first())
    entries = log_.slice(pr.next, log_.last_index(), limits_.append_bytes_max);
  pr.probe_sent = true;
  pr.ticks_since_probe = 0;
  pr.probe_last = pr.next - 1 + entries.size();
  pr.probe_bytes = cost(entries);
  pr.ticks_since_sent = 0;
  send_append(role, to, pr, pr.next - 1, std::move(entries), true);
}

/// Asks the new process of a follower whether it holds the last entry that the former one acknowledged.
void fsm::ask_for_proof(const leader_role& role, const node_id& to, progress& pr) {
  pr.probe_sent = true;
  pr.ticks_since_probe = 0;
  pr.probe_last = pr.unproven;
  pr.probe_bytes = 0;
  // If the entry is compacted here, use the present term: the follower refuses and tells how long its log is.
  auto term = log_.term(pr.unproven).value_or(state_.term);
  send_append(role, to, pr, log_position{term, pr.unproven}, {}, true);
}

void fsm::stream(const leader_role& role, const node_id& to, progress& pr) {
  if (pr.next < log_.first_index() || !log_.term(pr.next - 1)) {
    pr.become_snapshot();
    return;
  }
  while (pr.next <= log_.last_index() &&
         pr.inflight.has_room(limits_.inflight_messages_max, limits_.inflight_bytes_max)) {
    auto entries = next_entries(to, pr);
    if (entries.empty()) return;
    auto previous = pr.next - 1;
    pr.next = entries.back().index + 1;
    pr.inflight.sent(entries.back().index, cost(entries));
    send_append(role, to, pr, previous, std::move(entries), true);
  }
}

/// The entries from pr.next on for one message; empty if they have to be loaded from disk first.
std::vector<entry> fsm::next_entries(const node_id& to, progress& pr) {
  auto loaded = std::exchange(pr.loaded, {});
  if (!loaded.empty() && loaded.front().index == pr.next) return loaded;
  if (pr.next >= log_.tail_first()) return log_.slice(pr.next, log_.last_index(), limits_.append_bytes_max);
  if (!pr.loading) {
    pr.loading = load_request{to, pr.next, log_.tail_first() - 1, limits_.append_bytes_max};
    next_.load.push_back(*pr.loading);
  }
  return {};
}

void fsm::send_append(const leader_role& role, const node_id& to, progress& pr, index_t previous,
                      std::vector<entry> entries, bool acknowledge) {
  auto term = log_.term(previous);
  TROUPE_ASSERT(term, "the term before the first entry sent is unknown");
  send_append(role, to, pr, log_position{*term, previous}, std::move(entries), acknowledge);
}

void fsm::send_append(const leader_role& role, const node_id& to, progress& pr, log_position previous,
                      std::vector<entry> entries, bool acknowledge) {
  // Only messages without entries count as heartbeats: they are answered at once, entries only when they are
  // durable.
  if (entries.empty() && acknowledge) pr.ticks_since_sent = 0;
  pr.commit_sent = commit_;
  pr.commit_due = false;
  pr.round_sent = role.reads.newest();
  send(to,
       append_request{state_.term, previous.index, previous.term, commit_, pr.round_sent, acknowledge,
                      std::move(entries),
                      role.read_lease.enabled() ? static_cast<std::uint32_t>(limits_.lease_promise_us) : 0});
}

void fsm::push_snapshot(const node_id& to, progress& pr) {
  auto& transfer = pr.transfer;
  // Do not read the disk for a silent follower.
  if (transfer.state != snapshot_transfer::phase::idle || pr.awaits_first_answer ||
      pr.ticks_since_contact >= limits_.election_ticks_min)
    return;
  // The log no longer continues that snapshot, and sending it would keep its files on this disk.
  if (transfer.index + 1 < log_.first_index() && is_read_replica(log_.members().find(to)->storage))
    transfer = {};
  transfer.state = snapshot_transfer::phase::awaiting_chunk;
  transfer.ticks_in_phase = 0;
  next_.snapshot_chunks.push_back({to, transfer.index, transfer.offset, limits_.snapshot_chunk_bytes});
}

void fsm::snapshot_chunk(const snapshot_request& request, const snapshot_meta& meta, std::uint64_t total_size,
                         std::string bytes, bool done) {
  auto* role = std::get_if<leader_role>(&role_);
  if (!role) return;
  auto found = role->others.find(request.to);
  if (found == role->others.end()) return;
  auto& pr = found->second;
  auto& transfer = pr.transfer;
  if (pr.state != progress::mode::snapshot || transfer.state != snapshot_transfer::phase::awaiting_chunk ||
      transfer.index != request.index || transfer.offset != request.offset)
    return;
  TROUPE_ASSERT(meta.index.value != 0 && meta.index <= commit_, "a snapshot of what is not committed");
  if (transfer.index != meta.index) {
    transfer.index = meta.index;
    transfer.offset = 0;
  }
  transfer.state = snapshot_transfer::phase::awaiting_answer;
  transfer.ticks_in_phase = 0;
  send(request.to, install_snapshot{state_.term, meta, total_size, transfer.offset, std::move(bytes), done});
}

} // namespace troupe::raft
