#include "search/text/slot_table.hpp"

#include "base/assert.hpp"

#include <bit>

namespace troupe::search {

void slot_table::page::add(doc_id d, std::uint32_t length, std::span<const std::uint8_t> record) {
  for (auto* numbers : {&docs, &lengths, &record_at})
    make_room(*numbers, numbers->size() + 1, page_slots);
  make_room(capped_lengths, capped_lengths.size() + 1, page_slots);
  docs.push_back(d);
  capped_lengths.push_back(static_cast<std::uint8_t>(std::min<std::uint32_t>(length, UINT8_MAX)));
  lengths.push_back(length);
  record_at.push_back(static_cast<std::uint32_t>(records.size()));
  make_room(records, records.size() + record.size());
  records.insert(records.end(), record.begin(), record.end());
  if (docs.size() == page_slots) records.shrink_to_fit();
}

void slot_table::append(doc_id d, std::uint32_t length, std::span<const std::uint8_t> record) {
  if (end_++ % page_slots == 0) pages_.emplace_back();
  page_bytes_ -= pages_.back().heap_bytes();
  pages_.back().add(d, length, record);
  page_bytes_ += pages_.back().heap_bytes();
}

slot_t slot_table::add(doc_id d, std::uint32_t length, std::span<const std::uint8_t> record) {
  TROUPE_ASSERT(end_ < slots_max, "slots are reclaimed long before their numbers run out");
  append(d, length, record);
  restore(end_ - 1, d);
  return end_ - 1;
}

bool slot_table::restore(slot_t s, doc_id d) {
  if (s >= end_ || live(s)) return false;
  auto& p = pages_[s / page_slots];
  p.docs[s % page_slots] = d;
  p.live[s % page_slots / 64] |= std::uint64_t{1} << s % 64;
  stored_of_.grow_to(std::size_t{d} + 1);
  stored_of_[d] = to_stored(s);
  ++documents_;
  total_length_ += length(s);
  return true;
}

void slot_table::mark_deleted(slot_t s) {
  auto& p = pages_[s / page_slots];
  p.live[s % page_slots / 64] &= ~(std::uint64_t{1} << s % 64);
  --documents_;
  total_length_ -= p.lengths[s % page_slots];
}

std::optional<slot_t> slot_table::slot_of(doc_id d) const {
  if (d >= stored_of_.size()) return std::nullopt;
  const auto s = from_stored(stored_of_[d]);
  if (s >= end_ || !live(s) || doc(s) != d) return std::nullopt;
  return s;
}

slot_t slot_table::first_live() const {
  for (std::size_t w = 0; w < pages_.size() * (page_slots / 64); ++w)
    if (auto word = live_word(w); word != 0)
      return static_cast<slot_t>(w * 64 + static_cast<std::size_t>(std::countr_zero(word)));
  return end_;
}

void slot_table::drop_front(slot_t s) {
  const auto count = s / page_slots;
  for (slot_t i = 0; i < count; ++i)
    page_bytes_ -= pages_[i].heap_bytes();
  pages_.erase(pages_.begin(), pages_.begin() + count);
  base_ += count * page_slots;
  end_ -= count * page_slots;
  if (count > 0) ++renumberings_;
}

std::uint64_t slot_table::memory_bytes() const {
  return capacity_bytes(pages_) + page_bytes_ + stored_of_.memory_bytes();
}

} // namespace troupe::search
