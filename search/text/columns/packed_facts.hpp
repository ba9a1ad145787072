#pragma once

// The facts of a field that few documents have, encoded as bytes. JSON objects that are used as maps bring
// millions of such fields, and columns would take some 500 bytes for each. Here a single fact mostly needs no
// allocation.

#include "search/documents/varint.hpp"
#include "search/text/postings/byte_run.hpp"
#include "search/text/slot_table.hpp"

#include <array>
#include <bit>

namespace troupe::search {

/// One decoded fact, of any type.
struct packed_fact {
  enum class type : std::uint8_t { number, large_number, keyword, boolean, long_string };
  slot_t stored = 0; ///< the stored slot number of its document
  type tag = type::long_string;
  std::uint64_t bits = 0;  ///< the bits of a double, the number of a keyword, or a boolean's 0 or 1
  std::int16_t beyond = 0; ///< json_number::beyond of a large number
};

class packed_facts {
public:
  std::size_t bytes() const { return bytes_.size(); }
  std::size_t heap_bytes() const { return bytes_.heap_bytes(); }

  void add(const packed_fact& fact) {
    std::array<std::uint8_t, 3 * varint_bytes_max> encoded;
    auto* end = write_varint(encoded.data(), std::uint64_t{fact.stored} << tag_bits | std::uint8_t(fact.tag));
    end = write_varint(end, turned(fact.tag, fact.bits));
    if (fact.tag == type::large_number) end = write_varint(end, static_cast<std::uint16_t>(fact.beyond));
    bytes_.append({encoded.data(), end});
  }

  /// Calls use(fact) in the order of add().
  template <class Use>
  void each(Use use) const {
    const auto* const end = bytes_.data() + bytes_.size();
    for (const auto* at = bytes_.data(); at != end;) {
      const auto head = read_varint(at);
      packed_fact fact{static_cast<slot_t>(head >> tag_bits), static_cast<type>(head % (1U << tag_bits))};
      fact.bits = turned(fact.tag, read_varint(at));
      if (fact.tag == type::large_number) fact.beyond = static_cast<std::int16_t>(read_varint(at));
      use(fact);
    }
  }

private:
  using type = packed_fact::type;
  static constexpr unsigned tag_bits = 3;

  /// Reverses the bytes of a `number`, and returns the bits of other types unchanged. Round doubles end with
  /// zero bytes, so reversed they are short varints. The function is its own inverse.
  static std::uint64_t turned(type tag, std::uint64_t bits) {
    return tag == type::number ? std::byteswap(bits) : bits;
  }

  byte_run bytes_;
};

} // namespace troupe::search
