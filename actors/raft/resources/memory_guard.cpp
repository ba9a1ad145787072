#include "actors/raft/resources/memory_guard.hpp"

#include "command/memory_text.hpp"
#include "values/value_cache.hpp"

#include <spdlog/spdlog.h>

#include <utility>

namespace troupe {

namespace {

constexpr std::uint64_t bytes_between_measurements = 256 << 10;
constexpr std::uint64_t bytes_between_positions = 64 << 10;
/// After deletes, pages stay resident while one object on them lives. Without this allowance, in percent of
/// the limit, writes would never resume. It is bounded, because new values may be of other sizes.
constexpr unsigned reusable_percent_max = 12;
/// How often a write is in memory at once until it is applied: as a body, a command, a log record, and in
/// messages to the other nodes.
constexpr unsigned copies_of_a_write = 6;
/// With their indexes, the small writes of write_room::reserve_bytes take about one percent of the limit.
constexpr unsigned limit_to_reserve = 1'024;
/// Never refused for its size alone.
constexpr std::uint64_t small_command_bytes = 64 << 10;

std::uint64_t logical_bytes_ever(const storage_facts& facts) {
  return facts.logical_bytes - facts.history_bytes + facts.history_bytes_ever;
}

} // namespace

memory_guard::memory_guard(const raft_options& options, const storage_facts& facts)
    : self_(options.self), memory_(options.memory),
      facts_(&facts), settings_{memory_->limit(), options.memory_quota_bytes, options.history.uses_free_quota,
                                options.memory_quota_bytes},
      ever_(logical_bytes_ever(facts)) {
  judge();
}

/// Each of the three is an upper bound. The first stays high while one collection lags, whatever was written
/// to the others. The second also counts the values of a rebuild. Both count each version of a key that is
/// written again and again, although only the newest stays in the index.
std::uint64_t memory_guard::unindexed_bytes() const {
  return std::min(
      {written_ - indexed_, written_ - fetched_ + queued_, facts_->logical_bytes - facts_->history_bytes});
}

void memory_guard::judge() {
  memory_->data_bytes.store(facts_->logical_bytes, std::memory_order_relaxed);
  verdict_ = judge_memory({.logical = facts_->logical_bytes,
                           .history = facts_->history_bytes,
                           .unindexed = unindexed_bytes(),
                           .used = used_,
                           .alarm = facts_->memory_alarm,
                           .was_full = verdict_.full,
                           .peer_full = std::ranges::any_of(peers_, is_full_peer),
                           .indexes_building = memory_->indexes == index_state::building},
                          settings_);
}

void memory_guard::state_changed() {
  if (memory_->limit() == 0) return judge();
  const auto ever = logical_bytes_ever(*facts_);
  written_ += ever - std::min(ever, ever_);
  ever_ = ever;
  if (written_ - (unindexed_.empty() ? indexed_ : unindexed_.back().written) >= bytes_between_positions)
    unindexed_.push_back({facts_->applied, written_});
  if (written_ - measured_written_ >= bytes_between_measurements) return measure();
  judge();
}

void memory_guard::state_replaced() {
  ever_ = logical_bytes_ever(*facts_);
  state_changed();
  measure();
}

void memory_guard::time_passed() {
  if (memory_->limit() == 0) return;
  if (written_ != measured_written_ || !unindexed_.empty() || memory_->indexes == index_state::building ||
      memory_->request_bytes >= bytes_between_measurements)
    measure();
}

void memory_guard::follow_indexer() {
  const index_t reached{memory_->indexed};
  for (; !unindexed_.empty() && unindexed_.front().index <= reached; unindexed_.pop_front())
    indexed_ = unindexed_.front().written;
  const auto unfetched =
      std::ranges::upper_bound(unindexed_, index_t{memory_->fetched}, {}, &position::index);
  fetched_ = unfetched == unindexed_.begin() ? indexed_ : std::prev(unfetched)->written;
  queued_ = memory_->queued_bytes;
}

void memory_guard::measure() {
  follow_indexer(); // first, so that what it forgets is part of the measurement
  measured_written_ = written_;
  const auto resident = memory_->measure();
  const auto limit = memory_->limit();
  if (limit == 0) return;
  if (memory_->is_tight()) memory_->release_soon();
  if (memory_->values) memory_->values->limit_cache(memory_->cache_room(UINT64_MAX));
  const auto reusable = memory_->is_tight() ? memory_->reusable() : 0;
  used_ = resident - std::min(reusable, limit / 100 * reusable_percent_max);
  command_bytes_max_ =
      std::max(small_command_bytes, bytes_below(memory_mark::ceiling, limit, resident) / copies_of_a_write);
  const bool was_full = verdict_.full;
  judge();
  if (verdict_.full == was_full) return;
  node_usage now;
  describe(now);
  spdlog::log(verdict_.full ? spdlog::level::warn : spdlog::level::info, "memory: {}: {}",
              verdict_.full ? "this node is close to its limit" : "this node is below its limit again",
              describe_memory(now));
}

void memory_guard::peer_reported(const node_id& peer, const node_usage& usage) {
  peers_[peer] = {usage, written_};
  judge();
}

void memory_guard::peer_lost(const node_id& peer) {
  peers_.erase(peer);
  judge();
}

void memory_guard::set_quota(std::uint64_t bytes) {
  settings_.quota = bytes;
  judge();
}

write_room memory_guard::room(std::size_t members) const {
  const auto limit = memory_->limit();
  if (limit == 0) return {};
  auto bytes = verdict_.write_room;
  // All members come to hold the same, so this node's room is also that of the others, unless they have less.
  for (const auto& [id, other] : peers_)
    if (const auto theirs = other.usage.memory.limit_bytes; theirs != 0 && theirs < limit)
      bytes = std::min(bytes, writable_bytes(memory_headroom(theirs, other.usage.resident_bytes),
                                             written_ - other.written));
  members = std::max<std::size_t>(members, 1); // a node that has just joined knows none
  return {bytes / members, memory_headroom(limit, used_) / members, limit / 16,
          limit / limit_to_reserve / members};
}

void memory_guard::describe(node_usage& usage) const {
  const auto& m = *memory_;
  usage.resident_bytes = m.resident();
  usage.memory = {m.limit(),
                  m.data_bytes,
                  m.text_index_bytes,
                  m.vector_index_bytes,
                  m.request_bytes,
                  verdict_.full,
                  m.indexes == index_state::missing};
  if (!m.values) return;
  usage.values = m.values->usage();
  auto& data = usage.memory.data_bytes;
  data = data - std::min(data, usage.values->logical_bytes) + usage.values->cache_bytes;
}

std::pair<node_id, node_usage> memory_guard::fullest() const {
  std::pair<node_id, node_usage> found{self_, {}};
  describe(found.second);
  // The alarm outlasts its cause, and may arrive before the report.
  if (verdict_.full || !(verdict_.any_full || facts_->memory_alarm)) return found;
  const auto fill = [](const node_usage& u) {
    return std::pair{u.memory.full,
                     u.memory.limit_bytes == 0 ? 0 : 100 * u.resident_bytes / u.memory.limit_bytes};
  };
  for (const auto& [id, other] : peers_)
    if (fill(other.usage) > fill(found.second)) found = {id, other.usage};
  return found;
}

} // namespace troupe
