// Users, roles and tokens in the replicated state, and what each command needs when it is applied.

#include "command/limits.hpp"
#include "storage/snapshots/state_hash.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

namespace troupe::storage::testing::state_access_tests {
namespace {

using body = decltype(command::body);
using names = std::vector<std::string>;

add_token token_of(std::string user, std::uint64_t id, std::int64_t created_s = 0) {
  return {{{id, 1, 2, 3}}, std::move(user), "t", created_s, created_s + 100};
}
transaction doing(operation op) {
  return {{}, {std::move(op)}, {}};
}

class state_access : public ::testing::Test {
protected:
  void SetUp() override { d.apply({{}, {}, raise_feature_level{7}}); }
  void TearDown() override {
    const auto copy = copy_of(d.m, 64);
    ASSERT_TRUE(copy) << copy.error().detail;
    EXPECT_EQ(digest_of(*copy), digest_of(d.m));
  }

  command_result send(const command& c) {
    auto e = d.next(entry_kind::command, encode_command(c));
    e.from = {incarnation_t{1}, ++proposals};
    return d.m.apply(e);
  }
  outcome as(caller_id who, body what) { return send({{}, {}, std::move(what), who}).code; }
  outcome change(decltype(access_change::what) what) {
    return as(member_caller, access_change{std::move(what)});
  }
  /// A user with one role and one token, all of the same name.
  caller_id user_with(const access_role& role) {
    EXPECT_EQ(change(role), outcome::applied);
    EXPECT_EQ(change(put_user{role.name, names{role.name}}), outcome::applied);
    EXPECT_EQ(change(token_of(role.name, ++tokens)), outcome::applied);
    return caller_id{tokens};
  }
  void turn_on() { ASSERT_EQ(change(reset_administrator{token_of("admin", admin.value)}), outcome::applied); }
  void restart() { d.m = *copy_of(d.m); }

