// The output archive buffers small members. The buffering must not change the bytes that it writes.

#include "base/archive.hpp"

#include <gtest/gtest.h>

namespace troupe::archive_tests {
namespace {

template <class Number>
std::string bytes_of(Number number) {
  return {reinterpret_cast<const char*>(&number), sizeof number};
}

TEST(output_archive, members_keep_their_order_at_every_size) {
  for (std::uint32_t size = 0; size < 600; ++size) {
    const std::string text(size, 'x');
    const std::vector<std::uint64_t> numbers(size / 7, 0x0102'0304'0506'0708);
    auto expected = bytes_of(size) + text + bytes_of(size / 7);
    for (const auto number : numbers)
      expected += bytes_of(number);
    const std::pair value{text, numbers};
    ASSERT_EQ(encode(value), expected) << size;
    ASSERT_EQ(archived_size(value), expected.size());
    ASSERT_EQ(decode<std::remove_const_t<decltype(value)>>(expected, "pair").value(), value);
  }
}

TEST(output_archive, each_value_is_appended_when_it_has_been_written) {
  std::string out;
  output_archive archive{out};
  archive << std::uint8_t{'a'};
  EXPECT_EQ(out, "a");
  out += 'b';
  archive.save_binary("c", 1);
  archive << std::pair{std::uint8_t{'d'}, std::uint8_t{'e'}};
  EXPECT_EQ(out, "abcde");
}

} // namespace
} // namespace troupe::archive_tests
