#pragma once

// The posting list of one term: packed blocks, and a tail of the newest postings in variable-length encoding
// that is packed into a block when it is full. Postings are only appended; those of replaced and erased
// documents remain as tombstones until they are reclaimed.
//
// Most terms occur once or twice, identifiers above all. So a list is 12 bytes, which hold a short tail
// themselves, and otherwise point to one allocation with the counts and the tail.

#include "search/text/postings/posting_block.hpp"
#include "search/text/slot_set.hpp"

#include <cstring>
#include <memory>
#include <optional>
#include <span>
#include <utility>
#include <vector>

namespace troupe::search {

/// The occurrences of a term in one document, see each_place().
struct posting_places {
  std::uint32_t count;
  const std::uint8_t* places;
};

class posting_list {
public:
  posting_list() noexcept = default;
  posting_list(posting_list&& other) noexcept : small_(std::exchange(other.small_, {})) {}
  posting_list& operator=(posting_list&& other) noexcept {
    std::swap(small_, other.small_);
    return *this;
  }
  ~posting_list() {
    if (on_heap()) free_head();
  }

  /// Appends a posting. The slot is live and larger than every other in the list; `count` is the number of
  /// occurrences in `places`. Returns by how much heap_bytes() has grown, modulo 2^64.
  std::size_t append(const slot_table& slots, slot_t s, std::uint32_t count,
                     std::span<const std::uint8_t> places);
  /// Lets the cache misses of several append() overlap.
  void prefetch() const {
    if (on_heap()) __builtin_prefetch(&head());
  }
  /// Call once for each slot of the list that is deleted, just before or after.
  void count_deleted() { set_live(live() - 1); }

  std::uint32_t live() const { return on_heap() ? head().live : std::uint32_t{small_.live}; }
  std::uint32_t dead() const { return total() - live(); }
  bool empty() const { return total() == 0; }
  std::size_t heap_bytes() const;

  std::size_t blocks() const { return sealed() ? sealed()->blocks.size() : 0; }
  const posting_block& block(std::size_t i) const { return sealed()->blocks[i]; }
  /// Decodes the tail into arrays of block_postings elements: slots, counts and the beginning of each
  /// posting's places. Returns the number of postings.
  std::uint32_t read_tail(const slot_table& slots, slot_t* at, std::uint32_t* counts,
                          const std::uint8_t** places) const;

  /// Reads the tail only up to that slot.
  std::optional<posting_places> find_in_tail(const slot_table& slots, slot_t s) const;

  /// Inserts the slots of all postings, tombstones among them.
  void insert_slots(const slot_table& slots, pace pacing, slot_set& into) const;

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
    std::uint32_t postings = 0;
  };
  /// The tail follows it in the same allocation.
  struct heap_head {
    std::unique_ptr<sealed_blocks> sealed;
    slot_t last = 0; ///< stored slot number
    std::uint32_t live = 0;
    std::uint32_t size = 0; ///< bytes of the tail
    std::uint32_t capacity = 0;
  };
  struct small_list {
    static constexpr std::uint8_t elsewhere = 15;

    std::array<std::uint8_t, 10> bytes{}; ///< the tail, or a pointer to a heap_head
    std::uint8_t tail_count = 0;
    std::uint8_t size : 4 = 0; ///< of the tail in `bytes`, or `elsewhere`
    std::uint8_t live : 4 = 0;
  };

  bool on_heap() const { return small_.size == small_list::elsewhere; }
  heap_head& head() const {
    void* address = nullptr;
    std::memcpy(&address, small_.bytes.data(), sizeof address);
    return *static_cast<heap_head*>(address);
  }
  sealed_blocks* sealed() const { return on_heap() ? head().sealed.get() : nullptr; }
  std::uint32_t total() const { return small_.tail_count + (sealed() ? sealed()->postings : 0); }
  void set_live(std::uint32_t live) {
    if (on_heap())
      head().live = live;
    else
      small_.live = live & 15; // a posting takes at least two bytes
  }
  /// For each posting varint(step * 2 + more), then varint(count - 2) if `more` is 1, then places. The first
  /// step is the stored slot number itself.
  std::span<const std::uint8_t> tail() const {
    if (!on_heap()) return {small_.bytes.data(), small_.size};
    return {reinterpret_cast<const std::uint8_t*>(&head() + 1), head().size};
  }
  /// The stored number of the tail's last slot; 0 if it is empty.
  slot_t last() const;
  /// Keeps the first bytes of the tail, and returns where it begins.
  std::uint8_t* resize_tail(std::size_t size);
  /// Moves the list to the heap, with room for a tail of at least so many bytes.
  void reallocate(std::size_t capacity);
  void free_head();
  /// Frees the room behind the tail if that is most of it.
  void shrink();

  void seal(const slot_table& slots);
  void add_block(posting_block b);
  void reclaim_block(const slot_table& slots, slot_t cutoff, std::size_t i);
  void reclaim_tail(const slot_table& slots);
  void read_live_tail(const slot_table& slots, decoded_postings& out) const;

  small_list small_;
};
static_assert(sizeof(posting_list) == 12);

} // namespace troupe::search
