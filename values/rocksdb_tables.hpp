#pragma once

// An open RocksDB database, which is changed a whole table at a time.
//
// RocksDB's memtables, flushes and automatic compactions are not used. They run on its own threads, and after
// a full disk a caller can wait for them for ever. Instead the caller's thread writes a table and hands it
// over. Numbers only grow, so a new table overlaps no other and goes straight to level 1, the last one.

#include "values/rocksdb_files.hpp"
#include "values/value_store.hpp"

#include <rocksdb/db.h>

#include <optional>

namespace troupe {

/// The sizes have tables of their own, so that a start can list the numbers without reading values.
enum class table_kind : std::uint8_t { values, sizes };

struct number_range {
  std::uint64_t first = 0;
  std::uint64_t last = UINT64_MAX; ///< This number is included.

  bool contains(std::uint64_t number) const { return first <= number && number <= last; }
  bool overlaps(const number_range& other) const { return first <= other.last && other.first <= last; }
  friend bool operator==(const number_range&, const number_range&) = default;
};

struct table_file {
  std::string path;
  number_range numbers;
  std::uint64_t bytes = 0;
  /// It is in level 0, and hides what older tables have under its numbers. It may hold deletions.
  bool is_overlay = false;

  friend bool operator==(const table_file&, const table_file&) = default;
};

/// Any thread may call find(). The other functions are called by one thread at a time.
class rocksdb_tables {
public:
  enum class mode : std::uint8_t {
    inspect, ///< It only reads, and keeps hardly any table open.
    read,
    write,  ///< Opening removes the tables that the manifest does not name.
    create, ///< As `write`, in a directory without a database.
  };
  static result<std::unique_ptr<rocksdb_tables>> open(const std::string& directory, mode how);
  rocksdb_tables(const rocksdb_tables&) = delete;
  rocksdb_tables& operator=(const rocksdb_tables&) = delete;
  ~rocksdb_tables();

  const std::string& directory() const { return directory_; }
  /// Returns false also after a failed change of the manifest, from which only reopening recovers.
  bool is_writable() const { return is_writable_; }
  std::uint64_t disk_bytes() const;
  /// Returns the tables that overlap the range: the overlays from the oldest on, then the others by their
  /// numbers.
  std::vector<table_file> tables(table_kind kind, number_range range = {}) const;
  std::vector<table_file> all_tables() const;
  bool has_overlays() const;

  /// Returns nothing if no table has the value.
  result<std::optional<blob>> find(std::uint64_t number) const;
  /// Calls `visit` with each number in the range and its bytes, until it returns false.
  result<void> scan(table_kind kind, number_range range,
                    const std::function<bool(std::uint64_t, const rocksdb::Slice&)>& visit) const;

  /// Adds one table with the values, and `with_sizes` another one in the same atomic change.
  result<void> add(std::span<const numbered_value> values, bool with_sizes);
  /// Removes tables that are no overlays. It reads nothing, and needs no space but for the manifest.
  result<void> remove(table_kind kind, std::span<const table_file> tables);
  /// Replaces neighbouring tables by one without the `erased` numbers, which ascend. Given the oldest
  /// overlay, it merges that with the tables below.
  result<void> rewrite(table_kind kind, std::span<const table_file> tables,
                       std::span<const std::uint64_t> erased);

private:
  class erasing_filter;

  explicit rocksdb_tables(std::string directory);
  rocksdb::ColumnFamilyHandle* family(table_kind kind) const {
    return families_[static_cast<std::size_t>(kind)];
  }
  result<void> write_table(table_kind kind, const std::string& path, std::span<const numbered_value> values);
  result<void> result_of_change(const rocksdb::Status& status);

  std::string directory_;
  std::unique_ptr<erasing_filter> filter_;
  rocksdb::Options options_ = rocksdb_options();
  std::unique_ptr<rocksdb::DB> db_;
  std::vector<rocksdb::ColumnFamilyHandle*> families_;
  bool is_writable_ = false;
};

/// Fails if the file of a table is missing, or has another size than the manifest says.
result<void> check_size(const table_file& table);
/// Opens the file as a start would, which checks all of it but the blocks with the data.
result<void> check_metadata(const table_file& table);

} // namespace troupe
