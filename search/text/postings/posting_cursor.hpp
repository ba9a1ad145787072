#pragma once

// Iterates over the live postings of one term in ascending order of slots.

#include "search/text/postings/posting_list.hpp"

namespace troupe::search {

inline constexpr slot_t no_slot = UINT32_MAX;

/// Refers to the list and the slot table, which must not change while the cursor is in use. Its buffers make
/// it large: create one for each term of a query, not one for each document.
class posting_cursor {
public:
  /// Begins at the first live posting at or after `first`.
  posting_cursor(const posting_list& list, const slot_table& slots, pace pacing = {}, slot_t first = 0);

  /// The slot of the current posting; no_slot at the end.
  slot_t slot() const { return slot_; }
  void next() {
    if (++at_ < decoded_ && !has_deleted_)
      slot_ = at_slots_[at_];
    else
      skip_deleted();
  }
  /// Advances to the first live posting at or after target. Does nothing when slot() is there already.
  void seek(slot_t target) {
    if (slot_ < target) seek_further(target);
  }

  /// Occurrences in the current posting and their encoded places.
  std::uint32_t count() const { return packed_ != nullptr ? packed_->count(at_) : tail_counts_[at_]; }
  const std::uint8_t* places();

  /// The packed block of the current posting; null in the tail and at the end.
  const posting_block* block() const { return packed_; }
  /// Whether another block has been entered since the last call.
  bool entered_block() { return std::exchange(entered_, false); }
  /// Goes to the next packed block that is wanted, or to the tail. Precondition: block() is not null.
  template <class Wanted>
  void next_block(Wanted wanted) {
    auto next = block_ + 1;
    while (next < list_->blocks() && (list_->block(next).size() == 0 || !wanted(list_->block(next))))
      ++next;
    load_block(next);
    skip_deleted();
  }

private:
  /// A block is decoded in groups of so many postings, because a seek often needs only its first ones.
  static constexpr std::uint32_t group_postings = 32;

  /// The first block from this one on that may have a posting at or after target; blocks(): the tail.
  std::size_t block_with(slot_t target, std::size_t from) const;
  void load_block(std::size_t block);
  void decode_group();
  void seek_further(slot_t target);
  void find_in_block(slot_t target);
  void skip_deleted();

  const posting_list* list_;
  const slot_table* slots_;
  pace pacing_;
  std::size_t block_ = 0;
  const posting_block* packed_ = nullptr; ///< that block; null for the tail
  std::uint32_t at_ = 0;                  ///< the current posting, which is in the last decoded group
  std::uint32_t decoded_ = 0;
  std::uint32_t size_ = 0;
  slot_t slot_ = no_slot;
  bool has_deleted_;
  bool entered_ = false;
  /// The last posting of the packed block whose places were found, and where they begin.
  std::pair<std::uint32_t, const std::uint8_t*> placed_;
  std::array<slot_t, block_postings> at_slots_;
  std::array<std::uint32_t, block_postings> tail_counts_;
  std::array<const std::uint8_t*, block_postings> tail_places_;
};

} // namespace troupe::search
