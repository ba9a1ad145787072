#pragma once

// Edit distance of words: the number of code points to insert, delete, replace or exchange with their
// neighbour ("optimal string alignment", Damerau, "A technique for computer detection and correction of
// spelling errors", 1964). Computed by the row-wise dynamic programme of Wagner and Fischer (1974) within the
// diagonal band that a distance of at most `max` can reach (Ukkonen, 1985).

#include "base/utf8.hpp"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string_view>

namespace troupe::search {

/// Longer words are not compared: their distance counts as too large unless they are equal.
inline constexpr std::size_t edit_bytes_max = 64;

/// Compares one word with many, which have to be valid UTF-8. Keeps the rows of the last one, so words in
/// alphabetical order take time only for what differs from their predecessor.
class edit_distances {
public:
  /// `max` is below 16.
  edit_distances(std::string_view word, unsigned max)
      : whole_(word), max_(max), beyond_(static_cast<std::uint8_t>(max + 1)) {
    if (word.size() > edit_bytes_max) return;
    for (std::size_t i = 0; i < word.size(); ++size_) {
      first_bytes_[size_] = static_cast<std::uint8_t>(word[i]);
      word_[size_] = next_point(word, i);
    }
    for (std::size_t j = 0; j <= std::min<std::size_t>(size_, max + 1); ++j)
      rows_[0][j] = static_cast<std::uint8_t>(j);
  }

  /// The distance; max + 1 when it is larger than max.
  unsigned to(std::string_view other) {
    if (!can_compare(other)) return other == whole_ ? 0 : beyond_;
    keep_shared_rows(other);
    while (ends_[depth_] < other.size()) {
      if (is_hopeless()) return beyond_;
      add_row(other);
    }
    return distance_at(depth_);
  }

  /// The bytes of the shortest beginning of `other` that is within the distance; 0: it has none.
  std::size_t near_beginning(std::string_view other) {
    if (!can_compare(other)) return 0;
    keep_shared_rows(other);
    for (std::size_t depth = 1; depth <= depth_; ++depth)
      if (distance_at(depth) <= max_) return ends_[depth];
    while (ends_[depth_] < other.size() && !is_hopeless()) {
      add_row(other);
      if (distance_at(depth_) <= max_) return ends_[depth_];
    }
    return 0;
  }

  /// After a word was found too far away: the words that begin with so many bytes of that other word are too
  /// far away as well. 0: nothing is known of them.
  std::size_t hopeless_bytes() const { return is_hopeless() ? ends_[depth_] : 0; }

  /// Returns false if all words are too far away, with all their longer beginnings, that begin with `shared`
  /// bytes of the last other word and go on with the byte `next`.
  bool may_follow(std::size_t shared, std::uint8_t next) const {
    auto depth = std::min(shared, depth_);
    while (ends_[depth] > shared)
      --depth;
    if (ends_[depth] != shared || least_[depth] < max_ || whole_.size() > edit_bytes_max) return true;
    // No edit is left, so the next code point has to be the right one. That also holds for an exchange.
    for (auto j = depth > max_ ? depth - max_ : 0; j < std::min(size_, depth + max_ + 1); ++j)
      if (first_bytes_[j] == next && rows_[depth][j] <= max_) return true;
    return false;
  }

private:
  using row = std::array<std::uint8_t, edit_bytes_max + 2>;

  static char32_t next_point(std::string_view text, std::size_t& at) {
    const auto c = decode_utf8(text, at);
    at += c.size;
    // An invalid byte counts as a code point that differs from all valid ones.
    return c.valid ? c.value : c.value | 0x80000000U;
  }

  /// Forgets the last other word if this one cannot be compared.
  bool can_compare(std::string_view other) {
    const bool fits = other.size() <= edit_bytes_max && whole_.size() <= edit_bytes_max;
    if (!fits) depth_ = 0;
    return fits;
  }

  /// Of so many code points of the last other word.
  unsigned distance_at(std::size_t depth) const {
    const auto apart = depth > size_ ? depth - size_ : size_ - depth;
    return apart > max_ ? beyond_ : std::min(rows_[depth][size_], beyond_);
  }

  void keep_shared_rows(std::string_view other) {
    const auto limit = std::min<std::size_t>(ends_[depth_], other.size());
    const auto shared = static_cast<std::size_t>(
        std::mismatch(bytes_.begin(), bytes_.begin() + static_cast<std::ptrdiff_t>(limit), other.begin())
            .first -
        bytes_.begin());
    while (ends_[depth_] > shared)
      --depth_;
    std::copy(other.begin() + static_cast<std::ptrdiff_t>(shared), other.end(),
              bytes_.begin() + static_cast<std::ptrdiff_t>(shared));
  }

  /// Whether no continuation can come within max any more. An exchange refers to the row before the last.
  bool is_hopeless() const { return least_[depth_] > max_ && (depth_ == 0 || least_[depth_ - 1] >= max_); }

  /// Adds the row of the next code point of `other`: its j-th number is the distance of the code points so
  /// far from the first j of the word. Numbers outside the band are beyond max.
  void add_row(std::string_view other) {
    std::size_t end = ends_[depth_];
    const auto point = next_point(other, end);
    const auto i = ++depth_;
    points_[i] = point;
    ends_[i] = static_cast<std::uint8_t>(end);
    const auto& above = rows_[i - 1];
    auto& now = rows_[i];
    const auto from = i > max_ ? i - max_ : 0;
    const auto to = std::min<std::size_t>(size_, i + max_);
    auto least = beyond_;
    if (from > 0) now[from - 1] = beyond_;
    for (auto j = from; j <= to; ++j) {
      unsigned best = j == 0 ? static_cast<unsigned>(i) : now[j - 1] + 1U;
      if (j == 0) {
        now[0] = static_cast<std::uint8_t>(std::min<unsigned>(best, beyond_));
        least = std::min(least, now[0]);
        continue;
      }
      if (j < i + max_) best = std::min(best, above[j] + 1U);
      best = std::min(best, above[j - 1] + (word_[j - 1] == point ? 0U : 1U));
      if (i > 1 && j > 1 && word_[j - 2] == point && word_[j - 1] == points_[i - 1])
        best = std::min(best, rows_[i - 2][j - 2] + 1U);
      now[j] = static_cast<std::uint8_t>(std::min<unsigned>(best, beyond_));
      least = std::min(least, now[j]);
    }
    least_[i] = least;
  }

  std::string_view whole_;
  unsigned max_;
  std::uint8_t beyond_;
  std::size_t size_ = 0; ///< code points of the word
  std::array<char32_t, edit_bytes_max> word_;
  std::array<std::uint8_t, edit_bytes_max> first_bytes_; ///< of these code points
  // Of the last other word, by the number of its code points:
  std::size_t depth_ = 0;
  std::array<char, edit_bytes_max> bytes_;
  std::array<char32_t, edit_bytes_max + 1> points_;
  std::array<std::uint8_t, edit_bytes_max + 1> ends_{}; ///< bytes
  std::array<std::uint8_t, edit_bytes_max + 1> least_{};
  std::array<row, edit_bytes_max + 1> rows_;
};

/// The distance of two words in UTF-8, or max + 1 when it is larger than max.
inline unsigned edit_distance_at_most(std::string_view a, std::string_view b, unsigned max) {
  return edit_distances{a, max}.to(b);
}

inline bool within_distance(std::string_view a, std::string_view b, unsigned max) {
  return edit_distance_at_most(a, b, max) <= max;
}

} // namespace troupe::search
