#pragma once

// Gives each value of a field a small key, for counting and grouping. Only the sources of field_counts.hpp
// include this header.

#include "base/checksum.hpp"
#include "search/text/columns/column_scan.hpp"
#include "search/text/columns/field_counts.hpp"

#include <absl/hash/hash.h>

#include <bit>
#include <utility>

namespace troupe::search {

/// A value of any column, or a pair of two small numbers, as a hash table takes it.
struct counted_key {
  std::uint64_t bits = 0;
  std::uint32_t more = 0;

  friend bool operator==(const counted_key&, const counted_key&) = default;
};

// These values of counted_key::more tell the other facts from numbers, which use 16 bits of it.
inline constexpr std::uint32_t boolean_mark = 1 << 16;
inline constexpr std::uint32_t keyword_mark = 2 << 16;
/// A string that is known by a hash has this bit, and 95 bits of the hash.
inline constexpr std::uint32_t hashed_mark = 1U << 31;

inline counted_key key_of_fact(std::uint32_t keyword) {
  return {keyword, keyword_mark};
}
inline counted_key key_of_fact(std::uint8_t boolean) {
  return {boolean, boolean_mark};
}
inline counted_key key_of_fact(double number) {
  return {std::bit_cast<std::uint64_t>(number)};
}
inline counted_key key_of_fact(json_number number) {
  return {std::bit_cast<std::uint64_t>(number.nearest), static_cast<std::uint16_t>(number.beyond)};
}
inline json_number number_of_key(counted_key key) {
  json_number number{std::bit_cast<double>(key.bits)};
  number.beyond = static_cast<std::int16_t>(key.more);
  return number;
}

/// Returns the key of the number or boolean that a facet writes as this text, if there is one.
inline std::optional<counted_key> key_of_spelling(std::string_view text) {
  if (text == "true" || text == "false") return key_of_fact(static_cast<std::uint8_t>(text == "true"));
  const auto number = is_json_number(text) ? parse_json_number(text) : std::nullopt;
  return number && to_text(*number) == text ? std::optional{key_of_fact(*number)} : std::nullopt;
}

/// Returns a vector of `count` equal numbers. Many megabytes take a while, so it can be interrupted.
inline std::vector<std::uint32_t> filled(std::size_t count, std::uint32_t value, const pace& pacing) {
  constexpr std::size_t step = 1'024;
  std::vector<std::uint32_t> all;
  all.reserve(count);
  while (all.size() < count) {
    pacing.spend(2 * step);
    all.resize(std::min(count, all.size() + step), value);
  }
  return all;
}

/// Numbers keys from 0 in the order in which they come. A table of its own, with linear probing, because its
/// lookup is the inner loop of a facet, and because it can be interrupted while it grows.
class key_numbers {
public:
  explicit key_numbers(const pace& pacing) : pacing_(pacing) { grow(); }

  std::uint32_t of(counted_key key) {
    auto& number = cell_of(key);
    return number != unused ? number : add(key, number);
  }
  /// Calls use(i, of(keys[i])) for each key. Unlike a loop over of(), it keeps the table's addresses in
  /// registers.
  template <class Use>
  void each_of(std::span<const counted_key> keys, Use use) {
    for (std::size_t i = 0; i < keys.size();) {
      for (const auto table = view(); i < keys.size(); ++i) {
        const auto number = table.cell_of(keys[i]);
        if (number == unused) [[unlikely]]
          break;
        use(i, number);
      }
      if (i == keys.size()) return;
      use(i, of(keys[i]));
      ++i;
    }
  }
  bool contains(counted_key key) { return cell_of(key) != unused; }
  std::uint32_t size() const { return static_cast<std::uint32_t>(keys_.size()); }
  counted_key key(std::uint32_t number) const { return keys_[number]; }

private:
  static constexpr std::uint32_t unused = UINT32_MAX;
  static constexpr std::size_t cells_min = 1'024;

  /// A small table stays sparse, because each collision is a mispredicted branch.
  [[gnu::noinline]] std::uint32_t add(counted_key key, std::uint32_t& cell) {
    constexpr std::size_t sparse_cells_max = 8'192;
    cell = size();
    keys_.push_back(key);
    if (keys_.size() * (cells_.size() <= sparse_cells_max ? 6 : 2) > cells_.size()) grow();
    return size() - 1;
  }

  /// Is valid until a key is added.
  struct table_view {
    std::uint64_t seed;
    std::span<std::uint32_t> cells;
    const counted_key* keys;

