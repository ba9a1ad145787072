#pragma once

// A cache of stems: texts repeat their words, and stemming a word takes ten times as long as a lookup here.

#include <array>
#include <cstdint>
#include <string_view>
#include <vector>

namespace troupe::search {

/// Direct-mapped: each word has one slot, which holds the last word stored there. It begins small, because
/// each language has one, and grows with its misses. Never changes a result.
class stem_cache {
public:
  static constexpr std::size_t word_bytes_max = 16;

  /// A word of 1 to word_bytes_max bytes without zero bytes, padded with zeros.
  struct key {
    std::uint64_t low = 0;
    std::uint64_t high = 0;
    friend bool operator==(const key&, const key&) = default;
  };

  struct slot {
    key word;
    std::array<char, word_bytes_max> stem{};
    std::uint8_t size = 0; ///< of the stem
  };

  /// The slot of a word. It holds the word if slot.word == word.
  slot& at(const key& word) {
    // Multiplicative hashing (Knuth, volume 3, section 6.4) of both halves; the high bits are mixed best.
    const auto mixed = (word.low ^ (word.high << 29 | word.high >> 35)) * 0x9E3779B97F4A7C15ULL;
    return slots_[mixed >> (64 - slot_bits_)];
  }
  /// The slot to overwrite after at() has not had the word. Other slots are no longer valid.
  slot& missed(const key& word) {
    if (slot_bits_ < slot_bits_max && ++misses_ > slots_.size()) {
      slot_bits_ += 2;
      slots_.assign(std::size_t{1} << slot_bits_, {});
    }
    return at(word);
  }

  std::size_t memory_bytes() const { return slots_.capacity() * sizeof(slot); }

private:
  static constexpr unsigned slot_bits_max = 14;
  unsigned slot_bits_ = 4;
  std::size_t misses_ = 0;
  std::vector<slot> slots_ = std::vector<slot>(std::size_t{1} << slot_bits_);
};

} // namespace troupe::search
