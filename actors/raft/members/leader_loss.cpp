#include "actors/raft/members/leader_loss.hpp"

#include <spdlog/spdlog.h>

#include <string>

namespace troupe {

void leader_loss::maintain() {
  if (ctx_.has_leader()) {
    if (loss_ && loss_->reported)
      spdlog::info("raft: {} leads, after {} s without a leader", ctx_.core->leader().name,
                   (ctx_.now_ms - loss_->since_ms) / 1'000);
    loss_.reset();
    return;
  }
  if (!loss_) loss_ = loss{ctx_.now_ms, {ctx_.now_ms, patience_ms}};
  if (loss_->reported || !loss_->due.passed(ctx_.now_ms)) return;
  loss_->reported = true;
  report();
}

void leader_loss::publish() {
  auto now = leader_state::known;
  if (ctx_.has_leader()) {
    election_end_.reset();
  } else {
    if (!election_end_) election_end_ = ctx_.due_in(election_ms);
    now = election_end_->passed(ctx_.now_ms) ? leader_state::missing : leader_state::awaited;
  }
  if (ctx_.options.cluster) ctx_.options.cluster->set_leader(now);
}

void leader_loss::time_passed() {
  publish();
  if (!ctx_.has_leader()) return;
  last_leader_ = ctx_.core->leader();
  last_led_ms_ = ctx_.now_ms;
}

void leader_loss::add_last_contact(cluster_status& status) const {
  if (status.leader || !last_leader_) return;
  for (auto& m : status.members)
    if (m.id != status.self && (m.id == last_leader_ || status.self == last_leader_))
      m.last_contact_ms = ctx_.now_ms - last_led_ms_;
}

void leader_loss::report() const {
  std::size_t voters = 0;
  std::size_t connected = 0;
  std::string missing;
  for (auto& m : ctx_.core->members().members) {
    if (!m.voter) continue;
    ++voters;
    if (ctx_.peers.is_connected(m))
      ++connected;
    else
      missing += (missing.empty() ? "" : ", ") + m.id.name;
  }
  spdlog::error(
      "raft: no leader for {} s, writes and linearizable reads fail. {}: {} of {} voters are connected{}",
      (ctx_.now_ms - loss_->since_ms) / 1'000,
      connected > voters / 2 ? "There is a majority" : "The majority is lost", connected, voters,
      missing.empty() ? "" : ", missing: " + missing);
}

} // namespace troupe
