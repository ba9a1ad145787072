// The disk space that the log reserves for a full disk.

#include "storage/log/wal.hpp"
#include "tests/storage/wal_support.hpp"

namespace troupe::storage::test::wal_reserve_tests {
namespace {

constexpr std::uint64_t reserve = 128u << 10;

class wal_reserve : public testing::Test {
protected:
  wal_reserve() { open(); }
  void open() {
    log.reset();
    auto o = small_options();
    o.segment_bytes = 64u << 10;
    o.reserve_path = "data/reserve";
    o.reserve_bytes = reserve;
    auto opened = wal::open(disk, o, found);
    ASSERT_TRUE(opened) << opened.error().detail;
    log = std::move(*opened);
  }
  result<void> append(std::size_t bytes) {
    auto done = log->append(std::vector{make_entry(log->last() + 1, term_t{1}, bytes)});
    return done ? log->sync() : done;
  }
  /// Appends until there is no space for the next segment.
  void fill() {
    while (append(1'000)) {
    }
  }
  bool has_file() const {
    auto all = disk.files();
    return std::find(all.begin(), all.end(), "data/reserve") != all.end();
  }

  fault_file_system disk;
  recovered_log found;
  std::unique_ptr<wal> log;
};

TEST_F(wal_reserve, is_held_only_when_a_segment_fits_beside_it) {
  disk.set_capacity(disk.bytes_used() + reserve + (64u << 10) - 1);
  EXPECT_FALSE(*log->reserve().acquire());
  EXPECT_FALSE(log->reserve().is_held());
  EXPECT_FALSE(has_file());
  disk.set_capacity(disk.bytes_used() + reserve + (64u << 10));
  EXPECT_TRUE(*log->reserve().acquire());
  EXPECT_TRUE(has_file());
  EXPECT_EQ(disk.content("data/reserve").size(), reserve);
  auto operations = disk.operations();
  EXPECT_TRUE(*log->reserve().acquire());
  EXPECT_EQ(disk.operations(), operations) << "once is enough";
}

TEST_F(wal_reserve, gives_half_of_it_to_entries_in_small_segments) {
  ASSERT_TRUE(*log->reserve().acquire());
  disk.set_capacity(disk.bytes_used());
  fill();
  auto last = log->last();
  EXPECT_TRUE(*log->reserve().release());
  EXPECT_FALSE(*log->reserve().release()) << "it was given already";
  EXPECT_FALSE(has_file());
  std::size_t more = 0;
  while (append(1'000))
    ++more;
  EXPECT_GT(more * 1'000, reserve / 4);
  EXPECT_LT(more * 1'000, reserve / 2);
  EXPECT_EQ(log->last(), last + more);
  // The other half of the reserve is for hard states and a snapshot.
  for (std::uint64_t term = 2; term < 500; ++term)
    ASSERT_TRUE(log->save({term_t{term}, node_id{"n1"}}));
  ASSERT_TRUE(log->sync());
  EXPECT_GE(*disk.space("data"), reserve / 4);
  log.reset();
  disk.crash(crash_mode::drop_unsynced);
  open();
  EXPECT_EQ(found.last, last + more);
  EXPECT_EQ(found.state.term, term_t{499});
}

TEST_F(wal_reserve, has_room_until_its_half_is_used_up) {
  ASSERT_TRUE(*log->reserve().acquire());
  disk.set_capacity(disk.bytes_used());
  fill();
  EXPECT_FALSE(log->has_room());
  ASSERT_TRUE(*log->reserve().release());
  while (log->needs_next())
    ASSERT_TRUE(log->prepare_next());
  EXPECT_TRUE(log->has_room());
  fill();
  EXPECT_FALSE(log->has_room());
  EXPECT_EQ(log->prepare_next().error().code, errc::disk_full);
}

TEST_F(wal_reserve, is_acquired_again_after_a_snapshot_has_freed_space) {
  ASSERT_TRUE(*log->reserve().acquire());
  // Room for three segments: removing the old ones frees enough for the reserve and a segment.
  disk.set_capacity(disk.bytes_used() + (128u << 10));
  fill();
  ASSERT_TRUE(*log->reserve().release());
  fill();
  EXPECT_FALSE(*log->reserve().acquire());
  ASSERT_TRUE(log->save_snapshot({log->last(), term_t{1}, {}}, log->last() + 1));
  ASSERT_TRUE(log->sync());
  EXPECT_TRUE(*log->reserve().acquire());
  ASSERT_TRUE(append(20'000));
  EXPECT_GE(log->bytes_on_disk(), 64u << 10) << "segments have their full size again";
}

TEST_F(wal_reserve, one_of_an_earlier_run_is_reused_on_a_full_disk) {
  ASSERT_TRUE(*log->reserve().acquire());
  disk.set_capacity(disk.bytes_used());
  open();
  EXPECT_TRUE(has_file());
  EXPECT_FALSE(log->reserve().is_held());
  EXPECT_TRUE(*log->reserve().acquire());
  EXPECT_TRUE(*log->reserve().release());
  EXPECT_EQ(*disk.space("data"), reserve);
}

TEST_F(wal_reserve, space_used_by_an_earlier_run_counts) {
  ASSERT_TRUE(*log->reserve().acquire());
  disk.set_capacity(disk.bytes_used());
  fill();
  EXPECT_TRUE(*log->reserve().release());
  fill();
  for (int runs = 0; runs < 5; ++runs) {
    auto space = *disk.space("data");
    EXPECT_GE(space, reserve / 4) << "the other half is for a snapshot";
    open();
    EXPECT_FALSE(*log->reserve().acquire());
    fill();
    EXPECT_EQ(*disk.space("data"), space);
  }
}

/// Simulates a process that ended after sealing the newest segment, before the next one got its name.
void end_between_segments(fault_file_system& disk) {
  auto all = disk.files();
  std::string newest;
  for (auto& path : all)
    if (path.ends_with(".wal")) newest = std::max(newest, path);
  ASSERT_TRUE(disk.remove(newest));
}

TEST_F(wal_reserve, is_used_for_the_first_segment_of_the_next_run) {
  ASSERT_TRUE(*log->reserve().acquire());
  disk.set_capacity(disk.bytes_used() + 3 * (64u << 10));
  fill();
  end_between_segments(disk);
  disk.set_capacity(disk.bytes_used());
  open();
  EXPECT_FALSE(has_file());
  EXPECT_TRUE(append(1'000));
  EXPECT_TRUE(log->save({term_t{2}, node_id{"n1"}}));
  EXPECT_TRUE(log->sync());
}

TEST_F(wal_reserve, without_it_a_run_on_a_full_disk_begins_with_a_small_segment_for_the_hard_state) {
  disk.set_capacity(disk.bytes_used() + 3 * (64u << 10));
  fill();
  end_between_segments(disk);
  disk.set_capacity(disk.bytes_used() + (16u << 10));
  open();
  EXPECT_FALSE(*log->reserve().acquire());
  EXPECT_TRUE(log->save({term_t{2}, node_id{"n1"}}));
  EXPECT_TRUE(log->sync());
  disk.set_capacity(fault_file_system::unlimited);
  EXPECT_TRUE(*log->reserve().acquire());
  EXPECT_TRUE(append(1'000));
}

TEST_F(wal_reserve, an_incomplete_one_is_completed_or_removed) {
  disk.set_content("data/reserve", std::string(reserve / 2, '\0'));
  disk.set_capacity(disk.bytes_used());
  EXPECT_FALSE(*log->reserve().acquire());
  EXPECT_FALSE(has_file());
  disk.set_content("data/reserve", std::string(2 * reserve, '\0'));
  EXPECT_TRUE(*log->reserve().acquire());
  EXPECT_EQ(disk.content("data/reserve").size(), reserve) << "an earlier configuration asked for more";
}

TEST_F(wal_reserve, a_failing_disk_is_not_a_full_one) {
  disk.fail(file_op::allocate, 1, errc::io_error, false, "reserve");
  EXPECT_EQ(log->reserve().acquire().error().code, errc::io_error);
}

TEST_F(wal_reserve, is_optional) {
  auto o = small_options("other/wal");
  auto plain = wal::open(disk, o, found);
  ASSERT_TRUE(plain);
  EXPECT_TRUE((*plain)->reserve().is_held());
  EXPECT_TRUE(*(*plain)->reserve().acquire());
  EXPECT_FALSE(*(*plain)->reserve().release());
  o = small_options("third/wal");
  o.reserve_bytes = 1'000;
  EXPECT_EQ(wal::open(disk, o, found).error().code, errc::invalid_argument);
}

} // namespace
} // namespace troupe::storage::test::wal_reserve_tests
