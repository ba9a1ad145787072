// What concerns only RocksDB's files: damage in each of them, their permissions, and the deletions of 0.5.0.

#include "tests/node/value_store_support.hpp"
#include "tests/seed.hpp"
#include "values/rocksdb_files.hpp"
#include "values/salvaged_values.hpp"

#include <rocksdb/db.h>
#include <sys/stat.h>

namespace troupe::rocksdb_store_tests {
namespace {

using namespace store_support;
namespace fs = std::filesystem;

class rocksdb_files : public in_directory {
protected:
  std::unique_ptr<value_store> open() { return open_rocksdb(directory, store_access::read_write).value(); }
  void fill(value_store& store) {
    for (std::size_t i = 0; i < all.size(); i += 4)
      ASSERT_TRUE(store.write(std::span{all}.subspan(i, 4)));
  }
  /// Returns whether a start would find all values, and could read them.
  bool is_whole() {
    const auto store = open_rocksdb(directory, store_access::read_write);
    return store && listed(**store).has_value() && listed(**store).value() == numbers_of(all) &&
           has_all(**store, all);
  }
  std::string manifest() const { return files().lower_bound(directory + "/MANIFEST-")->first; }
  /// Counts the values that `troupe recover` would not find. It never gives a wrong one.
  std::size_t lost_values() {
    const auto salvaged = std::make_shared<salvaged_values>(directory);
    return static_cast<std::size_t>(std::ranges::count_if(all, [&](const numbered_value& one) {
      const value_reference wanted{one.first, static_cast<std::uint32_t>(one.second.size()),
                                   one.second.checksum()};
      const auto found = salvaged->read(wanted, value_use::once).value();
      EXPECT_NE(found == one.second, salvaged->has_stand_in(found.view()));
      return found != one.second;
    }));
  }
  /// Writes deletions as 0.5.0 did, and leaves them above the values, as it did when it could not compact.
  void delete_without_compaction(const numbers& erased) {
    const auto options = rocksdb_options();
    std::vector<rocksdb::ColumnFamilyHandle*> families;
    rocksdb::DB* opened = nullptr;
    ASSERT_TRUE(
        rocksdb::DB::Open(options, directory, {{"default", options}, {"sizes", options}}, &families, &opened)
            .ok());
    const std::unique_ptr<rocksdb::DB> db{opened};
    for (auto* family : families) {
      for (const auto number : erased)
        EXPECT_TRUE(db->Delete({}, family, key_of_number(number)).ok());
      EXPECT_TRUE(db->Flush({}, family).ok());
      delete family;
    }
  }

