// The contract of a value_store. RocksDB and the simulation's fake both have to keep it, in real directories.

#include "tests/node/value_store_support.hpp"
#include "tests/support/fake_value_store.hpp"

#include <sys/mount.h>

namespace troupe::value_store_tests {
namespace {

using namespace store_support;

class value_store_contract : public in_directory, public testing::WithParamInterface<std::string> {
protected:
  void SetUp() override { reopen(); }
  void TearDown() override {
    store.reset();
    if (is_mounted_) ::umount2(directory.c_str(), MNT_DETACH);
  }
  void reopen(store_access access = store_access::read_write) {
    store.reset();
    auto opened = GetParam() == "fake" ? fake_value_store::opener(real_file_system())(directory, access)
                                       : open_rocksdb(directory, access);
    ASSERT_TRUE(opened) << opened.error().detail;
    store = *std::move(opened);
  }
  /// Mounts a small file system under the empty store. Returns false if that fails, as it does without root.
  bool use_small_disk() {
    is_mounted_ = ::mount("troupe-test", directory.c_str(), "tmpfs", 0, "size=8m") == 0;
    return is_mounted_;
  }
  void leave_free(std::uint64_t bytes) {
    const auto ballast = real_file_system().open(ballast_path(), open_mode::replace).value();
    ASSERT_TRUE(ballast->allocate(real_file_system().space(directory).value() - bytes));
  }
  void free_disk() { std::filesystem::remove(ballast_path()); }

