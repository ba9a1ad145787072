#pragma once

// The posting list of one term: packed blocks, and a tail of the newest postings in variable-length encoding
// that is packed into a block when it is full. Postings are only appended; those of replaced and erased
// documents remain as tombstones until they are reclaimed.

#include "search/text/byte_run.hpp"
#include "search/text/posting_block.hpp"
#include "search/text/slot_set.hpp"

#include <memory>
#include <optional>
#include <span>
#include <vector>

namespace troupe::search {

/// The occurrences of a term in one document, see each_place().
struct posting_places {
  std::uint32_t count;
  const std::uint8_t* places;
};

class posting_list {
public:
  /// Appends a posting. The slot is live and larger than every other in the list; `count` is the number of
  /// occurrences in `places`. Returns by how much heap_bytes() has grown, modulo 2^64.
  std::size_t append(const slot_table& slots, slot_t s, std::uint32_t count,
                     std::span<const std::uint8_t> places);
  /// Call once for each slot of the list that is deleted, just before or after.
  void count_deleted() { --live_; }

  std::uint32_t live() const { return live_; }
  std::uint32_t dead() const { return total_ - live_; }
  bool empty() const { return total_ == 0; }
  std::size_t heap_bytes() const;

  std::size_t blocks() const { return sealed_ ? sealed_->blocks.size() : 0; }
  const posting_block& block(std::size_t i) const { return sealed_->blocks[i]; }
  /// Decodes the tail into arrays of block_postings elements: slots, counts and the beginning of each
  /// posting's places. Returns the number of postings.
  std::uint32_t read_tail(const slot_table& slots, slot_t* at, std::uint32_t* counts,
                          const std::uint8_t** places) const;

  /// Reads the tail only up to that slot.
  std::optional<posting_places> find_in_tail(const slot_table& slots, slot_t s) const;

  /// Inserts the slots of all postings, tombstones among them.
  void insert_slots(const slot_table& slots, slot_set& into) const;

  /// Whether rewriting is worthwhile: more than a quarter of the postings are tombstones, or there are some
  /// in front of `cutoff`.
  bool wants_reclaim(const slot_table& slots, slot_t cutoff) const;
  /// Rewrites blocks from index `at` on until `work` postings have been examined (`work` is reduced by their
  /// number). Returns whether the list is finished; then it contains no slot in front of `cutoff`, provided
  /// that none of those was live. `at` starts at 0 and keeps the position between calls; postings may be
  /// appended between them.
  bool reclaim_some(const slot_table& slots, slot_t cutoff, std::size_t& at, std::size_t& work);

  // saved_postings.cpp
  /// Writes the postings in front of `end`.
  void write(index_writer& out, const slot_table& slots, slot_t end) const;
  void read(index_reader& in);
  /// Checks what was read, and counts the live postings. Returns the sum of scattered() over their slots;
  /// nothing if the list is impossible.
  std::optional<std::uint64_t> recount(const slot_table& slots);

private:
  struct sealed_blocks {
    std::vector<posting_block> blocks;
    std::size_t heap_bytes = 0; ///< of the blocks
  };

  void seal(const slot_table& slots);
  void add_block(posting_block b);
  void reclaim_block(const slot_table& slots, slot_t cutoff, std::size_t i);
  void reclaim_tail(const slot_table& slots);
  void read_live_tail(const slot_table& slots, decoded_postings& out) const;

  byte_run tail_; ///< varint(step * 2 + more), then varint(count - 2) if `more` is 1, then places; the first
                  ///< step is the stored slot number itself
  std::unique_ptr<sealed_blocks> sealed_;
  slot_t last_ = 0; ///< stored slot number
  std::uint32_t total_ = 0;
  std::uint32_t live_ = 0;
  std::uint32_t tail_count_ = 0;
};

} // namespace troupe::search
