// The warning about values of which only the first passages are embedded.

#include "search/engine/passage_review.hpp"

#include <gmock/gmock.h>

namespace troupe::search::passage_review_tests {
namespace {

using testing::HasSubstr;
using testing::Not;

/// A model whose passages have so many bytes, and which counts the bytes that it is given.
model_passages model_of(std::size_t bytes, std::size_t& split_bytes) {
  return {[bytes, &split_bytes](std::string_view text, std::size_t most, std::size_t measured_bytes_max) {
            split_bytes += text.size();
            return split_passages(text, {bytes, bytes, most, measured_bytes_max},
                                  [](auto part) { return part.size(); });
          },
          bytes, 64};
}

struct reviewed_passages : testing::Test {
  std::string warning(passage_review& review, const std::string& key, std::size_t bytes) const {
    const auto json = R"({"text":")" + std::string(bytes, 'x') + R"("})";
    const auto found = review.warning_about({key, blob{json}, media_type::json});
    return found ? found->text : "";
  }
  std::string warning(const std::string& key, std::size_t bytes, bool has_model = true) const {
    passage_review review{scope, models, collections, has_model};
    return warning(review, key, bytes);
  }
  void add(const std::string& name, collection_settings settings) {
    std::vector<std::string> embed_anew;
    settings.prefix = name + "/";
    ASSERT_EQ(collections.apply({name, std::move(settings)}, collections.version() + 1, embed_anew),
              outcome::applied);
  }

  std::size_t split_bytes = 0;
  index_scope scope;
  passages_by_model models{{"", model_of(100, split_bytes)}, {"wide", model_of(200, split_bytes)}};
  collection_table collections;
};

TEST_F(reviewed_passages, a_text_beyond_the_last_passage_gets_a_warning_with_the_remedy) {
  EXPECT_EQ(warning("k", 6'400), "");
  EXPECT_THAT(warning("k", 6'401), HasSubstr("split it into several values"));
  EXPECT_THAT(warning("k", 12'800), HasSubstr("first 64 passages, which are about 50 % of its text"));
  EXPECT_EQ(warning("k", 12'800, false), "");
}

TEST_F(reviewed_passages, the_collection_decides_what_is_embedded_and_by_which_model) {
  collection_settings titles;
  titles.embedded_fields = {"title"};
  add("titles", titles);
  collection_settings wide;
  wide.model = embedding_model{.provider = embedding_provider::http, .name = "m", .dimension = 2};
  wide.model->alias = "wide";
  add("wide", wide);
  collection_settings own;
  own.model = embedding_model{.provider = embedding_provider::client, .name = "m", .dimension = 2};
  add("own", own);
  for (const auto* key : {"titles/1", "wide/1", "own/1"})
    EXPECT_EQ(warning(key, 12'800), "") << key;
  EXPECT_THAT(warning("wide/1", 12'801, false), HasSubstr("wide/1"));
}

TEST_F(reviewed_passages, a_large_write_is_judged_without_splitting_all_of_its_values) {
  passage_review review{scope, models, collections, true};
  for (int i = 0; i < 100; ++i) {
    EXPECT_EQ(warning(review, "short", 6'000), "");
    EXPECT_THAT(warning(review, "long", 7'000), Not(testing::IsEmpty()));
  }
  EXPECT_LT(split_bytes, 2 * passage_review::split_bytes_max);
}

TEST_F(reviewed_passages, a_text_without_spaces_is_judged_by_its_first_passages) {
  std::size_t measured = 0;
  models[""].split = [&](std::string_view text, std::size_t most, std::size_t measured_bytes_max) {
    return split_passages(text, {400, 16'000, most, measured_bytes_max}, [&](std::string_view part) {
      measured += part.size();
      return part.size();
    });
  };
  EXPECT_THAT(warning("k", 51'200), HasSubstr("about 50 %"));
  EXPECT_LT(measured, 2 * passage_review::split_bytes_max);
  EXPECT_EQ(warning("k", 25'600), "");
}

} // namespace
} // namespace troupe::search::passage_review_tests
