#pragma once

// Maps documents to slots. Every put takes the next slot, so data that is ordered by slot is only ever
// appended to. The table records which slots are live, the document in each, its length, and a record of the
// terms and fields that refer to it.
//
// A slot has two numbers. The stored number is kept in postings and columns; it counts modulo 2^32 and never
// changes. The current number counts from the oldest page in memory (`base_`), so that slots compare as plain
// integers; it changes when drop_front() frees pages. All functions take and return current numbers unless
// they say otherwise.

#include "search/documents/doc_set.hpp"
#include "search/documents/document.hpp"
#include "search/documents/paged_array.hpp"

#include <algorithm>
#include <array>
#include <memory>
#include <optional>
#include <span>
#include <vector>

namespace troupe::search {

class index_reader;
class index_writer;

using slot_t = std::uint32_t;

class slot_table {
public:
  static constexpr slot_t page_slots = 1024;
  static constexpr slot_t slots_max = slot_t{1} << 31;

  /// Adds a document and returns its slot. Precondition: the document has no live slot.
  slot_t add(doc_id d, std::uint32_t length, std::span<const std::uint8_t> record);
  void mark_deleted(slot_t s);

  std::optional<slot_t> slot_of(doc_id d) const;
  bool live(slot_t s) const {
    auto& p = pages_[s / page_slots];
    return (p.live[s % page_slots / 64] >> s % 64 & 1) != 0;
  }
  doc_id doc(slot_t s) const { return pages_[s / page_slots].docs[s % page_slots]; }
  std::uint32_t length(slot_t s) const {
    const auto& p = pages_[s / page_slots];
    const auto capped = p.capped_lengths[s % page_slots];
    return capped < UINT8_MAX ? capped : p.lengths[s % page_slots];
  }
  /// Of the slots from 64 * w on, at most 64. 255 also stands for larger ones.
  std::span<const std::uint8_t> capped_lengths_of_word(std::size_t w) const {
    const auto rest = std::span{pages_[w / (page_slots / 64)].capped_lengths}.subspan(w * 64 % page_slots);
    return rest.first(std::min<std::size_t>(64, rest.size()));
  }
  /// The record given to add(); its encoding tells where it ends. Valid until the next add().
  const std::uint8_t* record(slot_t s) const {
    auto& p = pages_[s / page_slots];
    return p.records.data() + p.record_at[s % page_slots];
  }
  /// The live bits of 64 slots: bit i of word w belongs to slot 64 * w + i.
  std::uint64_t live_word(std::size_t w) const {
    return pages_[w / (page_slots / 64)].live[w % (page_slots / 64)];
  }

  slot_t end() const { return end_; }
  std::uint64_t documents() const { return documents_; }
  std::uint64_t total_length() const { return total_length_; }
  /// The first live slot, or end().
  slot_t first_live() const;

  slot_t to_stored(slot_t s) const { return s + base_; }
  slot_t from_stored(slot_t stored) const { return stored - base_; }

  /// Frees the whole pages in front of s, to which no posting or column may refer any more. Slots are
  /// renumbered.
  void drop_front(slot_t s);
  /// How often that has changed the numbers.
  std::uint64_t renumberings() const { return renumberings_; }

  std::uint64_t memory_bytes() const;

  // saved_slots.cpp. For an empty table: begin_at(), read(), and restore() for each document.
  void write(index_writer& out, slot_t end) const;
  void begin_at(slot_t stored) { base_ = stored; }
  void read(index_reader& in, slot_t end);
  /// Makes a slot live. False: there is no such slot, or it is live already.
  bool restore(slot_t s, doc_id d);
  std::span<const std::uint8_t> whole_record(slot_t s) const;

private:
  struct page {
    // They grow up to page_slots: most collections fill only a part of one page.
    std::vector<doc_id> docs;
    std::vector<std::uint32_t> lengths;
    /// A keystroke reads most lengths, and a million of these fit into the processor's cache.
    std::vector<std::uint8_t> capped_lengths;
    std::vector<std::uint32_t> record_at;
    std::array<std::uint64_t, page_slots / 64> live{};
    std::vector<std::uint8_t> records;

    /// Appends a slot that is not live.
    void add(doc_id d, std::uint32_t length, std::span<const std::uint8_t> record);
    std::size_t heap_bytes() const {
      return 3 * capacity_bytes(docs) + capped_lengths.capacity() + records.capacity();
    }
  };

  void append(doc_id d, std::uint32_t length, std::span<const std::uint8_t> record);

  std::vector<page> pages_;
  paged_array<slot_t> stored_of_; ///< by doc_id; valid only if that slot is live and holds the document
  slot_t base_ = 0;               ///< stored number of slot 0; a multiple of page_slots
  slot_t end_ = 0;
  std::uint64_t documents_ = 0;
  std::uint64_t total_length_ = 0;
  std::uint64_t page_bytes_ = 0; ///< what the pages have allocated
  std::uint64_t renumberings_ = 0;
};

} // namespace troupe::search
