// Saving and loading posting lists. They are saved as they are packed in memory.

#include "search/text/postings/posting_list.hpp"
#include "search/text/saved/saved_stream.hpp"

namespace troupe::search {

namespace {

/// As skip_places(); returns whether they are all there.
bool pass_places(checked_varints& places, std::uint64_t count) {
  for (auto left = count; left > 0 && !places.failed(); --left)
    if ((places.next() & 1) != 0 && (places.next() & field_code::spelt_out) == field_code::spelt_out)
      places.next();
  return count > 0 && count <= UINT32_MAX && !places.failed();
}

} // namespace

void posting_block::write(index_writer& out) const {
  out.value(first_);
  out.value(last_);
  out.value(std::array{size_, slot_bits_, count_bits_});
  out.value(bounds_.shortest);
  out.value(bounds_.count_max);
  out.number(bytes_size_);
  out.bytes(bytes_.get(), bytes_size_);
}

void posting_block::read(index_reader& in) {
  first_ = in.value<slot_t>();
  last_ = in.value<slot_t>();
  for (auto* byte : {&size_, &slot_bits_, &count_bits_})
    *byte = in.value<std::uint8_t>();
  for (auto& length : bounds_.shortest)
    length = in.value<std::uint16_t>();
  bounds_.count_max = in.value<std::uint16_t>();
  bytes_size_ = in.count(1);
  bytes_ = std::make_unique_for_overwrite<std::uint8_t[]>(bytes_size_);
  in.bytes(bytes_.get(), bytes_size_);
  places_at_ = static_cast<std::uint16_t>((size_ * slot_bits_ + 7) / 8 + (size_ * count_bits_ + 7) / 8);
  in.require(size_ > 0 && size_ <= block_postings && slot_bits_ <= 32 && count_bits_ <= 32 &&
                 bytes_size_ >= places_at_ + sizeof(std::uint64_t),
             "a block of postings has an impossible shape");
}

bool posting_block::has_all_places() const {
  std::array<std::uint32_t, block_postings> counts;
  read_counts(counts.data());
  std::uint64_t sum = 0;
  for (std::size_t i = 0; i < size_; ++i) {
    if (counts[i] == 0) return false;
    sum += counts[i];
  }
  checked_varints all{{places(), bytes_size_ - places_at_}};
  return pass_places(all, sum);
}

void posting_list::write(index_writer& out, const slot_table& slots, slot_t end) const {
  std::size_t whole = 0; // blocks in front of `end`
  std::size_t filled = 0;
  for (; whole < blocks() && (block(whole).size() == 0 || block(whole).last(slots) < end); ++whole)
    filled += block(whole).size() > 0 ? 1 : 0;
  out.number(filled);
  for (std::size_t i = 0; i < whole; ++i)
    if (block(i).size() > 0) block(i).write(out);

  const auto write_tail = [&](const posting_list& of) {
    out.number(of.small_.tail_count);
    out.number(of.tail().size());
    out.bytes(of.tail().data(), of.tail().size());
  };
  if (whole == blocks() && (small_.tail_count == 0 || slots.from_stored(last()) < end))
    return write_tail(*this);
  decoded_postings live;
  whole < blocks() ? block(whole).read_live(slots, live) : read_live_tail(slots, live);
  posting_list older;
  const auto* from = live.places.data();
  for (std::size_t i = 0; i < live.size() && live.slots[i] < end; ++i) {
    const auto* to = skip_places(from, live.counts[i]);
    older.append(slots, live.slots[i], live.counts[i], {from, to});
    from = to;
  }
  write_tail(older);
}

void posting_list::read(index_reader& in) {
  constexpr std::size_t least_block_bytes = 30;
  for (auto count = in.count(least_block_bytes); count > 0; --count) {
    if (in.failed()) return;
    posting_block b;
    b.read(in);
    add_block(std::move(b));
  }
  small_.tail_count = static_cast<std::uint8_t>(in.number(block_postings - 1));
  const auto bytes = in.text();
  std::ranges::copy(bytes, resize_tail(bytes.size()));
}

std::optional<std::uint64_t> posting_list::recount(const slot_table& slots) {
  std::uint64_t sum = 0;
  std::uint32_t live = 0;
  slot_t least = 0;
  const auto count = [&](slot_t s) {
    if (s < least || s >= slots.end()) return false;
    least = s + 1;
    if (!slots.live(s)) return true;
    ++live;
    sum += scattered(s);
    return true;
  };
  std::array<slot_t, block_postings> at;
  for (std::size_t i = 0; i < blocks(); ++i) {
    const auto& b = block(i);
    b.read_slots(slots, at.data());
    if (!std::all_of(at.begin(), at.begin() + b.size(), count) || at[0] != b.first(slots) ||
        at[b.size() - 1] != b.last(slots) || !b.has_all_places())
      return std::nullopt;
  }
  checked_varints rest{tail()};
  slot_t stored = 0;
  for (std::uint32_t i = 0; i < small_.tail_count; ++i) {
    const auto front = rest.next();
    stored += static_cast<slot_t>(front >> 1);
    if (!count(slots.from_stored(stored)) || !pass_places(rest, (front & 1) != 0 ? rest.next() + 2 : 1))
      return std::nullopt;
  }
  if (on_heap()) head().last = stored;
  set_live(live);
  return rest.is_at_end() ? std::optional{sum} : std::nullopt;
}

} // namespace troupe::search
