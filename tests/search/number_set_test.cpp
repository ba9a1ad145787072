// A set has the same members whether it is a list or a bitmap.

#include "search/documents/number_set.hpp"
#include "tests/seed.hpp"

#include <gtest/gtest.h>

#include <random>
#include <set>

namespace troupe::search::number_set_tests {
namespace {

TEST(number_set, behaves_as_an_ordered_set_in_both_of_its_forms) {
  constexpr std::uint32_t end = 3'000;
  std::mt19937_64 random{test_seed()};
  const auto any = [&] { return static_cast<std::uint32_t>(random() % end); };
  number_set set{end};
  std::set<std::uint32_t> model;
  std::set<bool> forms;
  for (int round = 0; round < 1'000; ++round) {
    number_set other{end};
    std::set<std::uint32_t> others;
    for (auto count = random() % 2 == 0 ? random() % 30 : random() % 2'000; count > 0; --count)
      other.insert(*others.insert(any()).first);
    switch (const auto one = any(); random() % 7) {
    case 0:
    case 1: set.unite(other), model.merge(others); break;
    case 2: set.intersect(other), std::erase_if(model, [&](auto n) { return !others.contains(n); }); break;
    case 3: set.subtract(other), std::erase_if(model, [&](auto n) { return others.contains(n); }); break;
    case 4:
      set.erase_if([&](auto n) { return n > one; }), model.erase(model.upper_bound(one), model.end());
      break;
    case 5: set.each([&](auto n) { n % 3 == 0 ? (set.erase(n), model.erase(n)) : 0; }); break;
    default: set.compact();
    }
    forms.insert(set.is_list());
    std::vector<std::uint32_t> members;
    set.each([&](auto n) { members.push_back(n); });
    ASSERT_EQ(members, std::vector(model.begin(), model.end()));
    ASSERT_EQ(set.count(), model.size());
    const auto asked = any();
    const auto next = model.lower_bound(asked);
    ASSERT_EQ(set.next(asked), next == model.end() ? number_set::none : *next);
    ASSERT_EQ(set.contains(asked), model.contains(asked));
    ASSERT_FALSE(set.contains(number_set::none));
  }
  EXPECT_EQ(forms.size(), 2U);
}

} // namespace
} // namespace troupe::search::number_set_tests