  const values all = values_in(0, 12);
};

TEST_F(rocksdb_files, few_tables_hold_the_values_of_many_small_writes_and_those_that_erasures_leave) {
  const auto tables = [this] {
    return std::ranges::count_if(files(), [](auto& one) { return is_table_file(one.first); });
  };
  const auto store = open();
  auto kept = values_in(0, 100);
  for (const auto& one : kept)
    ASSERT_TRUE(store->write({&one, 1}));
  EXPECT_LE(tables(), 20);
  for (std::uint64_t extent = 1; extent <= 30; ++extent) {
    const values large{{extent * value_extent_bytes, blob{std::string(5 << 20, 'x')}},
                       {extent * value_extent_bytes + (5 << 20), blob{"it stays"}}};
    ASSERT_TRUE(store->write(large) && store->erase(numbers{large.front().first}));
    kept.push_back(large.back());
  }
  EXPECT_LE(tables(), 20);
  EXPECT_EQ(listed(*store).value(), numbers_of(kept));
  EXPECT_TRUE(has_all(*store, kept));
}

TEST_F(rocksdb_files, verifying_an_open_store_finds_every_bit_flip_that_would_break_a_restart) {
  const auto store = open();
  fill(*store);
  std::mt19937_64 random{test_seed()};
  int spoilt = 0;
  for (const auto& [path, content] : files()) {
    if (content.empty() || path.find("OPTIONS-") != std::string::npos) continue; // nothing reads these
    for (int flips = 0; flips < 40; ++flips) {
      // The metadata of a table is at its end.
      const auto offset =
          content.size() - 1 - random() % std::min<std::size_t>(content.size(), flips < 5 ? SIZE_MAX : 1'500);
      // RocksDB 7.8 parses a table's properties before it checks them, and aborts if the highest bit of their
      // last byte, which is 0, is set.
      const auto bit =
          static_cast<unsigned>(random() % (is_table_file(path) && content[offset] == 0 ? 7 : 8));
      SCOPED_TRACE(path + " at " + std::to_string(offset) + ", bit " + std::to_string(bit));
      flip_bit(path, offset, bit);
      const auto damaged = files();
      const bool starts = is_whole();
      spoilt += !starts;
      EXPECT_TRUE(starts || !verified(*store));
      EXPECT_LE(lost_values(), path.ends_with(".sst") ? 4U : 0U);
      EXPECT_TRUE(files() == damaged);
      flip_bit(path, offset, bit);
    }
  }
  EXPECT_GT(spoilt, 200);
  EXPECT_TRUE(is_whole() && verified(*store));
}

TEST_F(rocksdb_files, a_truncated_manifest_is_refused_without_deleting_any_table) {
  fill(*open());
  const auto store = open();
  fs::resize_file(manifest(), fs::file_size(manifest()) / 2);
  const auto damaged = files();
  EXPECT_EQ(code_of(store->allow_writes()), errc::corrupt);
  EXPECT_FALSE(is_whole());
  EXPECT_TRUE(files() == damaged);
  EXPECT_EQ(lost_values(), 0U);
}

TEST_F(rocksdb_files, merging_a_damaged_table_fails_and_loses_no_value) {
  const auto store = open();
  fill(*store);
  for (const auto& [path, content] : files()) {
    if (!is_table_file(path)) continue;
    flip_bit(path, 20);
    EXPECT_FALSE(verified(*store)) << path;
    flip_bit(path, 20);
  }
  const auto [path, at] = place_of(all[4]);
  flip_bit(path, at);
  EXPECT_EQ(code_of(store->erase(numbers{all[1].first, all[6].first, all[11].first})), errc::corrupt);
  flip_bit(path, at);
  EXPECT_TRUE(has_all(*store, std::span{all}.subspan(2, 9)));
  EXPECT_EQ(listed(*store).value().size(), 10U);
}

TEST_F(rocksdb_files, salvage_loses_only_the_values_of_a_damaged_block) {
  fill(*open());
  fs::remove(manifest());
  for (const auto damaged : {0, 7, 9})
    damage(all[static_cast<std::size_t>(damaged)]);
  EXPECT_EQ(lost_values(), 3U);
}

TEST_F(rocksdb_files, files_are_inaccessible_to_other_users_even_if_an_earlier_version_made_them) {
  const auto mask = ::umask(S_IWGRP | S_IWOTH);
  const auto expect_private = [this] {
    for (const auto& [path, content] : files())
      EXPECT_EQ(fs::status(path).permissions(), fs::perms{0640}) << path;
  };
  {
    const auto store = open();
    fill(*store);
    EXPECT_TRUE(store->erase(numbers{all[1].first}));
  }
  expect_private();
  for (const auto& [path, content] : files())
    fs::permissions(path, fs::perms{0644});
  EXPECT_TRUE(open()->allow_writes());
  expect_private();
  ::umask(mask);
}

TEST_F(rocksdb_files, uncompacted_deletions_free_their_space_even_if_a_deleted_value_is_damaged) {
  fill(*open());
  damage(all[5]);
  delete_without_compaction(numbers_of(std::span{all}.first(6)));
  delete_without_compaction(numbers_of(std::span{all}.first(7)));
  const auto store = open();
  const auto kept = std::span{all}.subspan(7);
  EXPECT_EQ(listed(*store).value(), numbers_of(kept));
  ASSERT_TRUE(store->allow_writes());
  EXPECT_TRUE(has_all(*store, kept) && verified(*store));
  EXPECT_EQ(listed(*store).value(), numbers_of(kept));
  EXPECT_LT(store->disk_bytes(), 6 * 5'000U + 5'000);
}

} // namespace
} // namespace troupe::rocksdb_store_tests