    std::uint32_t& cell_of(counted_key key) const {
      auto hash = (key.bits ^ seed) * 0x9E3779B97F4A7C15U;
      hash = (hash ^ hash >> 32 ^ key.more) * 0xD6E8FEB86659FD93U;
      for (auto at = static_cast<std::size_t>(hash >> 32);; ++at)
        if (auto& number = cells[at & (cells.size() - 1)]; number == unused || keys[number] == key) [[likely]]
          return number;
    }
  };
  table_view view() { return {seed_, cells_, keys_.data()}; }
  std::uint32_t& cell_of(counted_key key) { return view().cell_of(key); }

  void grow() {
    const auto cells = std::max(cells_min, cells_.size() * 4);
    cells_ = filled(cells, unused, pacing_);
    auto old = std::exchange(keys_, {});
    keys_.reserve(cells / 2 + 1);
    for (const auto key : old) {
      pacing_.spend(40);
      cell_of(key) = size();
      keys_.push_back(key);
    }
  }

  pace pacing_;
  /// Differs between processes, so that nobody can store values that collide. It shows in no result.
  std::uint64_t seed_ = absl::Hash<int>{}(0);
  std::vector<std::uint32_t> cells_;
  std::vector<counted_key> keys_;
};

/// The columns of one field in several indexes, and the keys of their strings.
class counted_field {
public:
  counted_field(std::span<const counted_slots> all, pace pacing, std::string_view name)
      : all_(all), pacing_(pacing), name_(name) {
    std::size_t with_field = 0;
    bool has_others = false;
    for (const auto& one : all) {
      const auto& c = columns_.emplace_back(one.index->columns().find(one.index->fields().find(name)));
      if (!c) continue;
      ++with_field;
      // One fact stands for all long strings of a document.
      may_repeat_ = may_repeat_ || c->may_repeat() || !c->long_strings.slots.empty();
      has_keywords_ = has_keywords_ || !c->keywords.slots.empty();
      has_others = has_others || c->size() > c->keywords.slots.size() + c->long_strings.slots.size();
    }
    is_shared_ = with_field > 1;
    is_mixed_ = has_keywords_ && has_others;
  }

  /// Returns null if the index at this place lacks the field.
  const field_columns::column* column(std::size_t place) const { return columns_[place].get(); }
  bool has_keywords() const { return has_keywords_; }
  /// Returns whether a keyword may spell a number or a boolean that the field has too.
  bool is_mixed() const { return is_mixed_; }
  /// Returns whether a document may have several facts in the field.
  bool may_repeat() const { return may_repeat_; }
  /// Returns whether key_of_fact() is the key of each keyword: one index has the field, and is not mixed.
  bool is_plain() const { return !is_shared_ && !is_mixed_; }

  /// Returns the key of a keyword of the index at this place. In a mixed field, that is the key of the value
  /// that it spells, if merges(key) holds.
  template <class Merges>
  counted_key key_of(std::size_t place, term_id id, Merges merges) {
    if (recent_.empty()) recent_.resize(recent_max);
    auto& known = recent_[id % recent_max];
    if (known.id == id && known.place == place) return known.key;
    pacing_.spend(100);
    const auto text = all_[place].index->columns().keyword(id);
    const auto spelt = is_mixed_ ? key_of_spelling(text.view()) : std::nullopt;
    known = {place, id,
             spelt && merges(*spelt) ? *spelt
             : is_shared_            ? key_of_text(text.view())
                                     : key_of_fact(id)};
    return known.key;
  }

  /// Calls use(slot, key, text) for the long strings of the counted slots of the index at this place.
  template <class Use>
  void each_long_string(std::size_t place, Use use) const {
    const auto& index = *all_[place].index;
    each_among(column(place)->long_strings, index.slots(), pacing_, *all_[place].among, 100,
               [&](slot_t s, auto) {
                 for (auto& text : index.columns().long_strings_of(index.slots(), pacing_, s, name_))
                   use(s, key_of_text(text), text);
               });
  }

private:
  static constexpr std::size_t recent_max = 1'024;

  struct recent_key {
    std::size_t place = SIZE_MAX;
    term_id id = 0;
    counted_key key;
  };

  static counted_key key_of_text(std::string_view text) {
    return {absl::Hash<std::string_view>{}(text), crc32c(text) | hashed_mark};
  }

  std::span<const counted_slots> all_;
  pace pacing_;
  std::string_view name_;
  std::vector<std::shared_ptr<const field_columns::column>> columns_; ///< in the order of `all_`
  bool is_shared_ = false;
  bool has_keywords_ = false;
  bool is_mixed_ = false;
  bool may_repeat_ = false;
  std::vector<recent_key> recent_; ///< Keywords repeat, and reading one takes longer than looking it up.
};

} // namespace troupe::search
