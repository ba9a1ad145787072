#pragma once

#include <string>
#include <string_view>
#include <vector>

namespace troupe {

/// The keys that begin with one of some prefixes, or lie in one of some ranges. Questions take logarithmic
/// time.
class key_ranges {
public:
  /// The keys k with start <= k < end (empty end: no upper bound).
  struct range {
    std::string start;
    std::string end;

    /// Whether all its keys begin with the prefix.
    bool has_prefix(std::string_view prefix) const;
    bool is_one_key() const { return end == start + '\0'; }
    friend bool operator==(const range&, const range&) = default;
  };

  /// No keys.
  key_ranges() = default;
  explicit key_ranges(std::vector<std::string> prefixes);
  /// The ranges may have any order, overlap and be empty.
  static key_ranges union_of(std::vector<range> ranges);

  /// Null if it does not contain the key.
  const range* range_of(std::string_view key) const;
  bool contains(std::string_view key) const { return range_of(key) != nullptr; }
  /// Whether it contains every key of this range.
  bool covers(std::string_view start, std::string_view end) const;
  /// Whether it contains some key of this range.
  bool overlaps(std::string_view start, std::string_view end) const;
  bool empty() const { return ranges_.empty(); }
  bool all() const { return !empty() && ranges_.front().start.empty() && ranges_.front().end.empty(); }
  /// Those of its keys that begin with the prefix, and the others.
  key_ranges with_prefix(std::string_view prefix) const;
  key_ranges without_prefix(std::string_view prefix) const;
  /// Returns the keys that both have.
  key_ranges intersection(const key_ranges& other) const;
  /// Ascending; they neither overlap nor touch.
  const std::vector<range>& ranges() const { return ranges_; }

  friend bool operator==(const key_ranges&, const key_ranges&) = default;

private:
  std::vector<range> ranges_;
};

/// A key for a message, in quotes: printable ASCII unchanged, other bytes as \xNN, cut after `bytes_max`.
std::string quoted_key(std::string_view key, std::size_t bytes_max = 64);
/// Both bounds, whole and quoted: "a".."b", or "a".. without an upper bound.
std::string range_text(const key_ranges::range& keys);

} // namespace troupe
