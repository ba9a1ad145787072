// The value_store in RocksDB: when its database is opened, and in which mode.

#include "base/file.hpp"
#include "values/rocksdb_erasure.hpp"
#include "values/rocksdb_joining.hpp"

#include <sys/stat.h>

#include <algorithm>
#include <filesystem>
#include <mutex>
#include <shared_mutex>

namespace troupe {

namespace {

class rocksdb_store final : public value_store {
public:
  rocksdb_store(std::string directory, store_access access)
      : directory_(std::move(directory)), access_(access) {}
  rocksdb_store(const rocksdb_store&) = delete;
  rocksdb_store& operator=(const rocksdb_store&) = delete;
  ~rocksdb_store() override {
    db_.reset();
    if (std::error_code failed; owns_directory_) std::filesystem::remove_all(directory_, failed);
  }

  /// A directory without tables holds no value, whatever its other files say.
  result<void> open_existing() {
    const auto files = store_files_in(directory_);
    if (!files) return files.error();
    exists_ = std::ranges::any_of(*files, is_table_file);
    return exists_ ? reopen(rocksdb_tables::mode::read) : result<void>{};
  }

  result<void> list(const std::function<void(const listed_value&)>& visit) override {
    if (!db_) return without_database();
    // Each vector ascends, or is short: there are seldom any overlays or missing files.
    std::vector<number_range> whole, overlays, broken;
    for (const auto& table : db_->tables(table_kind::values))
      (!check_size(table) ? broken : table.is_overlay ? overlays : whole).push_back(table.numbers);
    auto next = whole.begin();
    return db_->scan(table_kind::sizes, {}, [&](std::uint64_t number, const rocksdb::Slice& size) {
      const auto has_it = [number](const number_range& one) { return one.contains(number); };
      next =
          std::find_if(next, whole.end(), [number](const number_range& one) { return one.last >= number; });
      const bool is_covered = (next != whole.end() && has_it(*next)) || std::ranges::any_of(overlays, has_it);
      visit({number, static_cast<std::uint32_t>(number_of_key(size)),
             is_covered && std::ranges::none_of(broken, has_it)});
      return true;
    });
  }

  result<blob> read(std::uint64_t number) override {
    const std::shared_lock lock{mutex_};
    if (auto open = db_ ? result<void>{} : without_database(); !open) return open.error();
    auto found = db_ ? db_->find(number) : std::optional<blob>{};
    if (!found) return found.error();
    if (!*found) return error{errc::corrupt, directory_ + ": no table has value " + std::to_string(number)};
    return **std::move(found);
  }

  result<void> allow_writes() override {
    if (db_ && db_->is_writable()) return {};
    if (access_ == store_access::read_only) return error{errc::inaccessible, directory_ + " is only read"};
    if (auto ready = prepare_directory(); !ready) return ready;
    if (auto opened = reopen(exists_ ? rocksdb_tables::mode::write : rocksdb_tables::mode::create); !opened)
      return opened;
    if (auto merged = merge_overlays(*db_); !merged) return merged;
    return join_small_tables(*db_);
  }

  result<void> write(std::span<const numbered_value> values) override {
    if (auto allowed = allow_writes(); !allowed || values.empty()) return allowed;
    // If the directory was removed, the open tables are the last copy, and their backup begins with a write.
    // Any failure of this call shows in that write.
    ::mkdir(directory_.c_str(), S_IRWXU);
    if (auto added = db_->add(values, true); !added) return added;
    if (auto merged = merge_overlays(*db_); !merged) return merged;
    return join_small_tables(*db_, {values.front().first, values.back().first});
  }

  result<void> erase(std::span<const std::uint64_t> numbers) override {
    if (auto allowed = allow_writes(); !allowed || numbers.empty()) return allowed;
    if (auto erased = erase_from(*db_, numbers); !erased) return erased;
    return join_small_tables(*db_, {numbers.front(), numbers.back()});
  }

