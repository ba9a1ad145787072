// The apply rules of feature level 25, and that the entries of earlier levels are applied as before.

#include "command/decimal.hpp"
#include "command/json_merge.hpp"
#include "tests/storage/state_driver.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe::storage::testing::lossless_writes_tests {
namespace {

using ::testing::HasSubstr;

driver at_level(feature_level level, embedding_provider provider = embedding_provider::client) {
  driver d;
  d.apply({{}, {}, raise_feature_level{level}});
  d.apply(setting(provider, "m", 2));
  return d;
}

outcome write(driver& d, std::vector<operation> operations) {
  return d.apply(command_of({{}, std::move(operations), {}})).code;
}

driver with_vector(feature_level level = levels::lossless_writes) {
  auto d = at_level(level);
  EXPECT_EQ(write(d, {put_of("k", "old"), embedded_as("k", 0, 1)}), outcome::applied);
  return d;
}

blob vector_of(const driver& d) {
  return d.m.run(get_query{"k", {}, true}).vectors.at(0).vectors;
}

TEST(lossless_writes, a_transaction_may_change_a_value_if_it_decides_about_the_vector) {
  const put_operation dropping{.key = "k", .value = blob{"new"}, .drop_vector = true};
  const std::vector<std::pair<std::vector<operation>, blob>> cases{
      {{put_of("k", "old", media_type::text)}, vectors_of(1)},
      {{put_of("k", "new"), embedded_as("k", 0, 2)}, vectors_of(2)},
      {{put_of("k", "other"), dropping}, {}},
      {{delete_operation{"k"}, put_of("k", "new")}, {}}};
  for (const auto& [operations, vector] : cases) {
    auto d = with_vector();
    EXPECT_EQ(write(d, operations), outcome::applied);
    EXPECT_EQ(vector_of(d), vector);
  }
}

TEST(lossless_writes, a_vector_that_would_be_lost_refuses_the_whole_transaction) {
  auto misfit = embedded_as("k", 0, 2);
  misfit.vectors = vectors_of(2, 3);
  for (const auto& operations : std::vector<std::vector<operation>>{
           {put_of("other", "1"), put_of("k", "new")},
           {put_of("k", "new"), misfit},
           {put_of("k", "new"), embedded_as("k", 0, 2), put_of("k", "newer")}}) {
    auto d = with_vector();
    const auto refused = d.apply(command_of({{}, operations, {}}));
    EXPECT_EQ(refused.code, outcome::loses_vector);
    EXPECT_THAT(refused.cause, HasSubstr("\"k\""));
    EXPECT_EQ(d.get("k"), "old");
    EXPECT_EQ(d.get("other"), std::nullopt);
  }
}

TEST(lossless_writes, a_snapshot_that_outlasts_the_model_still_has_the_vector_that_refuses_a_put) {
  auto d = with_vector();
  auto view = *open_read_view(d.m, 0);
  ASSERT_EQ(write(d, {put_of("k", "new")}), outcome::loses_vector);
  d.apply(setting(embedding_provider::client, "another", 3));
  driver restored{restore(view.meta(), chunks_of(view)).value()};
  EXPECT_EQ(write(restored, {put_of("k", "new")}), outcome::loses_vector);
}

TEST(lossless_writes, the_level_before_applies_what_is_refused_now) {
  auto d = with_vector(levels::lossless_writes - 1);
  EXPECT_EQ(write(d, {put_of("k", R"({"a":{"b":1}})")}), outcome::applied);
  EXPECT_EQ(write(d, {merge_patch_operation{"k", blob{R"({"a.b":2})"}}}), outcome::applied);
  EXPECT_EQ(write(d, {merge_patch_operation{"k", blob{"[]"}}}), outcome::applied);
  EXPECT_EQ(write(d, {put_operation{.key = "gone", .value = {}, .end = key_end::kept()}}), outcome::applied);
  d.apply({{}, {}, collection_change{"c", collection_settings{.prefix = "c/", .index = false}}});
  EXPECT_EQ(d.apply({{}, {}, collection_change{"c", std::nullopt}}).code, outcome::applied);
}

TEST(lossless_writes, a_patch_misfits_only_where_it_would_replace_the_value_or_add_a_stray_member) {
  const auto misfit = [](std::string_view value, std::string_view patch) {
    return merge_json(value, patch, 1'000).misfit;
  };
  EXPECT_THAT(misfit(R"({"a":{"b":1}})", R"({"a.b":2})"), HasSubstr(R"(write {"a": {"b": ...}})"));
  EXPECT_THAT(misfit(R"({"x":{"a.b":[1]}})", R"({"x":{"a.b.0":null}})"), HasSubstr("a whole array"));
  for (const auto* patch : {"[1]", R"("text")", "null", "7"})
    EXPECT_THAT(misfit(R"({"a":1})", patch), HasSubstr("the patch is none"));
  EXPECT_THAT(misfit("[1]", R"({"a":1})"), HasSubstr("the value is none"));
  EXPECT_EQ(misfit(R"({"a":{"b":1},"a.b":1})", R"({"a.b":2})"), "");
  EXPECT_EQ(misfit(R"({"a":1,"ab":{}})", R"({"a.b":2,"ab":[]})"), "");
  EXPECT_EQ(misfit("null", "[1]") + misfit("null", R"({"a.b":1})") + misfit("[1]", "[2]"), "");
}

TEST(lossless_writes, decimals_are_compared_with_all_their_digits) {
  const std::vector<std::vector<std::string>> ascending{
      {"-1e400"},          {"-10", "-1e1"},    {"-9.5"}, {"0", "-0.0", "0e9"},
      {"0.05", "5E-2"},    {"9", " +009.0\n"}, {"10"},   {"9007199254740992"},
      {"9007199254740993"}};
  for (std::size_t i = 0; i < ascending.size(); ++i)
    for (std::size_t j = 0; j < ascending.size(); ++j)
      for (const auto& spelling : ascending[i])
        EXPECT_EQ(decimal::read(spelling).value().compare_to(decimal::read(ascending[j][0]).value()), i <=> j)
            << spelling;
  for (const auto* text : {"", "-", "1.", ".5", "1e", "1 2", "0x10", "\"1\"", "1e99999999999", "NaN"})
    EXPECT_FALSE(decimal::read(text)) << text;
}

TEST(lossless_writes, a_numeric_compare_fails_for_what_is_no_number) {
  auto d = with_vector();
  for (const auto* key : {"k", "absent"})
    for (const auto op : {compare_op::less, compare_op::greater})
      EXPECT_FALSE(d.apply(command_of({{{key, compare_target::number, op, blob{"1"}}}, {}, {}})).succeeded);
}

command changing(collection_settings settings, std::string_view named) {
  return {{}, {}, collection_change{"c", std::move(settings), false, all_settings & ~setting_named(named)}};
}

TEST(lossless_writes, settings_are_merged_and_judged_when_the_change_is_applied) {
  auto d = at_level(levels::lossless_writes);
  ASSERT_EQ(d.apply(changing({.prefix = "p/", .fields = {"title"}}, "fields")).code, outcome::applied);
  ASSERT_EQ(d.apply(changing({.prefix = "c/", .rules = {{"q", false, {"p/1"}}}}, "rules")).code,
            outcome::applied);
  const auto refused = d.apply(changing({.prefix = "c/", .infix = {"code"}}, "infix"));
  EXPECT_EQ(refused.code, outcome::settings_conflict);
  EXPECT_THAT(refused.cause, HasSubstr("is not searched"));
  EXPECT_EQ(d.m.collections().named("c")->settings,
            (collection_settings{.prefix = "p/", .fields = {"title"}, .rules = {{"q", false, {"p/1"}}}}));
}

TEST(lossless_writes, keys_leave_their_protection_only_with_a_confirmation) {
  for (const auto provider : {embedding_provider::builtin, embedding_provider::http}) {
    auto d = at_level(levels::lossless_writes, provider);
    d.apply(changing({.prefix = "p/x/", .index = false}, "index"));
    EXPECT_EQ(d.apply(changing({.prefix = "q/"}, "prefix")).code, outcome::exposes_keys);
    EXPECT_EQ(d.apply(changing({.prefix = "p/"}, "prefix")).code, outcome::applied);
    d.apply({{}, {}, collection_change{"c", collection_settings{.prefix = "p/", .embed = false}}});
    EXPECT_EQ(d.apply({{}, {}, collection_change{"c", std::nullopt}}).code,
              provider == embedding_provider::http ? outcome::exposes_keys : outcome::applied);
  }
}

TEST(lossless_writes, values_that_were_cut_or_skipped_are_embedded_again_when_the_level_rises) {
  auto d = at_level(levels::whole_embeddings - 1, embedding_provider::builtin);
  write(d, {put_of("cut", "1"), put_of("skipped", "2"), put_of("whole", "3")});
  auto cut = embedded_as("cut", 1, 1);
  cut.vectors = encode_vectors({std::vector<passage>(limits::few_passages_max),
                                std::vector<float>(std::size_t{2} * limits::few_passages_max, 1)});
  for (const auto& made :
       {cut, noted_as("skipped", 1, embedding_outcome::skipped), embedded_as("whole", 1, 1)})
    ASSERT_TRUE(d.put_embedding(made));
  d.apply({{}, {}, raise_feature_level{levels::whole_embeddings}});
  EXPECT_EQ(d.waiting(), (std::vector<std::string>{"cut", "skipped"}));
}

} // namespace
} // namespace troupe::storage::testing::lossless_writes_tests
