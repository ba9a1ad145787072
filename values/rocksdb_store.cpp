// Numbers only grow, so each flush is a table that RocksDB moves to the last level without rewriting it. A
// second column family has the sizes alone, so that a start can list the numbers without reading values.

#include "values/value_store.hpp"

#include <boost/endian/arithmetic.hpp>
#include <rocksdb/db.h>
#include <rocksdb/table.h>

#include <algorithm>
#include <csignal>
#include <cstring>
#include <filesystem>
#include <mutex>
#include <shared_mutex>

namespace troupe {

namespace {

/// Big-endian, so that keys sort as their numbers do.
std::string key_of_number(std::uint64_t number) {
  const boost::endian::big_uint64_t ordered = number;
  return {reinterpret_cast<const char*>(ordered.data()), sizeof ordered};
}

std::uint64_t number_of_key(const rocksdb::Slice& key) {
  boost::endian::big_uint64_t ordered = 0;
  std::memcpy(ordered.data(), key.data(), std::min(key.size(), sizeof ordered));
  return ordered;
}

/// Every failure also comes back as a status, and a log file would need space on a full disk.
struct silent_logger final : rocksdb::Logger {
  using Logger::Logv;
  void Logv(const char*, va_list) override {} // NOLINT(readability-identifier-naming)
};

rocksdb::Options rocksdb_options() {
  rocksdb::Options o;
  o.create_missing_column_families = o.atomic_flush = true;
  o.avoid_flush_during_shutdown = true;
  o.allow_fallocate = false;
  o.info_log = std::make_shared<silent_logger>();
  o.stats_dump_period_sec = o.stats_persist_period_sec = 0;
  o.max_open_files = value_store_descriptors;
  o.max_file_opening_threads = 1;
  o.max_manifest_file_size = 16 << 20;
  o.bytes_per_sync = 1 << 20; // one large sync would delay those of the log
  o.num_levels = 2;
  o.level0_file_num_compaction_trigger = 1;
  o.compression = rocksdb::kZSTD;
  o.compression_opts.level = 1;
  rocksdb::BlockBasedTableOptions table;
  table.no_block_cache = true; // the tables' indexes then stay in memory, and a value costs one read
  o.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  o.env->SetAllowNonOwnerAccess(false);
  return o;
}

class rocksdb_store final : public value_store {
public:
  rocksdb_store(std::string directory, store_access access)
      : directory_(std::move(directory)), access_(access) {}
  rocksdb_store(const rocksdb_store&) = delete;
  rocksdb_store& operator=(const rocksdb_store&) = delete;
  ~rocksdb_store() override {
    close();
    if (std::error_code failed; owns_directory_) std::filesystem::remove_all(directory_, failed);
  }

  /// Also after a failed write, from which RocksDB does not always resume. Reads go on with a full disk.
  result<void> reopen() {
    const std::unique_lock lock{mutex_};
    if (access_ == store_access::temporary && !owns_directory_) {
      auto name = directory_ + "/troupe-values-XXXXXX";
      if (::mkdtemp(name.data()) == nullptr)
        return error{errc::inaccessible, directory_ + ": " + std::generic_category().message(errno)};
      directory_ = name;
      owns_directory_ = true;
    }
    const auto status = open(access_ != store_access::read_only);
    is_writable_ = status.ok();
    if (!status.ok() && checked(status).error().code == errc::disk_full)
      open(false).PermitUncheckedError(); // `status` is the cause
    return checked(status);
  }
  bool is_open() const { return db_ != nullptr; }

  result<void> list(const std::function<void(std::uint64_t, std::uint32_t)>& visit) override {
    return reading([&] {
      const std::unique_ptr<rocksdb::Iterator> at{db_->NewIterator({}, sizes())};
      for (at->SeekToFirst(); at->Valid(); at->Next())
        visit(number_of_key(at->key()), static_cast<std::uint32_t>(number_of_key(at->value())));
      return at->status();
    });
  }

  result<blob> read(std::uint64_t number) override {
    blob value;
    const auto done = reading([&] {
      rocksdb::PinnableSlice found;
      auto status = db_->Get({}, families_.front(), key_of_number(number), &found);
      value = blob{found.ToStringView()};
      return status;
    });
    if (!done) return done.error();
    return value;
  }

  result<void> write(std::span<const numbered_value> values) override {
    return change(values, [this](rocksdb::WriteBatch& batch, const numbered_value& one) {
      const auto key = key_of_number(one.first);
      const auto status = batch.Put(key, one.second.view());
      return status.ok() ? batch.Put(sizes(), key, key_of_number(one.second.size())) : status;
    });
  }

