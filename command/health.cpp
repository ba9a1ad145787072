#include "command/health.hpp"

#include "command/memory_text.hpp"

#include <algorithm>

namespace troupe {

namespace {

std::string seconds_of(std::int64_t ms) {
  return std::to_string(ms / 1'000) + " s";
}

/// Whether the leader knows the log of a member; a new leader learns it from the member's first answer.
bool is_known(const member_status& m) {
  return m.match.value != 0;
}

member_health assess_member(const cluster_status& status, const member_status& m) {
  member_health out{m.id, member_state::unknown, 0};
  if (m.role == node_role::forming && m.last_contact_ms < 0) out.state = member_state::unreachable;
  if (status.role != node_role::leader) return out;
  if (is_known(m)) out.lag = status.commit.value - std::min(status.commit.value, m.match.value);
  bool heard = m.id == status.self || (m.last_contact_ms >= 0 && m.last_contact_ms < unheard_after_ms);
  bool behind = !is_known(m) || out.lag > behind_after_entries || (out.lag > 0 && !m.keeps_up);
  if (m.lost_log)
    out.state = member_state::lost_log;
  else if (!heard)
    out.state = member_state::unreachable;
  else if (m.replica == replica_state::quarantined)
    out.state = member_state::quarantined;
  else if (m.disk_full)
    out.state = member_state::disk_full;
  else if (m.read_replica && m.usage && (m.usage->memory.full || m.usage->memory.index_missing))
    out.state = member_state::memory_full;
  else if (!behind)
    out.state = member_state::ok;
  else
    out.state = m.role == node_role::learner ? member_state::catching_up : member_state::behind;
  return out;
}

std::string describe_silence(const member_status& m) {
  if (m.role == node_role::forming) return " is missing";
  return m.last_contact_ms < 0 ? " was never heard" : " is not heard for " + seconds_of(m.last_contact_ms);
}

/// Whether a node with an empty folder waits under the id of this member.
bool has_successor(const cluster_status& status, const member_status& m) {
  return std::ranges::any_of(status.waiting, [&](auto& w) { return w.id == m.id && !w.read_replica; });
}

void describe_member(const cluster_status& status, const member_status& m, const member_health& h,
                     std::vector<std::string>& problems) {
  switch (h.state) {
  case member_state::ok:
  case member_state::memory_full:
  case member_state::quarantined: // describe_node() names it, also on followers
  case member_state::unknown: return;
  case member_state::unreachable:
    problems.push_back(m.id.name +
                       (has_successor(status, m)
                            ? " waits with an empty data folder for troupe member replace " + m.id.name
                            : describe_silence(m)));
    return;
  case member_state::lost_log:
    problems.push_back("the disk of " + m.id.name + " lost acknowledged entries, replace " + m.id.name);
    return;
  case member_state::disk_full: problems.push_back("the disk of " + m.id.name + " is full"); return;
  case member_state::behind:
  case member_state::catching_up:
    problems.push_back(m.id.name + (is_known(m) ? " is " + std::to_string(h.lag) + " entries behind"
                                                : " has not answered this leader yet"));
  }
}

void describe_memory_of_members(const cluster_status& status, std::vector<std::string>& problems) {
  bool any_full = false;
  for (const auto& m : status.members) {
    if (!m.usage) continue;
    if (m.usage->values && m.usage->values->failed_reads != 0)
      problems.push_back("values on the disk of " + m.id.name + " cannot be read, replace " + m.id.name);
    if (m.read_replica) continue;
    any_full = any_full || m.usage->memory.full;
    if (m.usage->memory.full)
      problems.push_back(m.id.name + " is at its memory limit with " + describe_memory(*m.usage) +
                         ", only deletes are taken");
    if (m.usage->memory.index_missing)
      problems.push_back(m.id.name + " does not search, its indexes do not fit its memory limit");
  }
  if (!status.memory_alarm || any_full) return;
  // Otherwise a node was full before a restart, and its indexes are not back yet.
  const bool by_quota = status.memory_bytes >= status.memory_quota / 10 * 9;
  problems.emplace_back(by_quota ? "the memory quota is used up, only deletes are taken"
                                 : "the memory is used up, only deletes are taken");
}

void describe_node(const cluster_status& status, health& out) {
  for (const auto& m : status.members) {
    if (m.replica == replica_state::differs)
      out.problems.push_back("the data of " + m.id.name +
                             " differs from that of other nodes, see troupe verify");
    if (m.replica == replica_state::quarantined)
      out.problems.push_back("the data of " + m.id.name + " differs from that of the majority, replace " +
                             m.id.name);
  }
  describe_memory_of_members(status, out.problems);
  for (const auto& m : status.members)
    if (m.usage && m.usage->disk_slow && !m.read_replica)
      out.problems.push_back("the disk of " + m.id.name + " is slow");
  // The disk of a leader is reported with the members.
  if (status.disk_full && status.role != node_role::leader)
    out.problems.push_back("the disk of " + status.self.name + " is full");
}

std::string joined(const std::vector<std::string>& parts) {
  std::string out;
  for (auto& p : parts)
    out += (out.empty() ? "" : "; ") + p;
  return out;
}

std::string why_no_leader(const cluster_status& status, const health& so_far) {
  if (!status.cluster && status.members.empty())
    return status.self.name + " is not a member of a cluster yet; ask a member";
  if (!status.cluster)
    return "the cluster has not formed yet" + (so_far.problems.empty() ? "" : "; " + joined(so_far.problems));
  std::string empty;
  auto left = so_far.voters;
  for (auto& m : status.members) {
    if (!m.voter || !has_successor(status, m)) continue;
    empty += (empty.empty() ? "" : ", ") + m.id.name;
    --left;
  }
  auto why = "no leader is known to " + status.self.name;
  if (empty.empty() || left > so_far.voters / 2) return why;
  return why + "; with empty data folders on " + empty +
         " no majority is left: bring the former folders back, or see troupe recover";
}

} // namespace

std::string_view to_string(node_role role) {
  switch (role) {
  case node_role::forming: return "forming";
  case node_role::follower: return "follower";
  case node_role::candidate: return "candidate";
  case node_role::leader: return "leader";
  case node_role::learner: return "learner";
  }
  return "unknown";
}

std::string_view to_string(member_state state) {
  switch (state) {
  case member_state::ok: return "ok";
  case member_state::behind: return "behind";
  case member_state::unreachable: return "unreachable";
  case member_state::catching_up: return "catching up";
  case member_state::lost_log: return "log lost";
  case member_state::disk_full: return "disk full";
  case member_state::unknown: return "unknown";
  case member_state::quarantined: return "quarantined";
  case member_state::memory_full: return "memory full";
  }
  return "unknown";
}

std::string_view to_string(cluster_state state) {
  switch (state) {
  case cluster_state::healthy: return "healthy";
  case cluster_state::degraded: return "degraded";
  case cluster_state::unavailable: return "unavailable";
  case cluster_state::unknown: return "unknown";
  }
  return "unknown";
}

health assess(const cluster_status& status) {
  health out;
  if (status.search.text_on || status.search.vectors_on)
    out.index_lag =
        status.revision.value - std::min(status.revision.value, status.search.indexed_revision.value);
  std::uint32_t able = 0;
  for (auto& m : status.members) {
    auto h = assess_member(status, m);
    if (m.role != node_role::learner) {
      ++out.voters;
      out.voters_ok += h.state == member_state::ok;
      // A member with a full disk that lacks entries can vote but cannot help to commit.
      able += h.state != member_state::unreachable && h.state != member_state::lost_log &&
              !(h.state == member_state::disk_full && h.lag > 0);
    }
    if (!m.read_replica) describe_member(status, m, h, out.problems);
    out.members.push_back(std::move(h));
  }
  describe_node(status, out);
  auto well = std::to_string(out.voters_ok) + " of " + std::to_string(out.voters) + " voters";
  if (!status.leader) {
    out.no_leader_reason = why_no_leader(status, out);
    if (!status.address_problem.empty()) out.no_leader_reason += "; " + status.address_problem;
    out.summary = "UNAVAILABLE: " + out.no_leader_reason;
    return out;
  }
  if (status.role != node_role::leader) {
    out.state = cluster_state::unknown;
    out.summary = "unknown: " + status.leader.name + " leads, and knows how the others are";
    if (!out.problems.empty()) out.summary += "; " + joined(out.problems);
    return out;
  }
  auto majority = out.voters / 2 + 1;
  if (able < majority) {
    out.summary = "UNAVAILABLE: " + well + "; " + joined(out.problems);
    return out;
  }
  out.tolerates = out.voters_ok - std::min(out.voters_ok, majority);
  out.state = out.problems.empty() ? cluster_state::healthy : cluster_state::degraded;
  out.summary = (out.problems.empty() ? "healthy: " : "DEGRADED: " + joined(out.problems) + "; ") + well +
                ", tolerates " + std::to_string(out.tolerates) +
                (out.tolerates == 1 ? " failure" : " failures");
  return out;
}

health assess_with_leader(const cluster_status& status) {
  if (!status.by_leader) return assess(status);
  auto seen = status;
  seen.self = status.leader;
  seen.role = node_role::leader;
  seen.commit = status.by_leader->commit;
  const auto& reported = status.by_leader->members;
  for (auto& m : seen.members) {
    const auto progress = std::ranges::find(reported, m.id, &member_progress::id);
    if (progress == reported.end()) return assess(status); // the members have just changed
    m.match = progress->match;
    m.last_contact_ms = progress->last_contact_ms;
    m.keeps_up = progress->keeps_up;
    m.lost_log = progress->lost_log;
  }
  return assess(seen);
}

} // namespace troupe
