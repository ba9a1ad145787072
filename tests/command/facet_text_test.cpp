// tests/search/engine_search_test.cpp compares the counts of facets with what their filters find.

#include "command/facet_text.hpp"

#include <gtest/gtest.h>

namespace troupe::facet_text_tests {
namespace {

using type = facet_value::type;

TEST(facet_text, quotes_what_the_query_language_would_read_otherwise) {
  auto filter = [](std::string_view field, std::string value, type tag = type::string) {
    return filter_text(field, {std::move(value), 1, tag});
  };
  EXPECT_EQ(filter("tags", "blue"), "tags=blue");
  EXPECT_EQ(filter("a.b-c_1", "x-1.5"), "a.b-c_1=x-1.5");
  EXPECT_EQ(filter("tags", "light blue"), R"(tags="light blue")");
  EXPECT_EQ(filter("in stock", "true", type::boolean), R"("in stock"=true)");
  EXPECT_EQ(filter("in stock", "true"), R"("in stock"="true")");
  EXPECT_EQ(filter("id", "4223372036854775807", type::number), "id=4223372036854775807");
  EXPECT_EQ(filter("id", "12345"), R"(id="12345")");
  EXPECT_EQ(filter("id", R"(a "b" \)"), R"(id="a \"b\" \\")");
  EXPECT_EQ(filter("id", ""), R"(id="")");
}

} // namespace
} // namespace troupe::facet_text_tests