  result<void> erase(std::span<const std::uint64_t> numbers) override {
    auto done = change(numbers, [this](rocksdb::WriteBatch& batch, std::uint64_t number) {
      const auto status = batch.Delete(key_of_number(number));
      return status.ok() ? batch.Delete(sizes(), key_of_number(number)) : status;
    });
    if (!done) return done;
    const auto first = key_of_number(numbers.front()), last = key_of_number(numbers.back());
    const rocksdb::Slice from{first}, to{last};
    done = checked(db_->CompactRange({}, &from, &to));
    is_writable_ = done.has_value();
    return done;
  }

  result<std::uint64_t> verify(std::uint64_t from, std::size_t bytes) override {
    const auto done = reading([&] {
      const std::unique_ptr<rocksdb::Iterator> at{db_->NewIterator({})};
      for (at->Seek(key_of_number(from)); at->Valid() && bytes > 0; at->Next())
        bytes -= std::min(bytes, at->value().size());
      from = at->Valid() ? number_of_key(at->key()) : 0;
      return at->status();
    });
    if (!done) return done.error();
    return from;
  }

  std::uint64_t disk_bytes() override {
    const std::shared_lock lock{mutex_};
    std::uint64_t bytes = 0;
    return db_ && db_->GetAggregatedIntProperty(rocksdb::DB::Properties::kLiveSstFilesSize, &bytes) ? bytes
                                                                                                    : 0;
  }

private:
  rocksdb::ColumnFamilyHandle* sizes() const { return families_.back(); }

  result<void> checked(const rocksdb::Status& status) const {
    if (status.ok()) return {};
    const auto text = status.ToString();
    // RocksDB has no codes for these.
    const auto says = [&](int number) { return text.ends_with(std::generic_category().message(number)); };
    return error{status.IsNoSpace() || status.IsCompactionTooLarge() || says(EDQUOT) ? errc::disk_full
                 : says(EACCES) || says(EROFS)                                       ? errc::inaccessible
                 : status.IsIOError()                                                ? errc::io_error
                                                                                     : errc::corrupt,
                 directory_ + ": " + text};
  }

  void close() {
    for (auto* family : std::exchange(families_, {}))
      delete family;
    db_.reset();
  }

  rocksdb::Status open(bool for_writing) {
    close();
    // RocksDB starts its threads here, and they must not take the program's signals.
    sigset_t all, former;
    ::sigfillset(&all);
    ::pthread_sigmask(SIG_BLOCK, &all, &former);
    auto options = rocksdb_options();
    // A new database would remove the tables of one that has lost its file CURRENT.
    std::vector<std::string> names;
    options.create_if_missing =
        options.env->GetChildren(directory_, &names).ok() &&
        std::ranges::none_of(names, [](const auto& name) { return name.ends_with(".sst"); });
    const std::vector<rocksdb::ColumnFamilyDescriptor> wanted{{rocksdb::kDefaultColumnFamilyName, options},
                                                              {"sizes", options}};
    rocksdb::DB* db = nullptr;
    auto status = for_writing ? rocksdb::DB::Open(options, directory_, wanted, &families_, &db)
                              : rocksdb::DB::OpenForReadOnly(options, directory_, wanted, &families_, &db);
    db_.reset(db);
    ::pthread_sigmask(SIG_SETMASK, &former, nullptr);
    return status;
  }

  result<void> reading(const std::function<rocksdb::Status()>& read) {
    const std::shared_lock lock{mutex_};
    return checked(db_ ? read() : rocksdb::Status::IOError("it could not be opened again"));
  }

  template <class Item, class Add>
  result<void> change(std::span<const Item> items, Add add) {
    if (auto opened = is_writable_ ? result<void>{} : reopen(); !opened) return opened;
    rocksdb::WriteOptions unlogged;
    unlogged.disableWAL = true;
    rocksdb::WriteBatch batch;
    rocksdb::Status status;
    for (auto item = items.begin(); item != items.end() && status.ok(); ++item, batch.Clear())
      if (status = add(batch, *item); status.ok()) status = db_->Write(unlogged, &batch);
    if (status.ok()) status = db_->Flush({}, families_);
    is_writable_ = status.ok();
    return checked(status);
  }

  std::string directory_;
  store_access access_;
  bool owns_directory_ = false;
  bool is_writable_ = false;
  std::shared_mutex mutex_; ///< the writer takes it only to replace `db_`
  std::unique_ptr<rocksdb::DB> db_;
  std::vector<rocksdb::ColumnFamilyHandle*> families_;
};

} // namespace

result<std::unique_ptr<value_store>> open_rocksdb(const std::string& directory, store_access access) {
  auto store = std::make_unique<rocksdb_store>(directory, access);
  if (access != store_access::temporary)
    if (auto opened = store->reopen(); !store->is_open()) return opened.error();
  return std::unique_ptr<value_store>{std::move(store)};
}

} // namespace troupe
