// The pure parts of a follower: the messages of pgoutput, the rows that they concern, and the keys of rows.

#include "client/follow/changed_rows.hpp"
#include "client/follow/slot.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe::follow {
namespace {

using namespace std::string_literals;
using testing::ElementsAre;
using field_kind = stream::field::kind;

/// Each logical message has this before it.
const auto wal_data_header = "w" + std::string(24, '\0');
/// Table 7 has the old identity ("1", NULL), and the new row ("22", unchanged).
const auto update_message = wal_data_header + "U\0\0\0\7K\0\2t\0\0\0\0011nN\0\2t\0\0\0\00222u"s;

TEST(follow_stream, an_update_has_its_old_identity_and_its_new_row) {
  const auto read = read_message(update_message);
  ASSERT_TRUE(read);
  const auto& change = std::get<stream::row_change>(*read);
  EXPECT_EQ(change.table, 7U);
  ASSERT_EQ(change.rows.size(), 2U);
  EXPECT_EQ(change.rows[0].at(0).text, "1");
  EXPECT_EQ(change.rows[0].at(1).is, field_kind::null);
  EXPECT_EQ(change.rows[1].at(0).text, "22");
  EXPECT_EQ(change.rows[1].at(1).is, field_kind::unchanged);
}

TEST(follow_stream, a_message_that_is_unknown_or_ends_within_a_row_is_refused) {
  EXPECT_FALSE(read_message(wal_data_header + "?"));
  const auto end_of_old_row = update_message.find('N');
  for (std::size_t size = 0; size < update_message.size(); ++size)
    EXPECT_EQ(static_cast<bool>(read_message(update_message.substr(0, size))), size == end_of_old_row)
        << size;
}

TEST(follow_stream, a_transaction_is_visible_if_it_began_before_the_snapshot_and_does_not_run) {
  EXPECT_TRUE(are_visible({9, 11}, "10:14:10,12"));
  EXPECT_FALSE(are_visible({9, 12}, "10:14:10,12"));
  EXPECT_FALSE(are_visible({14}, "14:14:"));
  // The stream's ids wrap around at 2^32, and those of the snapshot go on.
  EXPECT_TRUE(are_visible({4'294'967'295U, 3}, "4294967300:4294967301:4294967300"));
  EXPECT_FALSE(are_visible({4}, "4294967300:4294967301:4294967300"));
}

class follow_changes : public testing::Test {
protected:
  void describe_table(bool has_ticket_in_identity) {
    collector.add(stream::relation{7, {{"id", true}, {"ticket", has_ticket_in_identity}}});
  }
  void change(stream::field old_ticket, stream::field new_ticket) {
    const stream::field id{field_kind::text, "1"};
    collector.add(stream::row_change{7, {{id, old_ticket}, {id, new_ticket}}});
  }

  std::vector<join> joins{{"comments", 7, {7}, {"ticket"}, {}, true}};
  change_collector collector{joins, 100};
};

TEST_F(follow_changes, a_change_concerns_the_old_and_the_new_value_of_a_joining_column_but_not_null) {
  collector.add(stream::begin{5, 0});
  describe_table(true);
  change({field_kind::text, "a"}, {field_kind::text, "b"});
  change({field_kind::text, "c"}, {field_kind::unchanged, {}});
  change({field_kind::null, {}}, {field_kind::null, {}});
  const auto changes = collector.take();
  EXPECT_THAT(changes.by_join.at(0), ElementsAre(text_row{"a"}, text_row{"b"}, text_row{"c"}));
  EXPECT_THAT(changes.transactions, ElementsAre(5));
  EXPECT_FALSE(changes.concerns_all);
}

TEST_F(follow_changes, a_change_from_when_the_identity_lacked_the_column_concerns_all_rows) {
  collector.add(stream::begin{5, 0});
  describe_table(false);
  change({field_kind::null, {}}, {field_kind::text, "b"});
  EXPECT_TRUE(collector.take().concerns_all);
}

TEST_F(follow_changes, the_position_never_goes_back_nor_passes_an_open_transaction) {
  collector.add(stream::keepalive{50, false});
  collector.add(stream::begin{5, 0});
  collector.add(stream::keepalive{300, false});
  EXPECT_EQ(collector.received(), 100U);
  collector.add(stream::commit{200});
  EXPECT_EQ(collector.received(), 200U);
}

TEST(follow_keys, each_key_gives_back_its_values_whatever_they_contain) {
  const auto key = key_template::parse("t-{a}/{b}:{c}");
  ASSERT_TRUE(key);
  const std::vector<std::string> parts{"", "/", ":", "%", "%2F", "a/b:c", "é"};
  for (const auto& a : parts)
    for (const auto& b : parts)
      for (const auto& c : parts)
        EXPECT_EQ(key->values_in(key->key_of({a, b, c})), (std::vector{a, b, c}));
  for (const auto* foreign : {"", "t", "t-a", "x-a/b:c", "t-%/b:c", "t-a%"})
    EXPECT_FALSE(key->values_in(foreign)) << foreign;
}

TEST(follow_keys, a_template_that_could_give_two_rows_one_key_is_refused) {
  for (const auto* text : {"id", "{a}{b}", "{a}1{b}", "{a}/{a}", "{}", "{a", "a}", "}{a}"})
    EXPECT_FALSE(key_template::parse(text)) << text;
}

TEST(follow_slots, different_names_give_different_slots_that_postgresql_accepts) {
  std::set<std::string> slots;
  for (const auto& name : {"a_b"s, "a-b"s, "A_b"s, std::string(70, 'a'), std::string(71, 'a')}) {
    options given;
    given.collection = name;
    EXPECT_THAT(*slots.insert(slot_name(given, "shop")).first,
                testing::MatchesRegex("troupe_[a-z0-9_]{1,56}"));
  }
  EXPECT_EQ(slots.size(), 5U);
}

} // namespace
} // namespace troupe::follow
