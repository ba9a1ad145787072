#include "search/text/columns/value_order.hpp"

#include "search/documents/bit_count.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

namespace troupe::search {

namespace {

/// Sorting one fact into a new run takes as long as merging so many.
constexpr std::size_t merged_per_sorted = 16;
constexpr value_order::key sign_bit = 1U << 31;

} // namespace

value_order::key value_order::key_of_number(double number) {
  constexpr double largest = std::numeric_limits<float>::max();
  // Adding 0 turns -0 into 0.
  const auto near = static_cast<float>(std::clamp(number, -largest, largest)) + 0.0F;
  const auto bits = std::bit_cast<key>(near);
  const auto ordered = (bits & sign_bit) != 0 ? ~bits : bits | sign_bit;
  // All numbers between those of two even keys get the odd one.
  if (ordered % 2 != 0 || double{near} == number) return ordered;
  return double{near} < number ? ordered + 1 : ordered - 1;
}

/// Steps of two seconds reach from the year 1834 to 2106.
value_order::key value_order::key_of_time(double microseconds) {
  return static_cast<key>(std::clamp(std::floor(microseconds / 2e6) + sign_bit, 0.0, double{UINT32_MAX}));
}

std::vector<std::span<const value_order::entry>> value_order::find(key_range keys) const {
  std::vector<std::span<const entry>> out;
  const auto last_entry = entry{keys.most} << 32 | UINT32_MAX;
  for (const auto& one : runs_) {
    const std::span rest{std::ranges::lower_bound(one, entry{keys.least} << 32), one.end()};
    // Most ranges are short, and their ends are in the cache already.
    std::size_t size = one.back() <= last_entry ? rest.size() : 1;
    while (size < rest.size() && rest[size] <= last_entry)
      size *= 4;
    const auto end = std::ranges::upper_bound(rest.first(std::min(size, rest.size())), last_entry);
    if (end != rest.begin()) out.emplace_back(rest.begin(), end);
  }
  return out;
}

bool value_order::advance(std::size_t facts, std::size_t run_min, std::size_t work,
                          const std::function<key(std::size_t)>& key_at) {
  for (auto second = runs_.size(); !merge_ && second-- > 1;)
    if (runs_[second - 1].size() < 2 * runs_[second].size()) merge_ = merge{second - 1};
  if (merge_) {
    merge_some(merged_per_sorted * work);
    return true;
  }
  if (facts - covered_ < run_min) return false;
  run added(std::min(facts - covered_, work));
  for (auto& one : added) {
    one = entry{key_at(covered_)} << 32 | covered_;
    ++covered_;
  }
  std::ranges::sort(added);
  runs_.push_back(std::move(added));
  return true;
}

void value_order::merge_some(std::size_t entries) {
  auto& [first, taken, merged] = *merge_;
  const auto& a = runs_[first];
  const auto& b = runs_[first + 1];
  merged.reserve(a.size() + b.size());
  const auto until = std::min(a.size() + b.size(), merged.size() + entries);
  for (auto other = merged.size() - taken; merged.size() < until;)
    merged.push_back(other == b.size() || (taken < a.size() && a[taken] < b[other]) ? a[taken++]
                                                                                    : b[other++]);
  if (merged.size() < a.size() + b.size()) return;
  runs_[first + 1] = std::move(merged);
  runs_.erase(runs_.begin() + static_cast<std::ptrdiff_t>(first));
  merge_.reset();
}

void value_order::keep(std::span<const std::uint64_t> kept) {
  std::vector<std::uint32_t> kept_before(kept.size());
  for (std::size_t w = 1; w < kept.size(); ++w)
    kept_before[w] = kept_before[w - 1] + static_cast<std::uint32_t>(bit_count(kept[w - 1]));
  merge_.reset();
  covered_ = 0;
  for (auto& one : runs_) {
    std::size_t size = 0;
    for (const auto old : one) {
      const auto at = position_of(old);
      const auto word = kept[at / 64];
      const auto bit = std::uint64_t{1} << at % 64;
      if ((word & bit) != 0) one[size++] = old - at + kept_before[at / 64] + bit_count(word & (bit - 1));
    }
    one.resize(size);
    if (size < one.capacity() / 2) one.shrink_to_fit();
    covered_ += size;
  }
  std::erase_if(runs_, [](const run& one) { return one.empty(); });
}

std::uint64_t value_order::memory_bytes() const {
  std::uint64_t entries = merge_ ? merge_->merged.capacity() : 0;
  for (const auto& one : runs_)
    entries += one.capacity();
  return sizeof *this + entries * sizeof(entry);
}

} // namespace troupe::search
