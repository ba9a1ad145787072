#pragma once

// Up to 128 postings of one term, packed: differences between slots and occurrence counts, each with as many
// bits as the largest value in the block needs, then the places of all occurrences.
//
// Encoding of one posting's places, for each occurrence: varint(step * 2) when it is in the same text part as
// the previous occurrence, `step` words after it; otherwise varint(position * 2 + 1), then
// varint(difference of the part numbers * 8 + field code), then varint(field) if that code is 7. The first
// occurrence is relative to part 0, field 0, position 0.

#include "search/documents/varint.hpp"
#include "search/text/slot_set.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <memory>
#include <vector>

namespace troupe::search {

inline constexpr std::uint32_t block_postings = 128;

/// The place of an occurrence: the number of the text part in the upper half, the word's position in the
/// lower, so that a phrase never matches across two parts.
using place_t = std::uint64_t;

/// Fields are numbered as they first occur, so in records of one kind the number of a field is near that of
/// its part. Codes below `spelt_out` stand for field - part + bias.
struct field_code {
  static constexpr unsigned bits = 3;
  static constexpr std::uint32_t spelt_out = 7;
  static constexpr std::uint32_t bias = 2;
};

/// Calls use(place, field) for `count` occurrences; returns the end of their encoding.
template <class Use>
const std::uint8_t* each_place(const std::uint8_t* at, std::uint32_t count, Use use) {
  std::uint64_t part = 0;
  std::uint64_t position = 0;
  std::uint32_t field = 0;
  for (; count > 0; --count) {
    auto v = read_varint(at);
    if ((v & 1) != 0) {
      position = v >> 1;
      const auto step = read_varint(at);
      const auto code = step & field_code::spelt_out;
      part += step >> field_code::bits;
      field = static_cast<std::uint32_t>(code == field_code::spelt_out ? read_varint(at)
                                                                       : part + code - field_code::bias);
    } else {
      position += v >> 1;
    }
    use(part << 32 | position, field);
  }
  return at;
}

inline const std::uint8_t* skip_places(const std::uint8_t* at, std::uint32_t count) {
  for (; count > 0; --count) {
    const bool opens_part = (*at & 1) != 0;
    at = skip_varint(at);
    if (!opens_part) continue;
    const bool has_field = (*at & field_code::spelt_out) == field_code::spelt_out;
    at = skip_varint(at);
    if (has_field) at = skip_varint(at);
  }
  return at;
}

/// Writes what each_place() reads.
class place_writer {
public:
  explicit place_writer(std::vector<std::uint8_t>& out) : out_(out) {}

  void add(std::uint32_t part, std::uint32_t field, std::uint32_t position) {
    if (part == part_ && field == field_) {
      append_varint(out_, std::uint64_t{position - position_} << 1);
    } else {
      append_varint(out_, std::uint64_t{position} << 1 | 1);
      const auto code = std::min(field - part + field_code::bias, field_code::spelt_out); // wraps if negative
      append_varint(out_, std::uint64_t{part - part_} << field_code::bits | code);
      if (code == field_code::spelt_out) append_varint(out_, field);
      part_ = part;
      field_ = field;
    }
    position_ = position;
  }

private:
  std::vector<std::uint8_t>& out_;
  std::uint32_t part_ = 0;
  std::uint32_t field_ = 0;
  std::uint32_t position_ = 0;
};

/// Decoded postings, to be packed into other blocks. Slots are current numbers, see slot_table.
struct decoded_postings {
  std::vector<slot_t> slots;
  std::vector<std::uint32_t> counts;
  std::vector<std::uint8_t> places;

  std::size_t size() const { return slots.size(); }
  void add(slot_t s, std::uint32_t count, const std::uint8_t* from, const std::uint8_t* to) {
    slots.push_back(s);
    counts.push_back(count);
    places.insert(places.end(), from, to);
  }
};

/// Data for an upper bound of a block's scores: the length of the shortest document in which the term occurs
/// once, twice, three times, or more often, and the largest number of occurrences. Both saturate at 65,535.
struct block_bounds {
  std::array<std::uint16_t, 4> shortest{UINT16_MAX, UINT16_MAX, UINT16_MAX, UINT16_MAX};
  std::uint16_t count_max = 0;

  void add(std::uint32_t count, std::uint32_t length);
};

/// Returns how many bytes `count` integers of so many bits take.
inline std::size_t packed_bytes(std::size_t count, unsigned bits) {
  return (count * bits + 7) / 8;
}

/// Returns one of a sequence of integers of so many bits. It reads eight bytes.
inline std::uint32_t packed_integer(const std::uint8_t* all, std::size_t number, unsigned bits) {
  std::uint64_t word = 0;
  std::memcpy(&word, all + number * bits / 8, sizeof word);
  return static_cast<std::uint32_t>(word >> number * bits % 8 & ((std::uint64_t{1} << bits) - 1));
}

class posting_block {
public:
  posting_block() = default;
  /// Precondition: `from` has between 1 and block_postings postings.
  posting_block(const decoded_postings& from, const slot_table& slots);

  std::uint32_t size() const { return size_; }
  slot_t first(const slot_table& slots) const { return slots.from_stored(first_); }
  slot_t last(const slot_table& slots) const { return slots.from_stored(last_); }
  const block_bounds& bounds() const { return bounds_; }

  void read_slots(const slot_table& slots, slot_t* out) const;
  /// Reads the slots of `count` postings. `from` is a multiple of 8, and `before` is the slot of the posting
  /// before it, or for the first one its own slot less 1.
  void read_slots(std::uint32_t from, std::uint32_t count, slot_t before, slot_t* out) const;
  void insert_slots(const slot_table& slots, slot_set& into) const;
  std::uint32_t count(std::uint32_t posting) const {
    return packed_integer(packed_counts(), posting, count_bits_) + 1;
  }
  void read_counts(std::uint32_t* out) const;
  const std::uint8_t* places() const { return bytes_.get() + places_at_; }
  /// Returns where the places of a posting begin, given that those of an earlier one begin `at`.
  const std::uint8_t* places_of(std::uint32_t posting, std::uint32_t earlier, const std::uint8_t* at) const;
  /// Appends the postings of live slots to `out`.
  void read_live(const slot_table& slots, decoded_postings& out) const;

  std::size_t heap_bytes() const { return allocated_bytes(bytes_size_); }

  // saved_postings.cpp
  void write(index_writer& out) const;
  void read(index_reader& in);
  /// Whether the bytes that were read hold as many places as the counts say.
  bool has_all_places() const;

private:
  const std::uint8_t* packed_counts() const { return bytes_.get() + packed_bytes(size_, slot_bits_); }

  std::unique_ptr<std::uint8_t[]> bytes_;
  slot_t first_ = 0; ///< stored slot number
  slot_t last_ = 0;  ///< stored slot number
  std::uint32_t bytes_size_ = 0;
  std::uint16_t places_at_ = 0;
  std::uint8_t size_ = 0;
  std::uint8_t slot_bits_ = 0;
  std::uint8_t count_bits_ = 0;
  block_bounds bounds_;
};

} // namespace troupe::search
