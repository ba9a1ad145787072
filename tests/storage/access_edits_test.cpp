// Changes of users and roles in the steps of etcd's protocol.

#include "command/limits.hpp"
#include "command/role_keys.hpp"
#include "storage/snapshots/state_hash.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

namespace troupe::storage::testing::access_edits_tests {
namespace {

using user_action = edit_user::action;
using role_action = edit_role::action;

class access_edits : public ::testing::Test {
protected:
  void SetUp() override { d.apply({{}, {}, raise_feature_level{levels::access_edits}}); }

  /// Applies a change, and reloads the state from a snapshot to check that every state can be loaded.
  outcome change(decltype(access_change::what) what) {
    const auto code = d.apply({{}, {}, access_change{std::move(what)}}).code;
    auto copy = copy_of(d.m).value();
    EXPECT_EQ(digest_of(copy), digest_of(d.m));
    d.m = std::move(copy);
    return code;
  }
  void make_root() {
    ASSERT_EQ(change(edit_user{user_action::create, "root", {}, password_hash{}}), outcome::applied);
    ASSERT_EQ(change(edit_user{user_action::grant, "root", "admin"}), outcome::applied);
  }
  bool is_on() const { return static_cast<bool>(d.m.access().on_since()); }
  const access_rights& rights_of(std::string_view user) const {
    return *d.m.access().rights_of(d.m.access().certified_caller(user).value());
  }

  driver d;
};

TEST_F(access_edits, only_a_switch_or_a_change_of_an_administrator_turns_access_control_on) {
  EXPECT_EQ(change(switch_access{true}), outcome::last_administrator);
  make_root();
  EXPECT_EQ(change(access_role{"other"}), outcome::applied);
  EXPECT_EQ(change(put_user{"ada", {{"other"}}}), outcome::applied);
  EXPECT_EQ(change(remove_user{"ada"}), outcome::applied);
  EXPECT_FALSE(is_on());
  EXPECT_EQ(change(switch_access{true}), outcome::applied);
  EXPECT_EQ(change(edit_user{user_action::revoke, "root", "admin"}), outcome::last_administrator);
  EXPECT_EQ(change(switch_access{false}), outcome::applied);
  EXPECT_FALSE(is_on());
  EXPECT_EQ(change(put_user{"root"}), outcome::applied);
  EXPECT_TRUE(is_on());
}

TEST_F(access_edits, users_share_the_keys_of_their_roles_which_may_continue_each_other) {
  make_root();
  ASSERT_EQ(change(access_role{.name = "low", .read_ranges = {{"", "g"}, {"p", "t"}}}), outcome::applied);
  ASSERT_EQ(change(access_role{.name = "high", .read_ranges = {{"g", "q"}, {"s", ""}}}), outcome::applied);
  for (const auto* user : {"ada", "bob"})
    ASSERT_EQ(change(put_user{user, {{"low"}}}), outcome::applied);
  ASSERT_EQ(change(put_user{"cy", {{"low", "high"}}}), outcome::applied);
  ASSERT_EQ(change(switch_access{true}), outcome::applied);
  EXPECT_EQ(rights_of("ada").read.range_of("a"), rights_of("bob").read.range_of("a"));
  EXPECT_FALSE(rights_of("ada").read.covers("a", "q"));
  EXPECT_TRUE(rights_of("cy").read.covers("a", "u"));
  EXPECT_TRUE(rights_of("cy").read.all());
  EXPECT_TRUE(rights_of("cy").read.merged()->all());
}

TEST_F(access_edits, the_initial_token_is_not_revived_when_access_control_was_turned_off) {
  const initial_administrator first{{{{7, 1, 2, 3}}, "admin", "t", 0, 100}};
  EXPECT_EQ(change(first), outcome::applied);
  make_root();
  EXPECT_EQ(change(remove_token{caller_id{7}}), outcome::applied);
  EXPECT_EQ(change(switch_access{false}), outcome::applied);
  EXPECT_EQ(change(first), outcome::applied);
  EXPECT_TRUE(is_on());
  EXPECT_FALSE(d.m.access().token(caller_id{7}));

  change(switch_access{false});
  d.apply({{}, {}, access_change{first}});
  EXPECT_EQ(d.m.audit().find("token"), std::string::npos) << d.m.audit();
  EXPECT_NE(d.m.audit().find("turn access control on"), std::string::npos) << d.m.audit();
}

TEST_F(access_edits, ranges_and_prefixes_add_up_and_leave_with_their_role) {
  make_root();
  change(switch_access{true});
  change(access_role{"r", {"a"}});
  change(put_user{"ada", {{"r"}}});
  EXPECT_EQ(change(edit_role{role_action::grant_both, "r", {"b", "d"}}), outcome::applied);
  EXPECT_TRUE(rights_of("ada").read.covers("a", "d"));
  EXPECT_FALSE(rights_of("ada").read.contains("d"));
  EXPECT_EQ(change(edit_role{role_action::grant_write, "r", {"a", "b"}}), outcome::applied);
  EXPECT_FALSE(rights_of("ada").read.contains("a")) << "the range is the prefix, and replaces it";
  EXPECT_EQ(change(edit_role{role_action::revoke, "r", {"b", "c"}}), outcome::keys_not_granted);
  EXPECT_EQ(change(edit_role{role_action::remove, "r"}), outcome::applied);
  EXPECT_TRUE(rights_of("ada").write.empty());
}

TEST_F(access_edits, grants_beyond_the_limits_of_roles_and_ranges_are_refused) {
  change(edit_user{user_action::create, "ada"});
  for (std::size_t n = 0; n <= limits::user_roles_max; ++n) {
    change(edit_role{role_action::create, std::to_string(n)});
    EXPECT_EQ(change(edit_user{user_action::grant, "ada", std::to_string(n)}),
              n < limits::user_roles_max ? outcome::applied : outcome::grants_full);
  }
  for (std::size_t n = 0; n <= limits::role_prefixes_max; ++n)
    EXPECT_EQ(change(edit_role{role_action::grant_read, "0", {std::to_string(n), "z"}}),
              n < limits::role_prefixes_max ? outcome::applied : outcome::grants_full);
}

TEST_F(access_edits, only_a_role_with_ranges_needs_the_level) {
  access_role role{"r", {"a"}};
  EXPECT_EQ(level_needed(encode_command({{}, {}, access_change{role}}).view()), levels::access_control);
  set_role_keys(role, {"b", "d"}, true, false);
  EXPECT_EQ(level_needed(encode_command({{}, {}, access_change{role}}).view()), levels::access_edits);
}

} // namespace
} // namespace troupe::storage::testing::access_edits_tests
