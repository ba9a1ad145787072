// JSON Patch as an operation of transactions. tests/command/json_patch_test.cpp has what it does to a value.

#include "tests/storage/state_driver.hpp"

#include <gmock/gmock.h>

namespace troupe::storage::testing::json_patch_tests {
namespace {

constexpr std::string_view append_one = R"([{"op":"add","path":"/-","value":1}])";

operation patching(std::string_view steps, std::string key = "k") {
  return json_patch_operation{std::move(key), blob{steps}};
}

class applied_json_patch : public ::testing::Test {
protected:
  applied_json_patch() { d.apply({{}, {}, raise_feature_level{levels::json_patch}}); }

  command_result write(std::vector<operation> operations) {
    return d.apply(command_of({{}, std::move(operations), {}}));
  }

  driver d;
};

TEST_F(applied_json_patch, sees_earlier_writes_and_keeps_the_expiry_and_type) {
  write({put_operation{"k", blob{"[]"}, media_type::text, key_end::after(500)}, patching(append_one)});
  const auto expiry = d.m.next_end_ms();
  d.time_ms += 100;
  EXPECT_EQ(write({patching(append_one), patching(append_one)}).results.size(), 2U);
  EXPECT_EQ(d.get("k"), "[1,1,1]");
  EXPECT_EQ(d.m.next_end_ms(), expiry);
  EXPECT_EQ(d.m.run(get_query{"k", {}}).items.at(0).type, media_type::text);
}

TEST_F(applied_json_patch, a_failure_refuses_the_whole_transaction_and_names_the_key) {
  write({put_of("k", "[]"), put_of("words", "no JSON"), put_of("object", R"({"a":1})")});
  const auto revision = d.m.revision();
  const std::pair<operation, outcome> cases[]{
      {patching(append_one, "absent"), outcome::key_absent},
      {patching(append_one, "words"), outcome::not_json},
      {patching("{}"), outcome::bad_json_patch},
      {patching(R"([{"op":"test","path":"","value":[]}])"), outcome::test_failed},
      {patching(R"([{"op":"remove","path":"/b"}])", "object"), outcome::path_misfits},
      {json_patch_operation{"k", blob{append_one}, 4}, outcome::value_too_large},
  };
  for (const auto& [op, expected] : cases) {
    const auto refused = write({patching(append_one), op});
    EXPECT_EQ(refused.code, expected);
    EXPECT_THAT(refused.cause, ::testing::HasSubstr('"' + std::get<json_patch_operation>(op).key + '"'));
    EXPECT_EQ(d.m.revision(), revision);
    EXPECT_EQ(d.get("k"), "[]");
  }
}

TEST_F(applied_json_patch, the_patches_of_a_transaction_share_its_budget_also_when_they_fail) {
  write({put_of("k", "[\"" + std::string(1 << 20, 'x') + "\"]")});
  EXPECT_EQ(write(std::vector(25, patching(append_one))).code, outcome::applied);
  EXPECT_EQ(write(std::vector(35, patching(append_one))).code, outcome::scan_too_large);
  EXPECT_EQ(write(std::vector(70, patching(R"([{"op":"remove","path":"/a"}])"))).code,
            outcome::scan_too_large);
}

} // namespace
} // namespace troupe::storage::testing::json_patch_tests
