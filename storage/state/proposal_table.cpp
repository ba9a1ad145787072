#include "storage/state/proposal_table.hpp"

#include "base/assert.hpp"
#include "base/feature_level.hpp"
#include "base/mark.hpp"
#include "base/proposal_number.hpp"

#include <algorithm>
#include <bit>
#include <utility>

namespace troupe::storage {

namespace {

constexpr std::uint64_t ring_words = limits::proposal_window / 64;

/// The smallest number that a window with this highest number can contain.
std::uint64_t lowest_of(std::uint64_t highest) {
  return highest < limits::proposal_window ? 1 : highest - limits::proposal_window + 1;
}

/// The bits of a word that represent numbers from `lowest` to `highest`.
std::uint64_t mask_of(std::uint64_t word, std::uint64_t lowest, std::uint64_t highest) {
  auto mask = ~std::uint64_t{0};
  if (word == lowest / 64) mask &= ~std::uint64_t{0} << (lowest % 64);
  if (word == highest / 64) mask &= ~std::uint64_t{0} >> (63 - highest % 64);
  return mask;
}

} // namespace

std::size_t proposal_table::bytes() const {
  return windows_.size() * limits::proposer_charge + blocks_ * sizeof(number_set::block);
}

/// The rule of level 1. A process that only lost its connection to the cluster may repeat proposals, so idle
/// processes are forgotten only when the space is needed.
bool proposal_table::has_room(std::int64_t now_ms) {
  if (windows_.size() < limits::proposers_max) return true;
  std::erase_if(windows_, [&](auto& w) {
    bool idle = now_ms - w.second.last_used_ms >= limits::session_idle_ms;
    if (idle) blocks_ -= w.second.applied.blocks().size();
    return idle;
  });
  return windows_.size() < limits::proposers_max;
}

/// The rule from level 2 on: forgets the processes whose last proposal is oldest. Frees more than
/// necessary, so that this is not repeated for every new process. Keeps a process until the log has grown by
/// proposals_kept_entries after its last proposal: by then other processes know a later commit index, and
/// their proposal numbers contain it.
void proposal_table::make_room(index_t index) {
  if (bytes() <= bytes_max_) return;
  std::vector<std::pair<index_t, incarnation_t>> old;
  for (auto& [who, w] : windows_)
    if (index - w.last_used >= limits::proposals_kept_entries) old.emplace_back(w.last_used, who);
  std::sort(old.begin(), old.end());
  for (auto& [last_used, who] : old) {
    if (bytes() <= bytes_max_ / 4 * 3) return;
    auto gone = windows_.find(who);
    blocks_ -= gone->second.applied.blocks().size();
    windows_.erase(gone);
    forgotten_ = std::max(forgotten_, last_used);
  }
}

proposal_verdict proposal_table::note(const proposal_id& from, index_t index, std::int64_t now_ms,
                                      unsigned level) {
  auto known = windows_.find(from.incarnation);
  if (known == windows_.end()) {
    if (level >= levels::eviction && proposal_number::index_before(from.number) < forgotten_) {
      TROUPE_MARK(proposer_was_forgotten);
      return proposal_verdict::forgotten;
    }
    if (level < levels::eviction && !has_room(now_ms)) return proposal_verdict::full;
    known = windows_.try_emplace(from.incarnation).first;
    known->second.since = forgotten_;
    known->second.last_used = index;
    if (level >= levels::eviction) make_room(index);
  }
  auto& w = known->second;
  if (level >= levels::eviction) {
    if (proposal_number::index_before(from.number) < w.since) {
      TROUPE_MARK(proposal_from_before_it_was_forgotten);
      return proposal_verdict::forgotten;
    }
    w.last_used = index;
  } else {
    w.last_used_ms = now_ms;
  }
  auto blocks = w.applied.blocks().size();
  if (from.number > w.highest) {
    w.highest = from.number;
    w.applied.erase_words_below(lowest_of(w.highest) / 64);
  } else if (w.highest - from.number >= limits::proposal_window) {
    TROUPE_MARK(proposal_below_the_window);
    return proposal_verdict::forgotten;
  }
  bool added = w.applied.insert(from.number);
  blocks_ += w.applied.blocks().size() - blocks;
  return added ? proposal_verdict::fresh : proposal_verdict::repeated;
}

/// Reduces each window to what a level 1 snapshot contains: a node restored from one knows no more, and all
/// nodes must hold the same state.
void proposal_table::begin_level_2(index_t index) {
  blocks_ = 0;
  for (auto& [who, w] : windows_) {
    auto numbers = numbers_in(ring_of(w), w.highest);
    TROUPE_ASSERT(numbers.has_value(), "a window can be written and read");
    w.applied = std::move(*numbers);
    w.last_used_ms = 0;
    w.last_used = index;
    w.since = {};
    blocks_ += w.applied.blocks().size();
  }
}

result<void> proposal_table::load(index_t forgotten, index_t index) {
  if (forgotten > index) return error{errc::corrupt, "proposers forgotten in the future"};
  forgotten_ = forgotten;
  return {};
}

result<void> proposal_table::load(incarnation_t who, proposal_window window, index_t index,
                                  std::int64_t now_ms, unsigned level) {
  auto corrupt = [](const char* why) { return error{errc::corrupt, why}; };
  if (!windows_.empty() && windows_.rbegin()->first >= who) return corrupt("proposers out of order");
  if (level < levels::eviction && windows_.size() >= limits::proposers_max)
    return corrupt("too many proposers");
  auto& blocks = window.applied.blocks();
  if (window.highest == 0 || !window.applied.contains(window.highest) ||
      (blocks.back().end() - 1) * 64 + 63 - static_cast<unsigned>(std::countl_zero(blocks.back().bits)) !=
          window.highest)
    return corrupt("a proposer without its newest proposal");
  if (blocks.front().first < lowest_of(window.highest) / 64)
    return corrupt("a proposer with proposals that are too old");
  if (window.last_used_ms < 0 || window.last_used_ms > now_ms || window.last_used > index ||
      window.since > forgotten_)
    return corrupt("a proposer out of its time");
  blocks_ += blocks.size();
  windows_.emplace_hint(windows_.end(), who, std::move(window));
  return {};
}

std::vector<std::uint64_t> ring_of(const proposal_window& w) {
  std::vector<std::uint64_t> ring(ring_words);
  auto lowest = lowest_of(w.highest);
  for (auto& b : w.applied.blocks())
    for (auto word = b.first; word != b.end(); ++word)
      ring[word % ring_words] |= b.bits & mask_of(word, lowest, w.highest);
  return ring;
}

result<number_set> numbers_in(const std::vector<std::uint64_t>& ring, std::uint64_t highest) {
  if (ring.size() != ring_words) return error{errc::corrupt, "a window of another size"};
  number_set numbers;
  auto lowest = lowest_of(highest);
  int missed = 0;
  for (auto bits : ring)
    missed += std::popcount(bits);
  for (auto word = lowest / 64; word <= highest / 64; ++word) {
    auto bits = ring[word % ring_words] & mask_of(word, lowest, highest);
    missed -= std::popcount(bits);
    numbers.append_word(word, bits);
  }
  if (missed != 0) return error{errc::corrupt, "a window with proposals that were never made"};
  return numbers;
}

} // namespace troupe::storage
