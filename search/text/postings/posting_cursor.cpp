#include "search/text/postings/posting_cursor.hpp"

#include <algorithm>

namespace troupe::search {

posting_cursor::posting_cursor(const posting_list& list, const slot_table& slots, pace pacing, slot_t first)
    : list_(&list), slots_(&slots), pacing_(pacing), has_deleted_(list.dead() > 0) {
  load_block(first == 0 ? 0 : block_with(first, 0));
  find_in_block(first);
}

void posting_cursor::load_block(std::size_t block) {
  block_ = block;
  at_ = decoded_ = size_ = 0;
  entered_ = true;
  packed_ = block_ < list_->blocks() ? &list_->block(block_) : nullptr;
  if (packed_ != nullptr) {
    size_ = packed_->size();
    placed_ = {0, nullptr};
  } else if (block_ == list_->blocks()) {
    size_ = list_->read_tail(*slots_, at_slots_.data(), tail_counts_.data(), tail_places_.data());
  }
  pacing_.spend(packed_ != nullptr ? 50 : 50 + size_ * std::size_t{10});
}

/// Precondition: the block has further postings.
void posting_cursor::decode_group() {
  const auto count = std::min(group_postings, size_ - decoded_);
  auto* group = at_slots_.data() + decoded_;
  if (packed_ != nullptr)
    packed_->read_slots(decoded_, count, decoded_ == 0 ? packed_->first(*slots_) - 1 : group[-1], group);
  if (count < group_postings) std::fill(group + count, group + group_postings, no_slot);
  at_ = decoded_;
  decoded_ += count;
}

/// Moves from at_ to the first live posting, which may be in a later block.
void posting_cursor::skip_deleted() {
  for (;;) {
    while (has_deleted_ && at_ < decoded_ && !slots_->live(at_slots_[at_]))
      ++at_;
    if (at_ < decoded_) {
      slot_ = at_slots_[at_];
      return;
    }
    if (decoded_ < size_) {
      pacing_.spend(group_postings * std::size_t{10}); // mostly for what the caller does with each posting
      decode_group();
    } else if (packed_ != nullptr) {
      load_block(block_ + 1);
    } else {
      slot_ = no_slot;
      return;
    }
  }
}

void posting_cursor::seek_further(slot_t target) {
  pacing_.spend(10);
  if (at_ + 1 < decoded_ && at_slots_[at_ + 1] >= target) return next();
  if (packed_ != nullptr && packed_->last(*slots_) < target) load_block(block_with(target, block_ + 1));
  find_in_block(target);
}

/// Galloping search, because near targets are more common than far ones. Reclaiming leaves empty blocks for a
/// while; one counts as the next block that is not empty.
std::size_t posting_cursor::block_with(slot_t target, std::size_t from) const {
  const auto blocks = list_->blocks();
  const auto before_target = [&](std::size_t i) {
    while (i < blocks && list_->block(i).size() == 0)
      ++i;
    return i < blocks && list_->block(i).last(*slots_) < target;
  };
  std::size_t stride = 1;
  auto to = from;
  while (to < blocks && before_target(to)) {
    from = to + 1;
    to += stride;
    stride *= 2;
  }
  to = std::min(to, blocks);
  while (from < to) {
    const auto middle = from + (to - from) / 2;
    if (before_target(middle))
      from = middle + 1;
    else
      to = middle;
  }
  while (from < blocks && list_->block(from).size() == 0)
    ++from;
  return from;
}

/// Goes to the first live posting at or after target, from the current one on.
void posting_cursor::find_in_block(slot_t target) {
  while (decoded_ < size_ && (decoded_ == 0 || at_slots_[decoded_ - 1] < target))
    decode_group();
  if (decoded_ > 0) {
    // Counting needs no branches, and the compiler makes vector instructions of it.
    const auto first = (decoded_ - 1) / group_postings * group_postings;
    const auto* group = at_slots_.data() + first;
    std::uint32_t before = 0;
    for (std::size_t i = 0; i < group_postings; ++i)
      before += group[i] < target ? 1 : 0;
    at_ = std::max(at_, first + before);
  }
  if (at_ < decoded_ && !has_deleted_)
    slot_ = at_slots_[at_];
  else
    skip_deleted();
}

const std::uint8_t* posting_cursor::places() {
  if (packed_ == nullptr) return tail_places_[at_];
  auto& [posting, begin] = placed_;
  pacing_.spend(20 + at_ - posting);
  begin = packed_->places_of(at_, posting, begin != nullptr ? begin : packed_->places());
  posting = at_;
  return begin;
}

} // namespace troupe::search