  result<std::uint64_t> verify(std::uint64_t from, std::size_t bytes) override {
    if (!db_) return std::uint64_t{0};
    verification_credit_ += bytes;
    std::uint64_t next = 0;
    auto done = db_->scan(table_kind::values, {from}, [&](std::uint64_t number, const rocksdb::Slice& value) {
      if (bytes == 0) next = number;
      bytes -= std::min(bytes, value.size());
      return next == 0;
    });
    // Open tables do not notice what happens to their names or their metadata.
    const number_range range{from, next != 0 ? next : UINT64_MAX};
    if (done) done = db_->scan(table_kind::sizes, range, [](auto, const auto&) { return true; });
    for (const auto kind : {table_kind::values, table_kind::sizes})
      for (const auto& table : db_->tables(kind, range))
        if (done) done = check_metadata(table);
    if (done) done = verify_all_names();
    if (!done) return done.error();
    return next;
  }

  std::uint64_t disk_bytes() override { return db_ ? db_->disk_bytes() : 0; }

private:
  result<void> without_database() const {
    if (!exists_) return {};
    return error{errc::io_error, directory_ + " could not be opened again"};
  }

  result<void> reopen(rocksdb_tables::mode how) {
    const std::unique_lock lock{mutex_};
    if (db_) known_tables_ = db_->all_tables();
    db_.reset();
    auto opened = rocksdb_tables::open(directory_, how);
    auto outcome = opened ? result<void>{} : opened.error();
    // Reads go on with a full disk.
    if (!opened && how == rocksdb_tables::mode::write)
      opened = rocksdb_tables::open(directory_, rocksdb_tables::mode::read);
    if (!opened) return opened.error();
    db_ = *std::move(opened);
    exists_ = true;
    known_tables_ = {};
    return outcome;
  }

  result<void> prepare_directory() {
    if (access_ == store_access::temporary && !owns_directory_) {
      auto name = directory_ + "/troupe-values-XXXXXX";
      if (::mkdtemp(name.data()) == nullptr)
        return error{errc::inaccessible, directory_ + ": " + std::generic_category().message(errno)};
      const std::unique_lock lock{mutex_};
      directory_ = name;
      owns_directory_ = true;
    }
    auto files = store_files_in(directory_);
    if (!files) return files.error();
    if (auto hidden = make_private(*files); !hidden) return hidden;
    for (const auto& path : *files)
      if (!exists_ ||
          std::string_view{path}.substr(directory_.size() + 1).starts_with(unfinished_table_prefix))
        if (auto gone = real_file_system().remove(path); !gone) return gone;
    // Opening writes a new manifest, and a failed attempt would leave files behind.
    constexpr std::uint64_t bytes_for_opening = 64 << 10;
    if (free_bytes_in(directory_) < bytes_for_opening)
      return error{errc::disk_full, directory_ + ": there is no space for a new manifest"};
    return exists_ ? check_manifest() : result<void>{};
  }

  /// RocksDB takes some damage for the end of its manifest, and opening for writing would then remove the
  /// tables that the rest of it names.
  result<void> check_manifest() const {
    const auto on_disk = rocksdb_tables::open(directory_, rocksdb_tables::mode::inspect);
    if (!on_disk) return on_disk.error();
    if ((*on_disk)->all_tables() == (db_ ? db_->all_tables() : known_tables_)) return {};
    return error{errc::corrupt,
                 directory_ + ": the manifest (the file MANIFEST-*) no longer names the tables"};
  }

  /// Checks the manifest, and that every table exists. A large store does so less often, so that it takes
  /// about as long as reading the values.
  result<void> verify_all_names() {
    constexpr std::uint64_t cost_of_a_table = 4 << 10;
    const auto tables = db_->all_tables();
    if (tables.empty() || verification_credit_ < tables.size() * cost_of_a_table) return {};
    verification_credit_ = 0;
    for (const auto& table : tables)
      if (auto whole = check_size(table); !whole) return whole;
    return check_manifest();
  }

  std::string directory_;
  const store_access access_;
  bool owns_directory_ = false;
  bool exists_ = false;     ///< The directory has the database of this store.
  std::shared_mutex mutex_; ///< The writer takes it only to change what read() uses.
  std::unique_ptr<rocksdb_tables> db_;
  std::vector<table_file>
      known_tables_; ///< These are the tables of a database that could not be opened again.
  std::uint64_t verification_credit_ = 0;
};

} // namespace

result<std::unique_ptr<value_store>> open_rocksdb(const std::string& directory, store_access access) {
  auto store = std::make_unique<rocksdb_store>(directory, access);
  if (access == store_access::read_write || access == store_access::read_only)
    if (auto opened = store->open_existing(); !opened) return opened.error();
  return std::unique_ptr<value_store>{std::move(store)};
}

} // namespace troupe