  std::unique_ptr<value_store> store;
  const values first = values_in(0, 100), second = values_in(1, 100);

private:
  std::string ballast_path() const { return directory + "/ballast"; }
  bool is_mounted_ = false;
};
INSTANTIATE_TEST_SUITE_P(of, value_store_contract, testing::Values("fake", "rocksdb"),
                         [](const auto& one) { return one.param; });

TEST_P(value_store_contract, lists_and_reads_what_was_written_also_after_reopening) {
  EXPECT_EQ(listed(*store).value(), numbers{});
  ASSERT_TRUE(store->write(first) && store->write(first)) << "a write may be repeated";
  for (int round = 0; round < 2; ++round, reopen()) {
    EXPECT_EQ(listed(*store).value(), numbers_of(first));
    EXPECT_TRUE(has_all(*store, first) && verified(*store));
    EXPECT_EQ(code_of(store->read(1)), errc::corrupt);
    EXPECT_NEAR(static_cast<double>(store->disk_bytes()), 500'000, 25'000);
  }
}

TEST_P(value_store_contract, frees_the_space_of_erased_values_and_takes_their_numbers_again) {
  const std::span all{first};
  for (std::size_t i = 0; i < all.size(); i += 25)
    ASSERT_TRUE(store->write(all.subspan(i, 25)));
  const auto erased = numbers_of(all.subspan(40));
  ASSERT_TRUE(store->erase(erased) && store->erase(erased)) << "an erasure may be repeated";
  EXPECT_NEAR(static_cast<double>(store->disk_bytes()), 200'000, 25'000);
  reopen();
  EXPECT_EQ(listed(*store).value(), numbers_of(all.first(40)));
  EXPECT_TRUE(has_all(*store, all.first(40)));
  EXPECT_EQ(code_of(store->read(erased.front())), errc::corrupt);
  const values later{{erased.front(), blob{"other bytes"}}};
  EXPECT_TRUE(store->write(later) && has_all(*store, later));
}

TEST_P(value_store_contract, changes_no_file_before_writes_are_allowed) {
  ASSERT_TRUE(store->write(first));
  const auto before = files();
  for (const auto access : {store_access::read_write, store_access::replace, store_access::read_only}) {
    reopen(access);
    EXPECT_EQ(listed(*store).value(), access == store_access::replace ? numbers{} : numbers_of(first));
    EXPECT_TRUE(verified(*store));
  }
  EXPECT_EQ(code_of(store->write(second)), errc::inaccessible);
  EXPECT_EQ(code_of(store->erase(numbers_of(first))), errc::inaccessible);
  EXPECT_TRUE(files() == before);
  reopen(store_access::replace);
  ASSERT_TRUE(store->write(second));
  reopen();
  EXPECT_EQ(listed(*store).value(), numbers_of(second));
}

TEST_P(value_store_contract, a_damaged_value_is_detected_and_blocks_erasures_in_its_table_until_erased) {
  ASSERT_TRUE(store->write(first));
  damage(first[50]);
  EXPECT_EQ(code_of(verified(*store)), errc::corrupt);
  EXPECT_EQ(code_of(store->read(first[50].first)), errc::corrupt);
  reopen();
  EXPECT_EQ(code_of(store->erase(numbers_of(std::span{first}.first(10)))), errc::corrupt);
  EXPECT_TRUE(store->write(second)) << "the failure concerns only that table";
  ASSERT_TRUE(store->erase(numbers_of(std::span{first}.first(51))));
  EXPECT_TRUE(verified(*store) && has_all(*store, std::span{first}.subspan(51)) && has_all(*store, second));
  EXPECT_EQ(listed(*store).value().size(), 149U);
}

TEST_P(value_store_contract, finds_a_removed_file_and_erases_its_values) {
  ASSERT_TRUE(store->write(first) && store->write(second));
  std::filesystem::remove(place_of(first[0]).first);
  EXPECT_EQ(code_of(verified(*store)), errc::corrupt);
  reopen();
  EXPECT_NE(listed(*store).value().front(), first[0].first);
  EXPECT_EQ(code_of(store->read(first[0].first)), errc::corrupt);
  EXPECT_TRUE(store->erase(numbers_of(first)) && verified(*store));
  EXPECT_EQ(listed(*store).value(), numbers_of(second));
}

TEST_P(value_store_contract, a_full_disk_refuses_writes_but_allows_erasing_whole_extents) {
  if (!use_small_disk()) GTEST_SKIP() << "only root can mount a small file system";
  ASSERT_TRUE(store->write(first) && store->write(second));
  leave_free(100'000);
  const auto third = values_in(2, 60);
  const auto a_third_of_first = numbers_of(std::span{first}.first(33));
  for (int attempt = 0; attempt < 50; ++attempt) {
    ASSERT_EQ(code_of(store->erase(a_third_of_first)), errc::disk_full);
    ASSERT_EQ(code_of(store->write(third)), errc::disk_full);
  }
  EXPECT_TRUE(has_all(*store, first));
  ASSERT_TRUE(store->erase(numbers_of(second)));
  EXPECT_TRUE(store->erase(a_third_of_first) && store->write(third));
  EXPECT_TRUE(has_all(*store, std::span{first}.subspan(33)) && has_all(*store, third));
}

TEST_P(value_store_contract, no_value_is_lost_wherever_the_disk_runs_full) {
  if (!use_small_disk()) GTEST_SKIP() << "only root can mount a small file system";
  ASSERT_TRUE(store->write(first));
  // The manifest grows into a new page only now and then.
  for (std::uint64_t round = 0; round < 120; ++round) {
    const auto added = values_in(1 + round, 2, 300);
    leave_free(round % 6 * 4'096);
    const auto written = store->write(added);
    const auto erased = store->erase(numbers{added[0].first});
    ASSERT_EQ(code_of(written).value_or(errc::disk_full), errc::disk_full) << written.error().detail;
    ASSERT_EQ(code_of(erased).value_or(errc::disk_full), errc::disk_full) << erased.error().detail;
    ASSERT_TRUE(has_all(*store, std::span{first}.first(2)));
    free_disk();
    if (round % 50 == 49) reopen();
    ASSERT_TRUE(store->write(added) && has_all(*store, added) && store->erase(numbers_of(added))) << round;
  }
  reopen();
  EXPECT_TRUE(has_all(*store, first) && verified(*store));
  EXPECT_EQ(listed(*store).value(), numbers_of(first));
}

} // namespace
} // namespace troupe::value_store_tests
