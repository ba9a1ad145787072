#include "tests/backup/leader.hpp"

#include <gmock/gmock.h>

namespace troupe::backup::uploader_tests {

using namespace test;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

void expect_restored(leader& from, const cluster_archive& archive, std::uint64_t revision) {
  auto restored = restore_moment(archive, {.revision = revision_t{revision}});
  ASSERT_TRUE(restored) << restored.error().detail;
  EXPECT_EQ(restored->state.revision(), revision_t{revision});
  EXPECT_EQ(hash_of_state(restored->state), from.hashes.at(restored->state.applied())) << revision;
}

TEST(uploader, makes_every_revision_restorable_across_leaders_and_feature_levels) {
  target to;
  leader l{to};
  l.upload();
  for (int i = 1; i <= 30; ++i) {
    l.put("key" + std::to_string(i % 7), std::string(static_cast<std::size_t>(i) * 100, 'v'));
    if (i == 9) l.apply({{}, {}, raise_feature_level{11}});
    if (i == 19) l.apply({{}, {}, raise_feature_level{feature_level_newest}});
    if (i % 10 == 5) l.restart();
    if (i % 3 == 0) l.upload();
  }
  ASSERT_EQ(to.spans().size(), 1U);
  EXPECT_EQ(to.full_backups().size(), 1U);
  for (std::uint64_t revision = 1; revision <= 30; ++revision)
    expect_restored(l, to.archive(), revision);
  EXPECT_EQ(restore_moment(to.archive(), {})->state.level(), feature_level_newest);
}

TEST(uploader, continues_only_in_a_target_that_has_reached_the_remembered_entry) {
  target own, stale, empty;
  leader l{stale};
  l.upload();
  l.restart_with(own.open());
  l.upload();
  const auto reached = l.state.applied();
  l.put("k");
  for (auto* to : {&stale, &empty, &own}) {
    const auto before = to->archive().objects;
    l.restart_with(to->open());
    auto order = l.order_with_snapshot();
    order.reached = reached;
    l.core->carry_out(order);
    EXPECT_EQ(l.core->report().is_current, to == &own);
    if (to == &own) break;
    EXPECT_THAT(l.core->report().problem, HasSubstr("--new-archive"));
    EXPECT_FALSE(l.core->has_work() || l.core->report().wants_snapshot);
    EXPECT_EQ(to->archive().objects, before);
  }
}

TEST(uploader, an_idle_period_is_recorded_in_a_single_object) {
  target to;
  leader l{to};
  l.upload();
  for (int i = 0; i < 5; ++i) {
    l.pass(1'000);
    EXPECT_EQ(l.upload().newest.value().unix_ms, l.unix_ms);
  }
  EXPECT_EQ(to.archive().objects.size(), 2U);
  EXPECT_TRUE(restore_moment(to.archive(), {.unix_ms = l.unix_ms}));
  EXPECT_THAT(restore_moment(to.archive(), {.unix_ms = l.unix_ms + 1}).error().detail,
              HasSubstr("It reaches from"));
}

TEST(uploader, an_idle_archive_is_dated_at_intervals_and_a_write_at_once) {
  target to;
  leader l{to};
  l.restart_with(to.open(), {usual_options.every_ms, usual_options.keep_ms, 2'000});
  l.upload();
  for (const auto age_ms : {0, 1'000, 2'000, 0, 1'000}) {
    l.pass(1'000);
    EXPECT_EQ(l.unix_ms - l.upload().newest.value().unix_ms, age_ms);
  }
  l.put("a");
  EXPECT_EQ(l.upload().newest.value().unix_ms, l.unix_ms);
}

upload_order last_order_of(const leader& l) {
  auto order = l.order();
  order.is_last = true;
  return order;
}

TEST(uploader, the_final_upload_fails_until_a_full_backup_exists) {
  target to;
  leader l{to};
  EXPECT_THAT(l.core->finish(last_order_of(l)).error().detail, HasSubstr("needs a full backup"));
  l.core->carry_out(l.order_with_snapshot());
  l.put("a");
  EXPECT_TRUE(l.core->finish(last_order_of(l)));
  expect_restored(l, to.archive(), 1);
}

TEST(uploader, the_final_upload_is_skipped_if_the_next_leader_has_uploaded_its_entries) {
  target to;
  leader l{to};
  l.upload();
  l.put("a");
  const auto last = last_order_of(l);
  const auto stopping = std::move(l.core);
  l.restart();
  l.upload();
  const auto objects = to.archive().objects;
  stopping->stop();
  EXPECT_TRUE(stopping->finish(last));
  EXPECT_EQ(to.archive().objects, objects);
}

TEST(uploader, a_late_upload_of_a_deposed_leader_leaves_the_archive_valid) {
  target to;
  leader l{to};
  l.upload();
  l.upload(); // it lists the target once more after a full backup
  l.put("a");
  l.put("b");
  const auto late = l.order();
  const auto deposed = std::move(l.core);
  l.restart();
  l.put("c");
  l.upload();
  deposed->carry_out(late);
  l.put("d");
  l.upload();
  EXPECT_EQ(to.archive().objects.size(), 4U);
  for (std::uint64_t revision = 1; revision <= 4; ++revision)
    expect_restored(l, to.archive(), revision);
  EXPECT_THAT(check_archive(to.archive())->problems, ElementsAre());
}

TEST(uploader, catches_up_after_a_failure_at_any_operation) {
  for (const auto operation :
       {file_op::open, file_op::write, file_op::sync, file_op::rename, file_op::sync_folder})
    for (std::uint64_t nth = 1; nth <= 12; ++nth) {
      target to;
      leader l{to};
      l.upload();
      to.disk.fail(operation, nth, errc::io_error, true);
      for (int i = 0; i < 3; ++i) {
        l.put("a");
        l.pass(40'000);
        l.upload();
      }
      to.disk.heal();
      EXPECT_EQ(l.upload().problem, "");
      ASSERT_EQ(to.spans().size(), 1U);
      expect_restored(l, to.archive(), 1);
      EXPECT_EQ(to.spans().back().to.revision, revision_t{3});
    }
}

TEST(uploader, begins_a_new_span_after_a_gap) {
  target to;
  leader l{to};
  l.upload();
  l.put("a");
  l.upload();
  l.put("b");
  l.put("c");
  l.drop_log();
  l.upload();
  EXPECT_THAT(l.core->take_events().warnings, ElementsAre(HasSubstr("has a gap")));
  l.put("d");
  l.upload();
  EXPECT_EQ(to.spans().size(), 2U);
  EXPECT_THAT(check_archive(to.archive())->problems, ElementsAre());
  for (const std::uint64_t revision : {1, 3, 4})
    expect_restored(l, to.archive(), revision);
  EXPECT_EQ(restore_moment(to.archive(), {.revision = revision_t{2}}).error().code, errc::not_found);
}

TEST(uploader, an_emptied_target_gets_a_new_full_backup) {
  target to;
  leader l{to};
  l.upload();
  for (const auto& path : to.disk.files())
    to.disk.remove(path).value();
  l.put("a");
  l.upload();
  expect_restored(l, to.archive(), 1);
}

TEST(uploader, an_upload_is_refused_if_the_disk_of_the_target_is_nearly_full) {
  target to;
  leader l{to};
  l.upload();
  to.disk.set_capacity(to.disk.bytes_used() + 10);
  l.put("a");
  const auto report = l.upload();
  EXPECT_THAT(report.problem, HasSubstr("nearly full"));
  EXPECT_EQ(report.newest.value().revision, revision_t{});
  EXPECT_FALSE(report.wants_snapshot);
}

TEST(uploader, begins_with_a_full_backup_when_the_key_changes) {
  target to;
  leader l{to, key_of('a')};
  l.upload();
  l.put("a");
  l.upload();
  l.restart(key_of('b'));
  l.put("b");
  l.upload();
  l.put("c");
  l.upload();
  EXPECT_EQ(to.spans().size(), 1U);
  EXPECT_EQ(to.full_backups().size(), 2U);
  expect_restored(l, to.archive(key_of('a')), 1);
  expect_restored(l, to.archive(key_of('b')), 3);
  auto both = to.archive(key_of('b'));
  EXPECT_THAT(check_archive(both)->problems, ElementsAre(HasSubstr("another key")));
  both.access.more_keys.push_back(key_of('a'));
  EXPECT_THAT(check_archive(both)->problems, ElementsAre());
}

TEST(uploader, does_not_mix_encrypted_and_plain_objects) {
  for (const bool encrypted : {true, false}) {
    target to;
    leader l{to, encrypted ? std::optional{key_of('a')} : std::nullopt};
    l.upload();
    l.restart(encrypted ? std::nullopt : std::optional{key_of('a')});
    l.put("a");
    EXPECT_THAT(l.upload().problem, HasSubstr(encrypted ? "has no key_file" : "is not encrypted"));
    EXPECT_EQ(to.archive().objects.size(), 1U);
  }
}

TEST(uploader, a_new_leader_makes_the_full_backup_that_is_still_missing_after_a_key_change) {
  target to;
  leader l{to, key_of('a')};
  l.upload();
  l.restart(key_of('b'));
  l.put("a");
  l.core->carry_out(l.order());
  l.restart(key_of('b'));
  l.upload();
  expect_restored(l, to.archive(key_of('b')), 1);
}

TEST(uploader, warns_of_lost_objects_and_uploads_their_entries_again) {
  target to;
  leader l{to};
  l.upload();
  for (int i = 0; i < 3; ++i) {
    l.put("a");
    l.upload();
  }
  to.disk.remove("/target/" + to.archive().objects.at(2).name()).value();
  l.pass(usual_options.every_ms);
  auto order = l.order();
  order.reported = revision_t{3};
  l.core->carry_out(order);
  EXPECT_THAT(l.core->take_events().warnings, ElementsAre(HasSubstr("no longer reaches revision 3")));
  EXPECT_THAT(check_archive(to.archive())->problems, ElementsAre());
}

TEST(uploader, refuses_to_continue_the_history_of_a_copied_directory) {
  target to;
  leader original{to};
  leader copy{to};
  original.upload();
  original.put("a");
  original.upload();
  EXPECT_THAT(copy.upload().problem, HasSubstr("another history"));
  copy.pass(5);
  copy.put("x");
  copy.put("y");
  EXPECT_THAT(copy.upload().problem, HasSubstr("another history"));
  expect_restored(original, to.archive(), 1);
}

TEST(uploader, never_restores_a_mixture_of_two_histories) {
  target to;
  leader original{to};
  leader copy{to};
  original.upload();
  copy.upload();
  original.put("a");
  original.upload();
  copy.pass(5);
  copy.put("x");
  copy.upload();
  copy.put("y");
  copy.upload();
  EXPECT_THAT(restore_moment(to.archive(), {}).error().detail, HasSubstr("a copy of a data directory"));
}

TEST(uploader, leaves_another_cluster_in_the_target_alone) {
  target to;
  leader other{to, {}, {7, 7}};
  other.upload();
  const auto before = to.archive().objects.front();
  leader l{to};
  for (int i = 0; i < 8; ++i) {
    l.put("a");
    l.pass(60'000);
    l.upload();
  }
  EXPECT_EQ(to.archive().objects.back(), before);
}

/// Makes ten full backups, a minute apart, and lets retention run after each.
void fill_for_ten_minutes(
    leader& l, const std::function<void(int)>& after_each = [](int) {}) {
  for (int minute = 0; minute < 10; ++minute) {
    l.put("a");
    l.pass(60'000);
    l.upload();
    after_each(minute);
    l.upload();
  }
}

TEST(retention, keeps_the_oldest_promised_moment_and_no_older_backup) {
  target to;
  leader l{to};
  fill_for_ten_minutes(l);
  EXPECT_EQ(to.full_backups().size(), 3U);
  EXPECT_EQ(to.spans().size(), 1U);
  EXPECT_TRUE(restore_moment(to.archive(), {.unix_ms = l.unix_ms - usual_options.keep_ms}));
  EXPECT_GE(to.archive().objects.front().last, to.full_backups().front().last);
}

TEST(retention, keeps_the_last_good_backup) {
  target to;
  leader l{to};
  fill_for_ten_minutes(l, [&](int minute) {
    if (minute >= 3) to.damage(to.full_backups().back());
  });
  const auto restored = restore_moment(to.archive(), {});
  ASSERT_TRUE(restored) << restored.error().detail;
  EXPECT_EQ(restored->state.revision(), revision_t{10});
  EXPECT_EQ(restored->warnings.size(), 7U);
  EXPECT_EQ(check_archive(to.archive())->problems.size(), 7U);
}

TEST(retention, is_not_misled_by_a_clock_that_jumps_ahead) {
  target to;
  leader l{to};
  fill_for_ten_minutes(l);
  const auto minute_ago = l.unix_ms - 60'000;
  l.unix_ms += std::int64_t{365} * 86'400'000;
  l.upload();
  l.upload();
  EXPECT_TRUE(restore_moment(to.archive(), {.unix_ms = minute_ago}));
}

revision_t revision_at(target& to, std::int64_t unix_ms) {
  return restore_moment(to.archive(), {.unix_ms = unix_ms}).value().state.revision();
}

TEST(moments, a_restore_to_a_time_includes_exactly_the_commits_up_to_that_time) {
  target to;
  leader l{to};
  l.upload();
  for (int i = 0; i < 5; ++i)
    l.put("a");
  l.upload();
  EXPECT_EQ(revision_at(to, first_ms + 9), revision_t{0});
  EXPECT_EQ(revision_at(to, first_ms + 10), revision_t{1});
  EXPECT_EQ(revision_at(to, first_ms + 39), revision_t{3});
  EXPECT_EQ(restore_moment(to.archive(), {.unix_ms = first_ms + 39})->unix_ms, first_ms + 30);
  EXPECT_EQ(restore_moment(to.archive(), {.unix_ms = first_ms - 1}).error().code, errc::not_found);
}

TEST(moments, a_restore_to_a_revision_includes_the_following_entries_that_change_no_key) {
  target to;
  leader l{to};
  l.upload();
  l.put("a");
  l.apply({{}, {}, raise_feature_level{11}});
  const auto last = l.state.applied();
  l.put("the mistake");
  l.upload();
  EXPECT_EQ(restore_moment(to.archive(), {.revision = revision_t{1}})->state.applied(), last);
}

TEST(moments, a_restore_to_a_revision_succeeds_with_a_warning_if_a_later_object_is_damaged) {
  target to;
  leader l{to};
  l.upload();
  for (int i = 0; i < 2; ++i) {
    l.put("a");
    l.upload();
  }
  to.damage(to.archive().objects.back());
  EXPECT_THAT(restore_moment(to.archive(), {.revision = revision_t{1}})->warnings,
              ElementsAre(HasSubstr("is damaged")));
  EXPECT_EQ(restore_moment(to.archive(), {.revision = revision_t{2}}).error().code, errc::corrupt);
}

TEST(moments, entries_uploaded_after_an_outage_keep_their_commit_times) {
  target to;
  leader l{to};
  l.upload();
  l.put("archived");
  l.upload();
  l.put("before the crash");
  l.unix_ms += 3'600'000; // log time stands still
  l.restart();
  l.put("after it");
  l.upload();
  EXPECT_EQ(revision_at(to, first_ms + 19), revision_t{1});
  EXPECT_EQ(revision_at(to, first_ms + 20), revision_t{2});
  EXPECT_EQ(revision_at(to, l.unix_ms - 1), revision_t{2});
}

TEST(archive_checks, a_check_reports_a_full_backup_that_differs_from_the_replayed_log) {
  target to;
  leader l{to};
  l.upload();
  l.put("a", "logged");
  storage::state_machine odd;
  odd = restore_moment(to.archive(), {}).value().state;
  odd.apply({l.term,
             odd.applied() + 1,
             entry_kind::command,
             l.log_time_ms,
             {},
             encode_command(storage::testing::putting("a", "applied"))});
  l.state = std::move(odd);
  l.pass(60'000);
  l.upload();
  EXPECT_THAT(check_archive(to.archive())->problems, ElementsAre(HasSubstr("differs from the replay")));
}

TEST(archive_checks, find_a_missing_log_object) {
  target to;
  leader l{to};
  l.upload();
  for (int i = 0; i < 3; ++i) {
    l.put("a");
    l.upload();
  }
  to.disk.remove("/target/" + to.archive().objects.at(2).name()).value();
  EXPECT_THAT(check_archive(to.archive())->problems, ElementsAre(HasSubstr("are missing")));
  EXPECT_THAT(restore_moment(to.archive(), {}).error().detail, HasSubstr("to revision 1 "));
  l.put("a");
  l.drop_log();
  l.pass(usual_options.every_ms);
  l.upload();
  ASSERT_EQ(to.spans().size(), 2U);
  EXPECT_THAT(check_archive(to.archive())->problems, ElementsAre(HasSubstr("are missing")));
}

} // namespace troupe::backup::uploader_tests
