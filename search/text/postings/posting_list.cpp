#include "search/text/postings/posting_list.hpp"

#include "search/documents/allocation.hpp"

#include <algorithm>
#include <new>
#include <utility>

namespace troupe::search {

namespace {

/// A list or a block is rewritten when more than one posting in so many is a tombstone.
constexpr std::uint32_t dead_share = 4;

/// Writes what precedes the places of a posting in a tail; returns the end.
std::uint8_t* write_tail_head(std::uint8_t* at, slot_t step, std::uint32_t count) {
  at = write_varint(at, std::uint64_t{step} << 1 | (count > 1 ? 1 : 0));
  return count > 1 ? write_varint(at, count - 2) : at;
}

/// Reads the postings of a tail one after the other.
struct tail_reader {
  const std::uint8_t* end; ///< of the current posting
  const std::uint8_t* places = nullptr;
  slot_t stored = 0;
  std::uint32_t count = 0;

  void next() {
    const auto v = read_varint(end);
    stored += static_cast<slot_t>(v >> 1);
    count = (v & 1) != 0 ? static_cast<std::uint32_t>(read_varint(end)) + 2 : 1;
    places = end;
    end = skip_places(end, count);
  }
};

} // namespace

void posting_list::reallocate(std::size_t capacity) {
  const auto bytes = allocated_bytes(sizeof(heap_head) + capacity);
  auto* fresh = new (::operator new(bytes)) heap_head{};
  const auto old = tail();
  std::ranges::copy(old, reinterpret_cast<std::uint8_t*>(fresh + 1));
  fresh->live = live();
  fresh->size = static_cast<std::uint32_t>(old.size());
  fresh->capacity = static_cast<std::uint32_t>(bytes - sizeof(heap_head));
  if (on_heap()) {
    fresh->sealed = std::move(head().sealed);
    fresh->last = head().last;
    free_head();
  }
  const void* address = fresh;
  std::memcpy(small_.bytes.data(), &address, sizeof address);
  small_.size = small_list::elsewhere;
}

void posting_list::free_head() {
  std::destroy_at(&head());
  ::operator delete(&head());
}

std::uint8_t* posting_list::resize_tail(std::size_t size) {
  if (!on_heap() && size <= small_.bytes.size()) {
    small_.size = size & 15;
    return small_.bytes.data();
  }
  if (!on_heap() || size > head().capacity) reallocate(size + size / 8);
  head().size = static_cast<std::uint32_t>(size);
  return reinterpret_cast<std::uint8_t*>(&head() + 1);
}

void posting_list::shrink() {
  if (!on_heap()) return;
  const auto bytes = tail();
  if (sealed() == nullptr && bytes.size() <= small_.bytes.size()) {
    posting_list small;
    std::ranges::copy(bytes, small.resize_tail(bytes.size()));
    small.small_.tail_count = small_.tail_count;
    small.set_live(live());
    *this = std::move(small);
  } else if (head().capacity > 2 * bytes.size() + sizeof(heap_head)) {
    reallocate(bytes.size());
  }
}

slot_t posting_list::last() const {
  if (small_.tail_count == 0) return 0;
  if (on_heap()) return head().last;
  tail_reader in{tail().data()};
  for (std::uint32_t i = 0; i < small_.tail_count; ++i)
    in.next();
  return in.stored;
}

std::size_t posting_list::append(const slot_table& slots, slot_t s, std::uint32_t count,
                                 std::span<const std::uint8_t> places) {
  const auto stored = slots.to_stored(s);
  std::uint8_t front[2 * varint_bytes_max];
  auto* end = write_tail_head(front, stored - last(), count);
  const auto old_size = tail().size();
  const auto size = old_size + static_cast<std::size_t>(end - front) + places.size();
  const bool seals = small_.tail_count + 1U == block_postings;
  const bool allocates = seals || !on_heap() || size > head().capacity;
  const auto had = allocates ? heap_bytes() : 0; // it would mostly wait for memory that is not in the cache
  std::ranges::copy(places, std::copy(front, end, resize_tail(size) + old_size));
  if (on_heap()) head().last = stored;
  set_live(live() + 1);
  ++small_.tail_count;
  if (seals) seal(slots);
  return allocates ? heap_bytes() - had : 0;
}

std::uint32_t posting_list::read_tail(const slot_table& slots, slot_t* at, std::uint32_t* counts,
                                      const std::uint8_t** places) const {
  tail_reader in{tail().data()};
  const std::uint32_t count = small_.tail_count;
  for (std::uint32_t i = 0; i < count; ++i) {
    in.next();
    at[i] = slots.from_stored(in.stored);
    counts[i] = in.count;
    places[i] = in.places;
  }
  return count;
}

std::optional<posting_places> posting_list::find_in_tail(const slot_table& slots, slot_t s) const {
  tail_reader in{tail().data()};
  for (std::uint32_t i = 0; i < small_.tail_count; ++i) {
    in.next();
    const auto at = slots.from_stored(in.stored);
    if (at == s) return posting_places{in.count, in.places};
    if (at > s) break;
  }
  return std::nullopt;
}

void posting_list::insert_slots(const slot_table& slots, pace pacing, slot_set& into) const {
  std::array<slot_t, block_postings> at;
  std::array<std::uint32_t, block_postings> counts;
  std::array<const std::uint8_t*, block_postings> places;
  into.expect(live());
  for (std::size_t i = 0; i < blocks(); ++i) {
    block(i).insert_slots(slots, into);
    pacing.spend(50 + block(i).size() * std::size_t{2});
  }
  const auto size = read_tail(slots, at.data(), counts.data(), places.data());
  into.insert(std::span{at}.first(size));
  pacing.spend(50 + size * std::size_t{4});
}

void posting_list::read_live_tail(const slot_table& slots, decoded_postings& out) const {
  std::array<slot_t, block_postings> at;
  std::array<std::uint32_t, block_postings> counts;
  std::array<const std::uint8_t*, block_postings> places;
  const auto n = read_tail(slots, at.data(), counts.data(), places.data());
  out.slots.reserve(n);
  out.counts.reserve(n);
  out.places.reserve(tail().size());
  for (std::uint32_t i = 0; i < n; ++i)
    if (slots.live(at[i])) out.add(at[i], counts[i], places[i], skip_places(places[i], counts[i]));
}

void posting_list::seal(const slot_table& slots) {
  decoded_postings live;
  read_live_tail(slots, live);
  resize_tail(0);
  small_.tail_count = 0;
  if (live.size() > 0) add_block(posting_block(live, slots));
  shrink();
}

void posting_list::add_block(posting_block b) {
  if (!on_heap()) reallocate(tail().size());
  auto& all = head().sealed;
  if (!all) all = std::make_unique<sealed_blocks>();
  all->heap_bytes += b.heap_bytes();
  all->postings += b.size();
  make_room(all->blocks, all->blocks.size() + 1);
  all->blocks.push_back(std::move(b));
}

std::size_t posting_list::heap_bytes() const {
  if (!on_heap()) return 0;
  auto bytes = sizeof(heap_head) + head().capacity;
  if (const auto* all = sealed()) bytes += sizeof *all + capacity_bytes(all->blocks) + all->heap_bytes;
  return bytes;
}

bool posting_list::wants_reclaim(const slot_table& slots, slot_t cutoff) const {
  if (dead() == 0) return false;
  if (dead() > total() / dead_share) return true;
  if (blocks() > 0) return block(0).first(slots) < cutoff;
  const auto* at = tail().data();
  return slots.from_stored(static_cast<slot_t>(read_varint(at) >> 1)) < cutoff;
}

bool posting_list::reclaim_some(const slot_table& slots, slot_t cutoff, std::size_t& at, std::size_t& work) {
  for (; at < blocks() && work > 0; ++at) {
    reclaim_block(slots, cutoff, at);
    work -= std::min<std::size_t>(work, block_postings);
  }
  if (at < blocks()) return false;
  if (sealed()) {
    std::erase_if(sealed()->blocks, [](const posting_block& b) { return b.size() == 0; });
    if (sealed()->blocks.empty()) head().sealed.reset();
  }
  reclaim_tail(slots);
  work -= std::min<std::size_t>(work, small_.tail_count + 1);
  return true;
}

void posting_list::reclaim_block(const slot_table& slots, slot_t cutoff, std::size_t i) {
  auto& blocks = sealed()->blocks;
  auto& b = blocks[i];
  if (b.size() == 0) return;
  decoded_postings live;
  // Merge neighbouring blocks that fit into one; otherwise a list would degrade to many blocks of few
  // postings.
  auto before = i;
  while (before > 0 && blocks[before - 1].size() == 0)
    --before;
  const bool has_before = before > 0;
  std::array<slot_t, block_postings> at;
  b.read_slots(slots, at.data());
  const auto dead = static_cast<std::uint32_t>(
      std::count_if(at.begin(), at.begin() + b.size(), [&](slot_t s) { return !slots.live(s); }));
  const auto left = b.size() - dead;
  const bool joins = has_before && blocks[before - 1].size() + left <= block_postings;
  const bool worth = dead > b.size() / dead_share || (dead > 0 && b.first(slots) < cutoff);
  if (!worth && !joins) return;
  std::uint32_t had = b.size();
  if (joins) {
    auto& earlier = blocks[before - 1];
    had += earlier.size();
    earlier.read_live(slots, live);
    sealed()->heap_bytes -= earlier.heap_bytes();
    earlier = posting_block();
  }
  b.read_live(slots, live);
  sealed()->heap_bytes -= b.heap_bytes();
  b = live.size() == 0 ? posting_block() : posting_block(live, slots);
  sealed()->heap_bytes += b.heap_bytes();
  sealed()->postings -= had - static_cast<std::uint32_t>(live.size());
}

void posting_list::reclaim_tail(const slot_table& slots) {
  // In place: the sum of several steps never takes more bytes than they did.
  auto* const begin = resize_tail(tail().size());
  auto* out = begin;
  tail_reader in{begin};
  std::uint8_t kept = 0;
  slot_t before = 0;
  for (std::uint32_t i = 0; i < small_.tail_count; ++i) {
    in.next();
    if (!slots.live(slots.from_stored(in.stored))) continue;
    out = write_tail_head(out, in.stored - std::exchange(before, in.stored), in.count);
    ++kept;
    for (const auto* from = in.places; from != in.end;)
      *out++ = *from++;
  }
  if (on_heap()) head().last = before;
  small_.tail_count = kept;
  resize_tail(static_cast<std::size_t>(out - begin));
  shrink();
}

} // namespace troupe::search
