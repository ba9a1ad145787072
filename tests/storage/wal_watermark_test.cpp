// The watermark tells a lost end of the log from an unfinished write, and says what is committed. Also the
// verification of a log that is open.

#include "tests/storage/wal_support.hpp"

namespace troupe::storage::test::watermark_tests {
namespace {

const std::string mark_path = "data/watermark";

class watermark_test : public ::testing::Test {
protected:
  static wal_options marked() {
    auto o = small_options();
    o.watermark_path = mark_path;
    o.storage = storage_id{1, 1};
    return o;
  }
  static wal_options salvaging(snapshot_meta snapshot = {}) {
    auto o = marked();
    o.salvage = std::move(snapshot);
    return o;
  }
  result<void> open(wal_options o = marked()) {
    log.reset();
    auto opened = wal::open(*disk, std::move(o), found);
    if (!opened) return opened.error();
    log = std::move(*opened);
    return {};
  }
  /// Opens the log as release 0.3.0 does, which does not know the watermark file.
  result<void> open_without_watermark() { return open(small_options()); }
  /// Appends `count` entries, and syncs and commits each one.
  result<void> write(std::uint64_t count, std::uint64_t term = 1, std::size_t bytes = 100) {
    if (auto saved = log->save({term_t{term}, {}}); !saved) return saved;
    for (; count > 0; --count) {
      const auto e = make_entry(log->last() + 1, term_t{term}, bytes);
      if (auto done = log->append({&e, 1}); !done) return done;
      if (auto done = log->sync(); !done) return done;
      log->committed(e.index, e.term);
    }
    return {};
  }
  void write_and_stop(std::uint64_t count, std::size_t bytes = 100) {
    ASSERT_TRUE(open());
    ASSERT_TRUE(write(count, 1, bytes));
    stop();
  }
  void stop() {
    ASSERT_TRUE(log->sync_watermark());
    log.reset();
    disk->crash(crash_mode::drop_unsynced);
  }
  std::vector<std::string> segments() const {
    auto all = disk->files();
    std::erase_if(all, [](auto& path) { return !path.ends_with(".wal"); });
    return all;
  }
  /// Overwrites the newest segment with zeros, from the payload of this entry to the end.
  void zero_from(std::uint64_t index, std::size_t bytes = 100) {
    auto content = disk->content(segments().back());
    const auto at = content.find(make_entry(index_t{index}, term_t{1}, bytes).payload.view());
    ASSERT_NE(at, std::string::npos);
    std::fill(content.begin() + static_cast<std::ptrdiff_t>(at), content.end(), '\0');
    disk->set_content(segments().back(), content);
  }
  void expect_damage(const std::string& part) {
    const auto before = disk->content(segments().back());
    const auto opened = open();
    ASSERT_FALSE(opened);
    EXPECT_EQ(opened.error().code, errc::corrupt);
    EXPECT_NE(opened.error().detail.find(part), std::string::npos) << opened.error().detail;
    EXPECT_EQ(disk->content(segments().back()), before);
  }
  /// Runs `steps` steps of verification, and returns the damage that they find.
  std::vector<damaged_segment> verify(int steps = 40) {
    log_reader reader{*disk, log->map(), small_options().record_bytes_max};
    std::vector<damaged_segment> out;
    for (; steps > 0; --steps)
      if (auto damage = reader.verify_next(4'000).value()) out.push_back(*damage);
    return out;
  }

  std::unique_ptr<fault_file_system> disk = std::make_unique<fault_file_system>(1);
  std::unique_ptr<wal> log;
  recovered_log found;
};

TEST_F(watermark_test, a_stop_records_what_is_committed) {
  ASSERT_TRUE(open());
  ASSERT_TRUE(write(5));
  const auto uncommitted = make_entry(index_t{6}, term_t{1});
  ASSERT_TRUE(log->append({&uncommitted, 1}));
  ASSERT_TRUE(log->sync());
  stop();
  for (int start = 0; start < 2; ++start) {
    ASSERT_TRUE(open());
    EXPECT_EQ(found.commit, index_t{5});
    EXPECT_EQ(found.last, index_t{6});
    EXPECT_EQ(found.notes, "");
  }
}

TEST_F(watermark_test, writing_the_watermark_needs_no_sync_and_survives_a_process_crash) {
  ASSERT_TRUE(open());
  ASSERT_TRUE(write(5));
  const auto before = disk->operations();
  ASSERT_TRUE(log->write_watermark());
  ASSERT_TRUE(log->write_watermark());
  EXPECT_EQ(disk->operations(), before + 1);
  disk->crash(crash_mode::process_only);
  ASSERT_TRUE(open());
  EXPECT_EQ(found.commit, index_t{5});
}

TEST_F(watermark_test, a_zeroed_end_is_damage_and_the_rest_can_be_salvaged) {
  write_and_stop(60);
  zero_from(31);
  expect_damage("entries 31 to 60 were synced and are missing");
  ASSERT_TRUE(open(salvaging()));
  EXPECT_EQ(found.last, index_t{30});
  EXPECT_EQ(found.commit, index_t{});
  EXPECT_NE(found.missing.find("entries 31 to 60"), std::string::npos) << found.missing;
}

TEST_F(watermark_test, a_lost_vote_is_damage) {
  ASSERT_TRUE(open());
  ASSERT_TRUE(write(3));
  const auto before = disk->content(segments().back());
  ASSERT_TRUE(log->save({term_t{1}, node_id{"n2"}}));
  ASSERT_TRUE(log->sync());
  stop();
  disk->set_content(segments().back(), before);
  expect_damage("records of term 1");
}

TEST_F(watermark_test, a_truncated_or_missing_newest_segment_is_damage_and_can_be_salvaged) {
  for (const std::size_t left : {0u, 10u, 2'000u}) {
    disk = std::make_unique<fault_file_system>(1);
    write_and_stop(20, 1'000);
    const auto newest = segments().back();
    if (left == 0)
      ASSERT_TRUE(disk->remove(newest));
    else
      disk->set_content(newest, disk->content(newest).substr(0, left));
    expect_damage(left == 0 ? "the next segment is missing" : newest);
    ASSERT_TRUE(open(salvaging()));
    EXPECT_GT(found.last, index_t{10});
    EXPECT_EQ(read_back(*disk, *log).size(), found.last.value);
    const auto lost = "entries " + std::to_string(found.last.value + 1) + " to 20 ";
    EXPECT_NE(found.missing.find(lost), std::string::npos) << found.missing;
  }
}

TEST_F(watermark_test, a_lost_snapshot_pointer_is_replaced_by_the_snapshot) {
  for (const std::uint64_t zeroed : {17u, 20u}) {
    disk = std::make_unique<fault_file_system>(1);
    const snapshot_meta snapshot{index_t{18}, term_t{1}, members_of(1)};
    ASSERT_TRUE(open());
    ASSERT_TRUE(write(20, 1, 1'000));
    ASSERT_TRUE(log->save_snapshot(snapshot, index_t{19}));
    ASSERT_TRUE(log->sync());
    stop();
    ASSERT_EQ(segments().size(), 1u);
    zero_from(zeroed, 1'000);
    ASSERT_TRUE(open(salvaging(snapshot)));
    EXPECT_EQ(found.snapshot, snapshot);
    EXPECT_EQ(found.last.value, std::max<std::uint64_t>(18, zeroed - 1));
  }
}

TEST_F(watermark_test, a_torn_write_after_the_watermark_is_cut_off) {
  write_and_stop(10);
  ASSERT_TRUE(open());
  ASSERT_TRUE(write(1));
  zero_from(11);
  ASSERT_TRUE(open());
  EXPECT_TRUE(found.torn_tail);
  EXPECT_EQ(found.commit, index_t{10});
}

TEST_F(watermark_test, the_watermark_stays_valid_if_an_earlier_version_truncates_compacts_or_resets) {
  ASSERT_TRUE(open());
  ASSERT_TRUE(write(10));
  const std::vector uncommitted{make_entry(index_t{11}, term_t{1}), make_entry(index_t{12}, term_t{1})};
  ASSERT_TRUE(log->append(uncommitted));
  ASSERT_TRUE(log->sync());
  stop();
  const auto outdated = disk->content(mark_path);
  const auto expect_commit = [&](std::uint64_t index) {
    ASSERT_TRUE(log->sync());
    ASSERT_TRUE(open());
    EXPECT_EQ(found.commit, index_t{index});
    disk->set_content(mark_path, outdated);
    ASSERT_TRUE(open_without_watermark());
  };
  ASSERT_TRUE(open_without_watermark());
  ASSERT_TRUE(log->truncate_suffix(index_t{11}));
  expect_commit(10);
  ASSERT_TRUE(write(50, 2, 1'000));
  ASSERT_TRUE(log->save_snapshot({index_t{55}, term_t{2}, members_of(1)}, index_t{56}));
  expect_commit(55);
  ASSERT_TRUE(log->reset_to({index_t{900}, term_t{2}, members_of(1)}));
  expect_commit(900);
}

TEST_F(watermark_test, the_watermark_is_ignored_if_an_earlier_version_wrote_other_entries_below_it) {
  // Fewer bytes than were lost: other entries of a later term, or the same ones from the leader.
  for (const std::uint64_t term : {2u, 1u}) {
    disk = std::make_unique<fault_file_system>(1);
    write_and_stop(60);
    zero_from(31);
    ASSERT_TRUE(open_without_watermark());
    std::vector<entry> entries;
    for (std::uint64_t index = 31; index <= 60; ++index)
      entries.push_back(make_entry(index_t{index}, term_t{term}, 100));
    ASSERT_TRUE(log->save({term_t{term}, {}}));
    ASSERT_TRUE(log->append(entries));
    ASSERT_TRUE(log->sync());
    ASSERT_TRUE(open());
    EXPECT_EQ(found.commit.value, term == 1 ? 60u : 0u);
  }
}

TEST_F(watermark_test, a_watermark_of_another_data_directory_is_ignored) {
  write_and_stop(10);
  zero_from(5);
  auto other = marked();
  other.storage = storage_id{2, 2};
  ASSERT_TRUE(open(other));
  EXPECT_EQ(found.commit, index_t{});
}

TEST_F(watermark_test, one_intact_copy_is_enough_and_the_loss_of_both_is_reported) {
  write_and_stop(10);
  for (const std::uint64_t offset : {30u, 4096u + 30u}) {
    disk->flip_bit(mark_path, offset, 0);
    ASSERT_TRUE(open());
    EXPECT_EQ(found.commit, index_t{10});
  }
  disk->set_content(mark_path, "something else");
  ASSERT_TRUE(open());
  EXPECT_EQ(found.last, index_t{10});
  EXPECT_NE(found.notes.find(mark_path), std::string::npos);
  ASSERT_TRUE(open());
  EXPECT_EQ(found.notes, "");
}

TEST_F(watermark_test, a_full_disk_prevents_neither_a_stop_nor_a_start) {
  ASSERT_TRUE(open());
  disk->set_capacity(disk->bytes_used());
  ASSERT_TRUE(write(10));
  stop();
  ASSERT_TRUE(open());
  EXPECT_EQ(found.commit, index_t{10});
  ASSERT_TRUE(disk->remove(mark_path));
  disk->set_capacity(disk->bytes_used());
  ASSERT_TRUE(open());
  ASSERT_TRUE(write(1));
  EXPECT_EQ(log->write_watermark().error().code, errc::disk_full);
  disk->set_capacity(fault_file_system::unlimited);
  ASSERT_TRUE(log->write_watermark());
  ASSERT_TRUE(open());
  EXPECT_EQ(found.commit, index_t{11});
}

TEST_F(watermark_test, a_power_cut_causes_neither_a_false_damage_report_nor_too_high_a_commit_index) {
  for (std::uint64_t operations = 0;; ++operations) {
    disk = std::make_unique<fault_file_system>(operations);
    disk->power_off_after(operations);
    std::uint64_t committed = 0;
    bool runs = open().has_value();
    while (runs && committed < 20 && write(1, 1, 1'000)) {
      ++committed;
      runs = committed % 8 == 0 ? log->sync_watermark() && open() : log->write_watermark().has_value();
    }
    if (!disk->is_off()) break;
    disk->crash(crash_mode::reorder);
    const auto opened = open();
    ASSERT_TRUE(opened) << operations << ": " << opened.error().detail;
    EXPECT_LE(found.commit.value, committed);
  }
}

TEST_F(watermark_test, verification_finds_damage_in_each_segment_and_compaction_removes_it) {
  ASSERT_TRUE(open());
  ASSERT_TRUE(write(50, 1, 1'000));
  ASSERT_EQ(segments().size(), 4u);
  EXPECT_TRUE(verify().empty());
  const auto paths = segments();
  disk->set_content(paths[1], disk->content(paths[1]).substr(0, 9'000));
  disk->flip_bit(paths[2], 14'000, 1);
  disk->flip_bit(paths[3], 2'000, 1);
  const auto damage = verify();
  ASSERT_GE(damage.size(), 4u);
  for (std::size_t i = 0; i < 4; ++i) {
    EXPECT_EQ(damage[i].sequence, 2 + i % 3);
    EXPECT_TRUE(damage[i].why.starts_with(paths[1 + i % 3])) << damage[i].why;
  }
  ASSERT_TRUE(log->seal(4));
  ASSERT_TRUE(write(1));
  ASSERT_TRUE(log->save_snapshot({index_t{50}, term_t{1}, members_of(1)}, index_t{51}));
  ASSERT_TRUE(log->sync());
  EXPECT_TRUE(verify().empty());
  ASSERT_TRUE(open());
  EXPECT_EQ(found.last, index_t{51});
  ASSERT_TRUE(disk->remove(segments().back()));
  EXPECT_EQ(verify(1).size(), 1u);
}

} // namespace
} // namespace troupe::storage::test::watermark_tests
