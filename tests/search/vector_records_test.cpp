#include "search/vectors/record_array.hpp"

#include <gtest/gtest.h>

namespace troupe::search::vector_records_tests {
namespace {

TEST(record_array, records_survive_growth_from_the_heap_into_several_memory_mappings) {
  constexpr std::uint32_t width = 1'001, count = 6'000;
  record_array<std::uint32_t> records{width};
  for (std::uint32_t i = 0; i < count; ++i)
    std::fill_n(records.append(), width, i);
  for (std::uint32_t i = 0; i < count; ++i)
    ASSERT_EQ(std::count(records[i], records[i] + width, i), width) << i;
  const auto bytes = std::uint64_t{count} * width * sizeof(std::uint32_t);
  EXPECT_GE(records.memory_bytes(), bytes);
  EXPECT_LE(records.memory_bytes(), bytes + (3 << 20));
}

} // namespace
} // namespace troupe::search::vector_records_tests