  driver d;
  const caller_id admin{1};
  std::uint64_t tokens = 1;
  std::uint64_t proposals = 0;
};

TEST_F(state_access, the_initial_administrator_never_revives_a_revoked_token) {
  d.apply({{}, {}, raise_feature_level{9}});
  const initial_administrator first{token_of("admin", admin.value)};
  const auto write = doing(put_of("k", "v"));
  EXPECT_EQ(change(first), outcome::applied);
  EXPECT_EQ(as(anonymous_caller, write), outcome::denied);
  EXPECT_EQ(as(admin, write), outcome::applied);
  EXPECT_EQ(as(admin, access_change{first}), outcome::denied) << "only a member may";

  const caller_id second{2};
  EXPECT_EQ(change(token_of("admin", second.value)), outcome::applied);
  EXPECT_EQ(change(remove_token{admin}), outcome::applied);
  restart();
  EXPECT_EQ(change(first), outcome::applied);
  EXPECT_EQ(d.m.audit(), "");
  EXPECT_EQ(as(admin, write), outcome::denied);
  EXPECT_EQ(as(second, write), outcome::applied);
}

TEST_F(state_access, a_retry_of_embeddings_needs_the_permission_members) {
  d.apply({{}, {}, raise_feature_level{9}});
  turn_on();
  EXPECT_EQ(as(user_with({"writer", {""}, {""}}), retry_embeddings{}), outcome::denied);
  EXPECT_EQ(as(user_with({"operator", {}, {}, {permission::members}}), retry_embeddings{}), outcome::applied);
}

TEST_F(state_access, is_off_until_an_administrator_can_log_in_and_then_on_for_good) {
  const auto reader = user_with({"reader", {""}});
  const auto write = doing(put_of("k", "v"));
  EXPECT_EQ(change(put_user{"ada", names{"admin"}}), outcome::last_administrator);
  EXPECT_EQ(as(anonymous_caller, write), outcome::applied);
  EXPECT_EQ(as(reader, write), outcome::applied);

  EXPECT_EQ(change(put_user{"ada", names{"admin"}, password_hash{}}), outcome::applied);
  EXPECT_EQ(d.m.audit(), "by=(member) put user ada roles=[admin] with a new password; access control is on");
  restart();
  EXPECT_EQ(as(anonymous_caller, write), outcome::denied) << "as from a node that has not heard of it";
  EXPECT_EQ(as(reader, write), outcome::denied);
  EXPECT_EQ(change(remove_user{"ada"}), outcome::last_administrator);
  EXPECT_EQ(change(put_user{"ada", names{}}), outcome::last_administrator);
  EXPECT_EQ(d.m.audit(), "");

  const auto other = user_with({"other", {}, {}, {permission::users}});
  EXPECT_EQ(change(remove_user{"ada"}), outcome::applied);
  EXPECT_EQ(change(access_role{"other"}), outcome::last_administrator);
  EXPECT_EQ(change(remove_role{"other"}), outcome::role_in_use);
  EXPECT_EQ(change(remove_token{other}), outcome::last_administrator);
}

TEST_F(state_access, each_operation_needs_its_permissions_in_both_branches) {
  struct row {
    operation op;
    bool reads;
    bool writes;
  };
  const row table[]{{put_of("a/k", "1"), false, true},
                    {delete_operation{"a/k"}, true, true},
                    {get_operation{"a/k"}, true, false},
                    {embedded_as("a/k", 1, 1), false, true},
                    {increment_operation{"a/k"}, true, true},
                    {delete_range_operation{"a/", "a0"}, true, true},
                    {touch_operation{"a/k", {}}, true, true},
                    {range_operation{"a/", "a0"}, true, false},
                    {doing(put_operation{"a/k", {}, {}, {}, true}), true, true},
                    {merge_patch_operation{"a/json", blob{"{}"}}, true, true},
                    {json_patch_operation{"a/json", blob{"[]"}}, true, true}};
  static_assert(std::extent_v<decltype(table)> == std::variant_size_v<operation>,
                "a new operation needs a row");
  turn_on();
  for (bool read : {false, true})
    for (bool write : {false, true}) {
      const auto who = user_with({"u", {read ? "a/" : "b/"}, {write ? "a/" : "b/"}});
      for (auto& [op, reads, writes] : table) {
        const auto expected = reads <= read && writes <= write ? outcome::applied : outcome::denied;
        EXPECT_EQ(as(who, doing(op)), expected) << op.index();
        EXPECT_EQ(as(who, transaction{{}, {}, {op}}), expected) << op.index();
      }
      const transaction compares{{{"a/k", compare_target::exists, compare_op::equal, {}, 1}}, {}, {}};
      EXPECT_EQ(as(who, compares), read ? outcome::applied : outcome::denied);
      EXPECT_EQ(as(who, doing(delete_range_operation{"a/", "a1"})), outcome::denied);
    }
}

TEST_F(state_access, not_even_an_administrator_sends_the_commands_of_nodes) {
  turn_on();
  for (auto& what :
       std::vector<body>{compact_history{}, set_embedding{}, set_memory_alarm{true}, raise_feature_level{7},
                         expire_keys{}, access_change{reset_administrator{token_of("admin", 1)}}}) {
    EXPECT_EQ(as(admin, what), outcome::denied) << what.index();
    EXPECT_EQ(as(member_caller, what), outcome::applied) << what.index();
  }
}

TEST_F(state_access, whoever_may_only_write_does_not_learn_whether_a_key_was_there) {
  turn_on();
  const auto blind = user_with({"blind", {}, {""}});
  const auto done = send({{}, {}, doing(put_of("k", "v")), blind});
  EXPECT_TRUE(done.succeeded && done.truncated && done.results.empty());
  EXPECT_EQ(d.get("k"), "v");
}

TEST_F(state_access, a_transaction_that_only_reads_needs_no_write_permission_from_level_10_on) {
  turn_on();
  const auto reader = user_with({"reader", {"a/"}});
  const auto reading = doing(get_operation{"a/k"});
  EXPECT_EQ(as(reader, reading), outcome::denied);
  d.apply({{}, {}, raise_feature_level{levels::rich_transactions}});
  EXPECT_EQ(as(reader, reading), outcome::applied);
  EXPECT_EQ(as(reader, doing(doing(get_operation{"b"}))), outcome::denied);
  const compare of_others{"a/", compare_target::exists, compare_op::equal, {}, 1, "b"};
  EXPECT_EQ(as(reader, doing(transaction{{of_others}, {}, {}})), outcome::denied);
  EXPECT_EQ(as(reader, transaction{{}, {reading}, {delete_operation{"a/k"}}}), outcome::denied);
  EXPECT_EQ(as(user_with({"nobody"}), transaction{}), outcome::denied);
}

TEST_F(state_access, a_rich_transaction_hides_only_the_results_of_keys_that_the_caller_may_not_read) {
  d.apply({{}, {}, raise_feature_level{levels::rich_transactions}});
  turn_on();
  const auto who = user_with({"u", {"a/"}, {""}});
  const auto done = send({{}, {}, transaction{{}, {put_of("b", "v"), put_of("a/k", "v")}, {}, true}, who});
  EXPECT_FALSE(done.truncated);
  EXPECT_EQ(done.results, (std::vector<operation_result>{hidden_result{true}, put_result{true}}));
  EXPECT_EQ(as(who, doing(put_operation{"b", {}, {}, {}, false, true})), outcome::denied)
      << "must_exist reads";

  const command listing{{}, idempotency_stamp{"list", 1, 2}, doing(doing(range_operation{"a/", "a0"})), who};
  EXPECT_EQ(send(listing).results, send(listing).results);
  EXPECT_EQ(change(access_role{"u", {"c/"}, {""}}), outcome::applied);
  const auto repeated = send({{}, listing.idempotency, doing(put_of("c/k", "v")), who});
  EXPECT_TRUE(repeated.replayed && repeated.truncated && repeated.results.empty());
}

TEST_F(state_access, a_compaction_by_a_client_needs_write_permission_on_all_keys) {
  d.apply({{}, {}, raise_feature_level{levels::rich_transactions}});
  d.apply(putting("k", "v"));
  turn_on();
  const compact_history compaction{d.m.revision(), true};
  EXPECT_EQ(as(user_with({"some", {""}, {"k"}}), compaction), outcome::denied);
  EXPECT_EQ(as(user_with({"all", {}, {""}}), compaction), outcome::applied);
}

TEST_F(state_access, sessions_and_idempotency_keys_belong_to_their_user) {
  turn_on();
  auto ada = user_with({"ada", {""}, {""}});
  const auto bob = user_with({"bob", {""}, {""}});
  const session_stamp stamp{send({{}, {}, open_session{}, ada}).session, sequence_t{1}, sequence_t{1}};
  const idempotency_stamp key{std::string(limits::idempotency_key_bytes_max, 'k'), 1, 2};
  const auto write = doing(put_of("k", "v"));
  send({stamp, key, write, ada});
  restart();
  EXPECT_EQ(send({stamp, {}, write, bob}).code, outcome::session_unknown);
  EXPECT_EQ(as(bob, close_session{stamp.session}), outcome::session_unknown);
  EXPECT_FALSE(send({{}, key, write, bob}).replayed);
  ada = user_with({"ada", {""}, {""}});
  EXPECT_TRUE(send({stamp, {}, write, ada}).replayed) << "with another token";
  EXPECT_TRUE(send({{}, key, write, ada}).replayed);
  change(remove_user{"ada"});
  EXPECT_FALSE(send({{}, key, write, user_with({"ada", {""}, {""}})}).replayed)
      << "another user of that name";
}

TEST_F(state_access, a_repetition_shows_no_value_that_may_no_longer_be_read) {
  turn_on();
  const auto ada = user_with({"ada", {"a"}, {"a"}});
  const idempotency_stamp key{"key", 1, 2};
  send({{}, key, transaction{{}, {put_of("a", "v"), get_operation{"a"}}, {}}, ada});
  EXPECT_EQ(send({{}, key, transaction{}, ada}).results.size(), 2u);
  change(access_role{"ada", {}, {"a"}});
  EXPECT_TRUE(send({{}, key, transaction{}, ada}).results.empty());
}

TEST_F(state_access, a_lease_belongs_to_its_user_who_needs_to_write_all_its_keys_to_revoke_it) {
  turn_on();
  const auto ada = user_with({"ada", {"a"}, {"a"}});
  const auto bob = user_with({"bob", {"a"}, {"a"}});
  const lease_id lease{7};
  const auto hanging = [&](const char* key) {
    return doing(put_operation{key, {}, {}, key_end::with(lease)});
  };
  ASSERT_EQ(as(ada, grant_lease{lease, 1'000}), outcome::applied);
  restart();
  EXPECT_EQ(as(bob, hanging("a")), outcome::lease_unknown);
  EXPECT_EQ(as(bob, revoke_lease{lease}), outcome::lease_unknown);
  for (auto& q : std::vector<query>{lease_query{}, lease_query{{lease}, {}}, lease_keys_query{lease, {}}})
    for (auto who : {ada, bob, admin})
      EXPECT_EQ(d.m.run(q, 0, d.m.access().rights_of(who)->leases_of()).leases.empty(), who == bob);
  ASSERT_EQ(as(admin, hanging("secret")), outcome::applied);
  EXPECT_EQ(as(ada, revoke_lease{lease}), outcome::denied);
  as(admin, doing(delete_operation{"secret"}));
  EXPECT_EQ(as(ada, revoke_lease{lease}), outcome::applied);
}

TEST_F(state_access, a_lease_holds_only_keys_that_its_user_may_read_and_write) {
  turn_on();
  const auto ada = user_with({"ada", {"a", "b", "c"}, {"a", "b", "c", "d"}});
  lease_id lease;
  for (const std::string key : {"a", "b", "c", "d"}) {
    ASSERT_EQ(as(ada, grant_lease{++lease, 1'000}), outcome::applied);
    EXPECT_EQ(as(ada, doing(put_operation{key, {}, {}, key_end::with(lease)})),
              key == "d" ? outcome::denied : outcome::applied);
  }
  ASSERT_EQ(change(access_role{"ada", {"a", "b"}, {"a", "c"}}), outcome::applied);
  std::vector<bool> owned;
  for (auto& [id, one] : d.m.leases())
    owned.push_back(static_cast<bool>(one.owner));
  EXPECT_EQ(owned, (std::vector{true, false, false, true}));
  EXPECT_EQ(d.m.run(range_query{}).items.size(), 3U) << "the leases run out in their time";
}

TEST_F(state_access, a_new_password_ends_logins_even_one_that_is_being_checked) {
  const password_hash old{{1}, {1}};
  const auto of_program = user_with({"ada"});
  change(put_user{"ada", {}, old});
  auto login = token_of("ada", 50);
  login.password = old;
  ASSERT_EQ(change(login), outcome::applied);
  const auto before = d.m.access();
  change(put_user{"ada", {}, password_hash{{2}, {2}}});
  EXPECT_FALSE(d.m.access().rights_of(login.hash.id()));
  EXPECT_EQ(change(login), outcome::user_unknown);
  EXPECT_TRUE(d.m.access().rights_of(of_program));
  EXPECT_TRUE(before.rights_of(login.hash.id())) << "copies do not change";
}

TEST_F(state_access, tokens_that_have_ended_make_room) {
  change(put_user{"ada"});
  for (std::uint64_t id = 1; id <= limits::user_tokens_max; ++id)
    ASSERT_EQ(change(token_of("ada", id, id == 1 ? 0 : 50)), outcome::applied);
  EXPECT_EQ(change(token_of("ada", 5'000, 99)), outcome::access_full);
  EXPECT_EQ(change(token_of("ada", 5'000, 100)), outcome::applied);
  EXPECT_FALSE(d.m.access().token(caller_id{1}));
  EXPECT_TRUE(d.m.access().token(caller_id{2}));
}

add_token evictable_of(std::string user, std::uint64_t id, std::int64_t created_s) {
  return {{{id, 1, 2, 3}}, std::move(user), "t", created_s, created_s + 100'000, password_hash{}, true};
}

TEST_F(state_access, evictable_tokens_replace_only_the_oldest_of_their_kind) {
  d.apply({{}, {}, raise_feature_level{levels::evictable_tokens}});
  change(put_user{"ada", {}, password_hash{}});
  change(put_user{"bob", {}, password_hash{}});
  auto of_person = evictable_of("ada", 1, 0);
  of_person.evictable = false;
  ASSERT_EQ(change(of_person), outcome::applied);
  ASSERT_EQ(change(evictable_of("bob", 2, 0)), outcome::applied);
  constexpr std::uint64_t first = 9'000;
  for (std::uint64_t i = 0; i <= limits::user_evictable_tokens_max; ++i) {
    ASSERT_EQ(change(evictable_of("ada", first - i, 1 + static_cast<std::int64_t>(i))), outcome::applied);
    if (i == 5) restart();
  }
  EXPECT_FALSE(d.m.access().token(caller_id{first}));
  for (const auto kept : {first - 1, std::uint64_t{1}, std::uint64_t{2}})
    EXPECT_TRUE(d.m.access().token(caller_id{kept})) << kept;
  EXPECT_EQ(change(token_of("ada", 3)), outcome::applied) << "they take no room from the others";

  EXPECT_EQ(change(evictable_of("ada", 4, 200'000)), outcome::applied);
  EXPECT_EQ(d.m.access().list({}, member_caller).tokens.size(), 3u) << "expired ones go at the next login";
}

TEST(evictable_token, needs_a_login_and_its_feature_level) {
  auto token = evictable_of("ada", 1, 0);
  EXPECT_EQ(level_needed(encode_command({{}, {}, access_change{token}}).view()), levels::evictable_tokens);
  token.password.reset();
  EXPECT_FALSE(validate(access_change{token}));
}

TEST_F(state_access, a_certified_caller_has_the_rights_of_its_user_and_ends_with_it) {
  user_with({"shop", {"shop/"}, {"shop/"}});
  turn_on();
  EXPECT_FALSE(d.m.access().certified_caller("nobody"));
  const auto shop = d.m.access().certified_caller("shop").value();
  restart();
  EXPECT_EQ(d.m.access().name_of(shop), "shop/certificate");
  EXPECT_EQ(as(shop, putting("shop/1", "v").body), outcome::applied);
  EXPECT_EQ(as(shop, putting("other", "v").body), outcome::denied);
  change(remove_user{"shop"});
  change(put_user{"shop", names{"shop"}});
  EXPECT_EQ(as(shop, putting("shop/1", "v").body), outcome::denied);
  EXPECT_EQ(as(d.m.access().certified_caller("shop").value(), putting("shop/1", "v").body), outcome::applied);
}

TEST(command_author, cannot_come_from_a_client_or_stand_twice) {
  const auto plain = encode_command(putting("k", "v"));
  const auto stamped = with_author(plain.view(), member_caller);
  const auto decoded = decode_command(stamped.view()).value();
  EXPECT_EQ(decoded.author, member_caller);
  EXPECT_EQ(encoded_size(decoded), stamped.size());
  EXPECT_EQ(level_needed(stamped.view()), 7u);
  EXPECT_FALSE(validate(decoded, {100, 100, 100}));
  EXPECT_EQ(decode_command(with_author(stamped.view(), caller_id{1}).view()).error().code, errc::corrupt);
}

TEST(key_ranges, a_union_has_the_keys_of_its_ranges) {
  const names texts{"", "a", "ab", "b", "ba", "c", "d"};
  std::mt19937_64 random{test_seed()};
  for (int round = 0; round < 2'000; ++round) {
    std::vector<key_ranges::range> parts(random() % 5);
    for (auto& part : parts)
      part = {texts[random() % texts.size()], texts[random() % texts.size()]};
    const auto all = key_ranges::union_of(parts);
    for (auto& part : parts)
      ASSERT_TRUE(all.covers(part.start, part.end));
    for (auto& key : texts) {
      const auto has_key = [&](auto& part) {
        return part.start <= key && (part.end.empty() || key < part.end);
      };
      ASSERT_EQ(all.contains(key), std::ranges::any_of(parts, has_key));
    }
  }
}

TEST(key_ranges, agree_with_their_prefixes) {
  names texts{""};
  for (std::size_t i = 0; texts[i].size() < 3; ++i)
    for (char c : {'\0', 'a', 'b', 'c', '\xff'})
      texts.push_back(texts[i] + c);
  std::mt19937_64 random{test_seed()};
  const auto any = [&] { return texts[random() % 31]; }; // of at most two bytes
  for (int round = 0; round < 2'000; ++round) {
    const names prefixes{any(), any(), any(), any()};
    const key_ranges ranges{prefixes};
    const auto start = any(), end = any();
    for (auto& key : texts) {
      const bool allowed = std::ranges::any_of(prefixes, [&](auto& p) { return key.starts_with(p); });
      ASSERT_EQ(ranges.contains(key), allowed);
      ASSERT_EQ(ranges.covers(key, key + '\0'), allowed);
      ASSERT_EQ(ranges.covers(key, prefix_end(key)), allowed);
      ASSERT_TRUE(allowed || !ranges.covers(start, end) || key < start || (!end.empty() && key >= end));
    }
  }
}

TEST_F(state_access, a_lease_that_is_shared_or_has_no_owner_goes_by_its_keys) {
  const lease_id early{1}, shared{2}, own{3};
  const auto attach = [&](caller_id who, const char* key, lease_id lease) {
    return send({{}, {}, doing(put_operation{key, {}, {}, key_end::with(lease)}), who});
  };
  as(anonymous_caller, grant_lease{early, 1'000});
  turn_on();
  const auto ada = user_with({"ada", {""}, {"a", "b", "c"}});
  const auto bob = user_with({"bob", {""}, {"a", "c"}});
  EXPECT_EQ(attach(bob, "a1", early).code, outcome::lease_unknown);
  d.apply({{}, {}, raise_feature_level{levels::shared_leases}});
  EXPECT_EQ(attach(bob, "a1", early).code, outcome::applied);
  as(ada, grant_lease{shared, 1'000, true});
  as(ada, grant_lease{own, 1'000});
  attach(ada, "a3", own);
  restart();
  EXPECT_TRUE(attach(bob, "a", own).foreign_lease);
  EXPECT_TRUE(attach(bob, "a", shared).foreign_lease) << "it has no keys yet";
  EXPECT_FALSE(attach(bob, "a", lease_id{4}).foreign_lease);
  for (const auto* key : {"a", "b", "c"})
    attach(ada, key, shared);
  EXPECT_EQ(as(bob, revoke_lease{shared}), outcome::lease_unknown);
  as(ada, doing(delete_operation{"b"}));
  const put_operation moved{"a2", {}, {}, key_end::with(shared)};
  EXPECT_EQ(as(bob, transaction{{}, {delete_operation{"a"}, delete_operation{"c"}, moved}, {}}),
            outcome::applied);
  EXPECT_EQ(as(bob, revoke_lease{shared}), outcome::applied);
  change(access_role{"ada", {}, {"a"}});
  for (const auto who : {ada, bob})
    EXPECT_EQ(as(who, revoke_lease{own}), outcome::lease_unknown) << "a lost lease is not shared";
}

TEST_F(state_access, names_with_colons_need_their_feature_level) {
  const std::vector<access_change> changes{
      {access_role{"a:b"}},   {remove_role{"a:b"}},
      {put_user{"a:b"}},      {put_user{"a", names{"a:b"}}},
      {remove_user{"a:b"}},   {token_of("a:b", 9)},
      {edit_user{{}, "a:b"}}, {edit_user{edit_user::action::grant, "a", "a:b"}},
      {edit_role{{}, "a:b"}}};
  for (const auto& one : changes) {
    const auto bytes = encode_command({{}, {}, one});
    EXPECT_EQ(level_needed(bytes.view()), levels::certificate_names) << describe(one);
    EXPECT_TRUE(decode_command(bytes.view()));
  }
}

} // namespace
} // namespace troupe::storage::testing::state_access_tests
