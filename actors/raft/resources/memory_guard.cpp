#include "actors/raft/resources/memory_guard.hpp"

#include "command/memory_text.hpp"

#include <spdlog/spdlog.h>

#include <utility>

namespace troupe {

namespace {

constexpr std::uint64_t bytes_between_measurements = 256 << 10;
constexpr std::uint64_t bytes_between_positions = 64 << 10;
/// After deletes, pages stay resident while one object on them lives. Without this allowance, in percent of
/// the limit, writes would never resume. It is bounded, because new values may be of other sizes.
constexpr unsigned reusable_percent_max = 12;
/// Never refused for its size alone.
constexpr std::uint64_t small_command_bytes = 64 << 10;

std::uint64_t logical_bytes_ever(const storage_facts& facts) {
  return facts.logical_bytes - facts.history_bytes + facts.history_bytes_ever;
}

/// How much a node that is not full may grow until it has been measured again.
std::uint64_t memory_headroom(std::uint64_t limit, std::uint64_t used) {
  return bytes_below(memory_mark::in_flight, limit, std::min(used, bytes_at(memory_mark::full, limit)));
}

std::uint64_t writable_bytes(std::uint64_t headroom, std::uint64_t on_the_way) {
  const auto all = headroom / memory_guard::growth_max;
  return all - std::min(all, on_the_way);
}

} // namespace

memory_guard::memory_guard(node_id self, std::shared_ptr<node_memory> memory, const storage_facts& facts)
    : self_(std::move(self)), memory_(std::move(memory)), ever_(logical_bytes_ever(facts)) {
  memory_->data_bytes = facts.logical_bytes;
}

void memory_guard::state_changed(const storage_facts& facts) {
  memory_->data_bytes.store(facts.logical_bytes, std::memory_order_relaxed);
  if (memory_->limit() == 0) return;
  const auto ever = logical_bytes_ever(facts);
  written_ += ever - std::min(ever, ever_);
  ever_ = ever;
  if (written_ - (unindexed_.empty() ? indexed_ : unindexed_.back().written) >= bytes_between_positions)
    unindexed_.push_back({facts.applied, written_});
  if (written_ - measured_written_ >= bytes_between_measurements) measure();
}

void memory_guard::state_replaced(const storage_facts& facts) {
  ever_ = logical_bytes_ever(facts);
  state_changed(facts);
  measure();
}

void memory_guard::time_passed() {
  if (memory_->limit() == 0) return;
  if (written_ != measured_written_ || !unindexed_.empty() || indexes_are_building() ||
      memory_->request_bytes >= bytes_between_measurements)
    measure();
}

void memory_guard::forget_indexed() {
  const index_t reached{memory_->indexed};
  for (; !unindexed_.empty() && unindexed_.front().index <= reached; unindexed_.pop_front())
    indexed_ = unindexed_.front().written;
}

void memory_guard::measure() {
  forget_indexed(); // first, so that what it forgets is part of the measurement
  measured_written_ = written_;
  const auto resident = memory_->measure();
  const auto limit = memory_->limit();
  if (limit == 0) return;
  if (memory_->is_tight()) memory_->release_soon();
  const auto reusable = memory_->is_tight() ? memory_->reusable() : 0;
  used_ = resident - std::min(reusable, limit / 100 * reusable_percent_max);
  command_bytes_max_ =
      std::max(small_command_bytes, bytes_below(memory_mark::ceiling, limit, resident) / copies_of_a_write);
  const bool full = used_ >= bytes_at(full_ ? memory_mark::low : memory_mark::full, limit);
  if (std::exchange(full_, full) == full) return;
  node_usage now;
  describe(now);
  spdlog::log(full ? spdlog::level::warn : spdlog::level::info, "memory: {}: {}",
              full ? "this node is close to its limit" : "this node is below its limit again",
              describe_memory(now));
}

void memory_guard::peer_reported(const node_id& peer, const node_usage& usage) {
  peers_[peer] = {usage, written_};
}

bool memory_guard::history_is_in_the_way(std::uint64_t history_bytes) const {
  const auto limit = memory_->limit();
  return limit != 0 && used_ >= bytes_at(memory_mark::low, limit) && history_bytes >= limit / 100;
}

std::uint64_t memory_guard::backlog() const {
  // A value that was overwritten before it was indexed never will be.
  return std::min<std::uint64_t>(written_ - indexed_, memory_->data_bytes);
}

write_room memory_guard::room(std::size_t members) const {
  const auto limit = memory_->limit();
  if (limit == 0) return {};
  const auto headroom = memory_headroom(limit, used_);
  auto bytes = writable_bytes(headroom, backlog());
  // All members come to hold the same, so this node's room is also that of the others, unless they have less.
  for (const auto& [id, other] : peers_)
    if (const auto theirs = other.usage.memory.limit_bytes; theirs != 0 && theirs < limit)
      bytes = std::min(bytes, writable_bytes(memory_headroom(theirs, other.usage.resident_bytes),
                                             written_ - other.written));
  members = std::max<std::size_t>(members, 1); // a node that has just joined knows none
  return {bytes / members, headroom / members, limit / 16};
}

void memory_guard::describe(node_usage& usage) const {
  const auto& m = *memory_;
  usage.resident_bytes = m.resident();
  usage.memory = {m.limit(),
                  m.data_bytes,
                  m.text_index_bytes,
                  m.vector_index_bytes,
                  m.request_bytes,
                  full_,
                  m.indexes == index_state::missing};
}

std::pair<node_id, node_usage> memory_guard::fullest() const {
  std::pair<node_id, node_usage> found{self_, {}};
  describe(found.second);
  if (const auto other = std::ranges::find_if(peers_, is_full_peer); !full_ && other != peers_.end())
    found = {other->first, other->second.usage};
  return found;
}

} // namespace troupe
