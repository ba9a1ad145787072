#pragma once

// A set of documents or slots. While it has few members it is a sorted list, so that making, joining and
// reading it takes no time for those that it lacks. With more it is a bitmap.

#include <bit>
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

namespace troupe::search {

/// Calls use(first + i) for each bit i that is set.
template <class Use>
void each_bit(std::size_t first, std::uint64_t bits, Use use) {
  for (; bits != 0; bits &= bits - 1)
    use(first + static_cast<std::size_t>(std::countr_zero(bits)));
}

class number_set {
public:
  using number = std::uint32_t;
  static constexpr number none = UINT32_MAX;

  /// Makes an empty set for the numbers below `end`. It allocates nothing.
  explicit number_set(number end) : word_count_(words_for(end)) {}

  /// Larger than each number that has a place in the set.
  number end() const { return static_cast<number>(word_count_ * 64); }
  /// Makes room for the numbers below `end`.
  void grow(number end) {
    if (words_for(end) <= word_count_) return;
    word_count_ = words_for(end);
    if (!is_list()) words_.resize(word_count_);
  }

  void insert(number n) {
    if (is_list()) return insert_listed(n);
    words_[n / 64] |= std::uint64_t{1} << n % 64;
  }
  void insert(std::span<const number> numbers);
  /// Inserts `first` + i for each bit i. Precondition: all 64 have a place in the set.
  void insert_window(number first, std::uint64_t bits);
  void erase(number n);
  template <class Fits>
  void erase_if(Fits fits) {
    if (is_list())
      std::erase_if(list_, fits);
    else
      each([&](number n) { words_[n / 64] &= ~(std::uint64_t{fits(n)} << n % 64); });
  }
  void clear() {
    words_.clear();
    list_.clear();
  }
  /// Precondition: the members of the other set have a place in this one.
  void unite(const number_set& other);
  void intersect(const number_set& other);
  void subtract(const number_set& other);

  bool contains(number n) const {
    if (is_list()) return n != none && next_listed(n) == n;
    return n / 64 < words_.size() && (words_[n / 64] >> n % 64 & 1) != 0;
  }
  std::uint64_t count() const;
  /// Returns the first member at or after `n`, or `none`.
  number next(number n) const {
    if (is_list()) return next_listed(n);
    std::size_t w = n / 64;
    if (w >= words_.size()) return none;
    auto word = words_[w] & ~std::uint64_t{0} << n % 64;
    while (word == 0) {
      if (++w == words_.size()) return none;
      word = words_[w];
    }
    return static_cast<number>(w * 64 + static_cast<std::size_t>(std::countr_zero(word)));
  }
  /// Calls use(member) in ascending order. It may erase that member, but erase_if() is faster.
  template <class Use>
  void each(Use use) const {
    for (std::size_t i = 0; i < list_.size();) {
      const auto n = list_[i];
      use(n);
      if (i < list_.size() && list_[i] == n) ++i;
    }
    for (std::size_t w = 0; w < words_.size(); ++w)
      for (auto bits = words_[w]; bits != 0; bits &= bits - 1)
        use(static_cast<number>(w * 64 + static_cast<std::size_t>(std::countr_zero(bits))));
  }

  /// Each member has its own place below places(), at which an array can keep something about it.
  std::size_t place_of(number member) const { return is_list() ? rank(member) : member; }
  std::size_t places() const { return is_list() ? list_.size() : end(); }

  bool is_list() const { return words_.empty(); }
  /// The members of a list, in ascending order.
  std::span<const number> list() const { return list_; }
  /// Turns a bitmap with few members into a list.
  void compact();
  /// Says that about so many members will be inserted, which may turn a list into a bitmap.
  void expect(std::uint64_t more) {
    if (is_list() && list_.size() + more > listed_max()) make_bitmap();
  }
  /// The elements of the list or the bitmap, with which the time of a pass over the set grows.
  std::size_t elements() const { return list_.size() + words_.size(); }
  std::uint64_t memory_bytes() const {
    return words_.capacity() * sizeof(std::uint64_t) + list_.capacity() * sizeof(number);
  }

  // These two are only for a bitmap.
  /// Bit i says whether 64 * `w` + i is a member.
  std::uint64_t word(std::size_t w) const { return words_[w]; }
  /// Bit i says whether `first` + i is a member. Precondition: all 64 have a place in the set.
  std::uint64_t window(number first) const {
    const auto low = words_[first / 64] >> first % 64;
    return first % 64 == 0 ? low : low | words_[first / 64 + 1] << (64 - first % 64);
  }

  /// May be false for sets with the same members.
  bool is_copy_of(const number_set& other) const { return words_ == other.words_ && list_ == other.list_; }

protected:
  /// Turns the set into a bitmap, unless it has no places, and returns the words of that.
  std::span<std::uint64_t> make_bitmap();

private:
  static std::size_t words_for(number end) { return (std::size_t{end} + 63) / 64; }
  std::size_t listed_max() const { return 16 + word_count_; }
  /// Returns how many members of a list are less than `n`.
  std::size_t rank(number n) const;
  number next_listed(number n) const;
  void insert_listed(number n);

  std::size_t word_count_;
  // At least one of these is empty.
  std::vector<std::uint64_t> words_;
  std::vector<number> list_;
};

} // namespace troupe::search
