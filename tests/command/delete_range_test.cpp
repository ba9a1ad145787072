#include "command/codec.hpp"
#include "command/limits.hpp"

#include <gtest/gtest.h>

namespace troupe::delete_range_tests {
namespace {

TEST(delete_range, is_a_command_of_version_6_and_level_4) {
  command c{{}, {}, transaction{{}, {}, {increment_operation{"k", 1}, delete_range_operation{"a", "b"}}}};
  auto bytes = encode_command(c);
  EXPECT_EQ(bytes.view()[0], 6);
  EXPECT_EQ(level_needed(bytes.view()), 4u);
}

TEST(delete_range, bounds_have_the_size_of_keys) {
  auto decodes = [](std::size_t start, std::size_t end) {
    delete_range_operation op{std::string(start, 'a'), std::string(end, 'b')};
    return bool(decode_command(encode_command({{}, {}, transaction{{}, {op}, {}}}).view()));
  };
  EXPECT_TRUE(decodes(limits::key_bytes_max, limits::key_bytes_max));
  EXPECT_FALSE(decodes(limits::key_bytes_max + 1, 0));
  EXPECT_FALSE(decodes(0, limits::key_bytes_max + 1));
}

TEST(delete_range, combines_the_bounds_of_a_client) {
  using op = delete_range_operation;
  EXPECT_EQ(*deletion_of({.prefix = "p/"}), (op{"p/", "p0"}));
  EXPECT_EQ(*deletion_of({.start = "a"}), (op{"a", ""}));
  EXPECT_EQ(*deletion_of({.end = "b"}), (op{"", "b"}));
  EXPECT_EQ(*deletion_of({.start = "a", .end = "b"}), (op{"a", "b"}));
  EXPECT_EQ(*deletion_of({.prefix = "p/", .start = "p/5", .end = "q"}), (op{"p/5", "p0"}));
  EXPECT_EQ(*deletion_of({.prefix = "\xff"}), (op{"\xff", ""}));
  // No key has the prefix and lies between the bounds. An empty `end` would mean "no upper bound".
  for (auto& none : {deletion_of({.prefix = "p", .start = "q"}), deletion_of({.prefix = "p", .end = "b"})})
    EXPECT_TRUE(none->start == none->end && !none->end.empty()) << none->start << " to " << none->end;
  EXPECT_FALSE(deletion_of({.start = "b", .end = "a"}));
}

TEST(delete_range, without_a_bound_has_to_be_asked_for) {
  using op = delete_range_operation;
  for (auto& range : {range_to_delete{}, range_to_delete{.prefix = ""}, range_to_delete{.start = ""},
                      range_to_delete{.end = ""}, range_to_delete{.start = "a", .end = ""},
                      range_to_delete{.prefix = "", .start = "a"}}) {
    EXPECT_FALSE(deletion_of(range));
    auto asked = range;
    asked.all = true;
    EXPECT_EQ(*deletion_of(asked), (op{range.start.value_or(""), ""}));
  }
}

} // namespace
} // namespace troupe::delete_range_tests
