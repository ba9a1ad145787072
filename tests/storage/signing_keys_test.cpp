// Signing keys in the replicated state, and what their tokens may read.

#include "command/codec.hpp"
#include "command/limits.hpp"
#include "storage/snapshots/state_hash.hpp"
#include "storage/state/long_read.hpp"
#include "storage/state/permissions.hpp"
#include "tests/storage/state_driver.hpp"
#include "tests/unverified_token.hpp"

#include <gtest/gtest.h>

namespace troupe::storage::testing::signing_keys_tests {
namespace {

using test::tenant;

class signing_keys : public ::testing::Test {
protected:
  void SetUp() override {
    d.apply({{}, {}, raise_feature_level{levels::signing_keys}});
    ASSERT_EQ(change(access_role{"some", {"a/", "c/"}, {""}}), outcome::applied);
    ASSERT_EQ(change(put_user{"app", {{"some"}}}), outcome::applied);
    ASSERT_EQ(change(put_user{"root", {{"admin"}}, password_hash{}}), outcome::applied);
    ASSERT_EQ(change(key), outcome::applied);
  }
  /// Applies a change, and reloads the state from a snapshot.
  outcome change(decltype(access_change::what) what) {
    const auto code = d.apply({{}, {}, access_change{std::move(what)}, member_caller}).code;
    auto copy = copy_of(d.m).value();
    EXPECT_EQ(digest_of(copy), digest_of(d.m));
    d.m = std::move(copy);
    return code;
  }
  bool may(const principal& who, decltype(request::body) body) const {
    return !authorize(d.m.access(),
                      request{.body = std::move(body), .from = {.caller = who.id, .jwt = who.token}},
                      feature_level_newest);
  }
  static write_request writing(decltype(command::body) body) {
    return {encode_command({{}, {}, std::move(body)})};
  }
  static range_query range(const std::string& prefix) {
    return {.start = prefix, .end = prefix_end(prefix), .at = {}};
  }

  driver d;
  const signing_key key{"app", "k", signature_algorithm::eddsa, "right"};
};

TEST_F(signing_keys, a_key_is_never_replaced_and_ends_with_its_user) {
  EXPECT_EQ(change(key), outcome::applied);
  EXPECT_EQ(change(signing_key{"app", "k", key.algorithm, "other"}), outcome::signing_key_exists);
  EXPECT_EQ(change(signing_key{"nobody", "k", key.algorithm, "other"}), outcome::user_unknown);
  EXPECT_EQ(change(remove_signing_key{"root", "k"}), outcome::signing_key_unknown);
  for (std::size_t count = 1; count <= limits::user_signing_keys_max; ++count)
    EXPECT_EQ(change(signing_key{"app", std::to_string(count), key.algorithm, "other"}),
              count < limits::user_signing_keys_max ? outcome::applied : outcome::signing_keys_full);
  EXPECT_EQ(change(remove_user{"app"}), outcome::applied);
  EXPECT_EQ(change(put_user{"app", {{"some"}}}), outcome::applied);
  EXPECT_TRUE(d.m.access().list({}, member_caller).signing_keys.empty());
}

TEST_F(signing_keys, a_token_reads_what_both_it_and_its_user_allow_while_its_key_is_there) {
  const auto who = tenant({"a/1", "b/", "c"});
  EXPECT_EQ(*d.m.access().rights_of(who)->read.merged(), (key_ranges{{"a/1", "c/"}}));
  EXPECT_EQ(*d.m.access().rights_of(tenant({""}))->read.merged(), (key_ranges{{"a/", "c/"}}));
  EXPECT_EQ(d.m.access().rights_of(who.id), nullptr);
  EXPECT_EQ(change(remove_signing_key{"app", "k"}), outcome::applied);
  EXPECT_EQ(d.m.access().rights_of(who), nullptr);
  EXPECT_EQ(change(signing_key{"app", "k", key.algorithm, "other"}), outcome::applied);
  EXPECT_EQ(d.m.access().rights_of(who), nullptr);
}

TEST_F(signing_keys, a_token_of_an_administrator_writes_and_manages_nothing) {
  ASSERT_EQ(change(put_user{"app", {{"admin"}}}), outcome::applied);
  const add_token stored{{{7, 1, 2, 3}}, "app", "t", 0, 100};
  ASSERT_EQ(change(stored), outcome::applied);
  const auto who = tenant({""});
  EXPECT_TRUE(may(who, read_request{range("")}));
  EXPECT_FALSE(may(who, writing(putting("a/1", "v").body)));
  EXPECT_FALSE(may(who, writing(access_change{remove_token{stored.hash.id()}})));
  EXPECT_FALSE(may(who, writing(access_change{key})));
  EXPECT_FALSE(may(who, writing(open_session{})));
  EXPECT_FALSE(may(who, read_request{lease_query{}}));
  EXPECT_FALSE(may(who, status_request{}));
  EXPECT_FALSE(may(who, access_request{}));
  EXPECT_FALSE(may(who, backup_request{}));
  EXPECT_TRUE(d.m.access().list({.own = true}, who).tokens.empty());
}

TEST_F(signing_keys, what_a_filter_cannot_confine_is_forbidden) {
  auto old = range("a/");
  old.at = revision_t{1};
  const std::vector<decltype(request::body)> unconfined{
      read_request{get_query{"a/1", revision_t{1}}}, read_request{old},
      read_request{versions_query{"a/1", {}}}, read_request{directory_query{"a/", "a0", 2, "/"}},
      writing(transaction{{}, {get_operation{"a/1"}}, {}})};
  for (const auto& body : unconfined) {
    EXPECT_TRUE(may(tenant({"a/"}), body));
    EXPECT_FALSE(may(tenant({"a/"}, "team=a"), body));
  }
}

TEST(tested_range, its_pages_and_its_count_have_only_the_values_that_pass) {
  driver d;
  for (int n = 10; n < 40; ++n)
    d.apply(putting(std::to_string(n), n % 10 == 3 ? "shown" : "hidden"));
  const auto page_of = [&](std::uint32_t limit) {
    const range_query q{.start = {}, .end = {}, .limit = limit, .at = {}, .count = count_mode::with_items};
    long_read read{d.m, q, 0, nullptr,
                   [](const key_value& one, work_budget&) { return one.value.view() == "shown"; }};
    for (;;) {
      work_budget step{1};
      if (const auto found = read.advance(d.m, step)) return std::get<query_result>(*found);
    }
  };
  EXPECT_EQ(page_of(2).items.back().key, "23");
  EXPECT_TRUE(page_of(2).more);
  EXPECT_FALSE(page_of(3).more);
  EXPECT_EQ(page_of(2).count, 3U);
}

} // namespace
} // namespace troupe::storage::testing::signing_keys_tests
