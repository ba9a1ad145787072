// The feature level in the state: raising it, holding it, and refusing entries that a build does not support.

#include "storage/snapshots/state_hash.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

namespace troupe::storage::testing::feature_level_tests {
namespace {

command raising(feature_level level) {
  return {{}, {}, raise_feature_level{level}};
}
command holding(bool on) {
  return {{}, {}, hold_feature_level{on}};
}
entry entry_of(const driver& d, const command& c) {
  return d.next(entry_kind::command, encode_command(c));
}

/// Copies a state by its chunks, with a loader that supports other levels than this build.
result<state_machine> copy_known_to(state_machine& m, feature_level known) {
  auto p = open_read_view(m, 0);
  snapshot_loader loader{p->meta(), known};
  for (auto& chunk : chunks_of(*p))
    if (auto ok = loader.add(chunk); !ok) return ok.error();
  return loader.finish();
}

TEST(feature_level, begins_at_the_first_and_takes_no_revision) {
  driver d;
  d.apply(putting("k", "v"));
  EXPECT_EQ(d.m.level(), feature_level_first);
  EXPECT_FALSE(d.m.level_held());
  EXPECT_EQ(d.apply(holding(true)).code, outcome::applied);
  EXPECT_TRUE(d.m.level_held());
  EXPECT_EQ(d.m.revision().value, 1u);
}

TEST(feature_level, rises_unless_it_is_held_and_never_falls) {
  driver d;
  d.apply(holding(true));
  d.apply(raising(feature_level_newest));
  EXPECT_EQ(d.m.level(), feature_level_first) << "the hold was committed before";
  d.apply(holding(false));
  d.apply(raising(feature_level_newest));
  EXPECT_EQ(d.m.level(), feature_level_newest);
  d.apply(raising(feature_level_first));
  EXPECT_EQ(d.m.level(), feature_level_newest);
}

TEST(feature_level, an_entry_of_a_later_version_is_detected_before_it_is_applied) {
  driver d;
  EXPECT_TRUE(d.m.can_apply(entry_of(d, putting("k", "v"))));
  EXPECT_TRUE(d.m.can_apply(entry_of(d, holding(true))));
  EXPECT_TRUE(d.m.can_apply(entry_of(d, raising(feature_level_newest))));
  EXPECT_FALSE(d.m.can_apply(entry_of(d, raising(feature_level_newest + 1))));
  EXPECT_FALSE(state_machine{feature_level_first}.can_apply(entry_of(d, raising(feature_level_first + 1))));
  EXPECT_TRUE(d.m.can_apply(d.next(entry_kind::noop, {})));
  for (int version = command_format_version_newest + 1; version < 256; ++version)
    EXPECT_FALSE(d.m.can_apply(
        d.next(entry_kind::command, blob{std::string(1, static_cast<char>(version)) + "something new"})));
  EXPECT_TRUE(d.m.can_apply(d.next(entry_kind::command, blob{"\x01nonsense"})))
      << "damage of a known version is refused alike on every node";
}

TEST(feature_level, a_raise_without_effect_stops_no_node) {
  driver d;
  d.apply(holding(true));
  EXPECT_TRUE(d.m.can_apply(entry_of(d, raising(feature_level_newest + 1))));
  d.apply(raising(feature_level_newest + 1));
  EXPECT_EQ(d.m.level(), feature_level_first);
  d.apply(holding(false));
  EXPECT_FALSE(d.m.can_apply(entry_of(d, raising(feature_level_newest + 1))));
}

TEST(feature_level, is_part_of_the_state_and_of_its_snapshots) {
  driver d;
  d.apply(putting("k", "v"));
  auto before = digest_of(d.m);
  d.apply(holding(true));
  EXPECT_NE(digest_of(d.m), before);
  driver copy{*copy_of(d.m)};
  EXPECT_TRUE(copy.m.level_held());
  EXPECT_EQ(digest_of(copy.m), digest_of(d.m));
  copy.apply({{}, {}, set_memory_alarm{true}});
  driver alarmed{*copy_of(copy.m)};
  EXPECT_TRUE(alarmed.m.memory_alarm());
  EXPECT_TRUE(alarmed.m.level_held());
}

TEST(feature_level, a_snapshot_above_the_supported_level_is_not_damaged) {
  driver d;
  d.apply(holding(true));
  EXPECT_TRUE(copy_known_to(d.m, feature_level_first));
  auto refused = copy_known_to(d.m, feature_level_first - 1);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, errc::foreign);
  EXPECT_NE(refused.error().detail.find("feature level"), std::string::npos) << refused.error().detail;
}

TEST(feature_level, a_snapshot_of_a_later_version_is_not_damaged) {
  driver d;
  d.apply(holding(true));
  auto p = open_read_view(d.m, 0);
  auto chunk = p->next_chunk();
  ASSERT_EQ(chunk[1], static_cast<char>(4)) << "kind of the record, version of the state";
  chunk[1] = 5;
  snapshot_loader loader{p->meta()};
  auto refused = loader.add(chunk);
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().code, errc::foreign);
}

} // namespace
} // namespace troupe::storage::testing::feature_level_tests
