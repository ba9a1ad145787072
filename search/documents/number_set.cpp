#include "search/documents/number_set.hpp"

#include "search/documents/bit_count.hpp"

#include <algorithm>
#include <iterator>

namespace troupe::search {

std::size_t number_set::rank(number n) const {
  // Without branches, which the processor would mispredict half of the time.
  std::size_t first = 0;
  for (auto size = list_.size(); size > 1; size -= size / 2)
    first += list_[first + size / 2 - 1] < n ? size / 2 : 0;
  return first + (first < list_.size() && list_[first] < n ? 1 : 0);
}

number_set::number number_set::next_listed(number n) const {
  return list_.empty() || list_.back() < n ? none : list_[rank(n)];
}

std::span<std::uint64_t> number_set::make_bitmap() {
  words_.resize(word_count_);
  for (const auto n : list_)
    words_[n / 64] |= std::uint64_t{1} << n % 64;
  list_ = std::vector<number>{};
  return words_;
}

void number_set::insert_listed(number n) {
  const bool is_last = list_.empty() || list_.back() < n;
  // An insertion in the middle moves the members behind it.
  if (list_.size() >= (is_last ? listed_max() : std::min(16 + word_count_ / 4, 256 + word_count_ / 32))) {
    make_bitmap()[n / 64] |= std::uint64_t{1} << n % 64;
  } else if (is_last) {
    list_.push_back(n);
  } else if (const auto at = list_.begin() + static_cast<std::ptrdiff_t>(rank(n)); *at != n) {
    list_.insert(at, n);
  }
}

void number_set::insert(std::span<const number> numbers) {
  expect(numbers.size());
  if (is_list() && !numbers.empty() && (list_.empty() || list_.back() < numbers.front()) &&
      std::ranges::adjacent_find(numbers, std::greater_equal{}) == numbers.end()) {
    list_.insert(list_.end(), numbers.begin(), numbers.end());
    return;
  }
  for (; is_list() && !numbers.empty(); numbers = numbers.subspan(1))
    insert_listed(numbers.front());
  for (auto* const words = words_.data(); const auto n : numbers)
    words[n / 64] |= std::uint64_t{1} << n % 64;
}

void number_set::insert_window(number first, std::uint64_t bits) {
  if (is_list()) return each_bit(first, bits, [this](std::size_t n) { insert(static_cast<number>(n)); });
  words_[first / 64] |= bits << first % 64;
  if (first % 64 != 0) words_[first / 64 + 1] |= bits >> (64 - first % 64);
}

void number_set::erase(number n) {
  if (!contains(n)) return;
  if (is_list())
    list_.erase(list_.begin() + static_cast<std::ptrdiff_t>(rank(n)));
  else
    words_[n / 64] &= ~(std::uint64_t{1} << n % 64);
}

void number_set::unite(const number_set& other) {
  if (!other.is_list()) {
    const auto own = make_bitmap();
    for (std::size_t w = 0; w < std::min(own.size(), other.words_.size()); ++w)
      own[w] |= other.words_[w];
    return;
  }
  expect(other.list_.size());
  if (!is_list()) return insert(other.list_);
  std::vector<number> both;
  both.reserve(list_.size() + other.list_.size());
  std::ranges::set_union(list_, other.list_, std::back_inserter(both));
  list_ = std::move(both);
}

void number_set::intersect(const number_set& other) {
  if (other.is_list() && (!is_list() || other.list_.size() < list_.size())) {
    auto common = other.list_;
    std::erase_if(common, [this](number n) { return !contains(n); });
    words_ = std::vector<std::uint64_t>{};
    list_ = std::move(common);
  } else if (is_list()) {
    std::erase_if(list_, [&](number n) { return !other.contains(n); });
  } else {
    const auto common = std::min(words_.size(), other.words_.size());
    for (std::size_t w = 0; w < common; ++w)
      words_[w] &= other.words_[w];
    std::ranges::fill(std::span{words_}.subspan(common), 0);
  }
}

void number_set::subtract(const number_set& other) {
  if (is_list()) return erase_if([&](number n) { return other.contains(n); });
  for (const auto n : other.list_)
    erase(n);
  for (std::size_t w = 0; w < std::min(words_.size(), other.words_.size()); ++w)
    words_[w] &= ~other.words_[w];
}

std::uint64_t number_set::count() const {
  std::uint64_t members = list_.size();
  for (const auto word : words_)
    members += bit_count(word);
  return members;
}

void number_set::compact() {
  if (is_list()) return;
  std::size_t members = 0;
  for (const auto word : words_) {
    if (word == 0) continue;
    members += bit_count(word);
    if (members > listed_max()) return;
  }
  std::vector<number> listed;
  listed.reserve(members);
  each([&](number n) { listed.push_back(n); });
  words_ = std::vector<std::uint64_t>{};
  list_ = std::move(listed);
}

} // namespace troupe::search
