#include "values/rocksdb_files.hpp"

#include "base/file.hpp"
#include "values/value_store.hpp"

#include <boost/endian/arithmetic.hpp>
#include <rocksdb/file_system.h>
#include <rocksdb/listener.h>
#include <rocksdb/table.h>

#include <sys/resource.h>

#include <algorithm>
#include <cstring>
#include <filesystem>

namespace troupe {

namespace {

/// Every failure also comes back as a status, and a log file would need space on a full disk.
struct silent_logger final : rocksdb::Logger {
  using Logger::Logv;
  void Logv(const char*, va_list) override {} // NOLINT(readability-identifier-naming)
};

/// After a full disk, RocksDB's own recovery would wait on a thread until 64 MiB are free.
struct no_automatic_recovery final : rocksdb::EventListener {
  // NOLINTNEXTLINE(readability-identifier-naming)
  void OnErrorRecoveryBegin(rocksdb::BackgroundErrorReason, rocksdb::Status, bool* recovers) override {
    *recovers = false;
  }
};

/// Gives new files the permissions of the log. RocksDB 7.8 ignores Env::SetAllowNonOwnerAccess().
// NOLINTBEGIN(readability-identifier-naming)
class private_files final : public rocksdb::FileSystemWrapper {
public:
  private_files() : FileSystemWrapper(rocksdb::FileSystem::Default()) {}
  const char* Name() const override { return "troupe"; }

  rocksdb::IOStatus NewWritableFile(const std::string& path, const rocksdb::FileOptions& options,
                                    std::unique_ptr<rocksdb::FSWritableFile>* out,
                                    rocksdb::IODebugContext* debug) override {
    const auto created = create(path);
    return created.ok() ? target()->NewWritableFile(path, options, out, debug) : created;
  }
  rocksdb::IOStatus LockFile(const std::string& path, const rocksdb::IOOptions& options,
                             rocksdb::FileLock** out, rocksdb::IODebugContext* debug) override {
    const auto created =
        target()->FileExists(path, options, debug).ok() ? rocksdb::IOStatus::OK() : create(path);
    return created.ok() ? target()->LockFile(path, options, out, debug) : created;
  }
  /// RocksDB moves a new table by linking it and removing the old name. Not every file system has hard links,
  /// and after a crash the old name would lead to a table that is in use.
  rocksdb::IOStatus LinkFile(const std::string& from, const std::string& to,
                             const rocksdb::IOOptions& options, rocksdb::IODebugContext* debug) override {
    return target()->RenameFile(from, to, options, debug);
  }

private:
  static rocksdb::IOStatus create(const std::string& path) {
    const auto file = real_file_system().open(path, open_mode::replace);
    if (file) return rocksdb::IOStatus::OK();
    return file.error().code == errc::disk_full ? rocksdb::IOStatus::NoSpace(file.error().detail)
                                                : rocksdb::IOStatus::IOError(file.error().detail);
  }
};
// NOLINTEND(readability-identifier-naming)

/// Under a low limit of the process, connections take up to half of it, and the log needs some files too.
int open_tables_max() {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0) return value_store_descriptors;
  return static_cast<int>(std::min<rlim_t>(value_store_descriptors, limit.rlim_cur / 3));
}

bool is_store_file(std::string_view name) {
  const auto digits = name.find_first_not_of("0123456789");
  if (digits != 0 && digits != std::string_view::npos) {
    const auto ending = name.substr(digits);
    return ending == ".sst" || ending == ".log" || ending == ".dbtmp";
  }
  return name == "CURRENT" || name == "IDENTITY" || name == "LOCK" || name.starts_with("MANIFEST-") ||
         name.starts_with("OPTIONS-") || name.starts_with(unfinished_table_prefix);
}

} // namespace

std::string key_of_number(std::uint64_t number) {
  const boost::endian::big_uint64_t ordered = number;
  return {reinterpret_cast<const char*>(ordered.data()), sizeof ordered};
}

std::uint64_t number_of_key(const rocksdb::Slice& key) {
  boost::endian::big_uint64_t ordered = 0;
  std::memcpy(ordered.data(), key.data(), std::min(key.size(), sizeof ordered));
  return ordered;
}

rocksdb::Options rocksdb_options() {
  // It is never destroyed, because a store may be closed while the program exits.
  static auto* const env = rocksdb::NewCompositeEnv(std::make_shared<private_files>()).release();
  rocksdb::Options o;
  o.env = env;
  o.create_missing_column_families = true;
  o.disable_auto_compactions = true;
  o.listeners.push_back(std::make_shared<no_automatic_recovery>());
  // With these checks one damaged table would prevent every start and every later change, even if all its
  // values are garbage. Each read still verifies its checksums.
  o.paranoid_checks = false;
  o.skip_stats_update_on_db_open = true;
  o.allow_fallocate = false;
  o.info_log = std::make_shared<silent_logger>();
  o.stats_dump_period_sec = o.stats_persist_period_sec = 0;
  o.max_open_files = open_tables_max();
  o.max_file_opening_threads = 1;
  o.max_manifest_file_size = 16 << 20;
  o.bytes_per_sync = 1 << 20; // one large sync would delay those of the log
  o.num_levels = 2;
  o.compression = rocksdb::kZSTD;
  o.compression_opts.level = 1;
  rocksdb::BlockBasedTableOptions table;
  table.no_block_cache = true; // the tables' indexes then stay in memory, and a value costs one read
  o.table_factory.reset(rocksdb::NewBlockBasedTableFactory(table));
  return o;
}

result<void> result_of(const rocksdb::Status& status, const std::string& path) {
  if (status.ok()) return {};
  auto text = status.ToString();
  // RocksDB has no codes for these.
  const auto says = [&](int number) { return text.ends_with(std::generic_category().message(number)); };
  const auto code = status.IsNoSpace() || says(EDQUOT) || says(EMFILE) || says(ENFILE) ? errc::disk_full
                    : says(EACCES) || says(EPERM) || says(EROFS)                       ? errc::inaccessible
                    : status.IsIOError() && !says(ENOENT)                              ? errc::io_error
                                                                                       : errc::corrupt;
  if (says(EMFILE) || says(ENFILE)) text += open_files_advice;
  return error{code, text.find(path) == std::string::npos ? path + ": " + text : text};
}

result<std::vector<std::string>> store_files_in(const std::string& directory) {
  auto names = real_file_system().list(directory);
  if (!names) return names;
  std::erase_if(*names, [](const std::string& name) { return !is_store_file(name); });
  for (auto& name : *names)
    name.insert(0, directory + "/");
  return names;
}

bool is_table_file(std::string_view path) {
  return path.ends_with(".sst");
}

result<void> make_private(const std::vector<std::string>& paths) {
  namespace fs = std::filesystem;
  for (const auto& path : paths) {
    std::error_code failed;
    if ((fs::status(path, failed).permissions() & fs::perms::others_all) == fs::perms::none) continue;
    fs::permissions(path, fs::perms::others_all, fs::perm_options::remove, failed);
    // Only its owner can change a file, and some file systems have no permissions. The log is no more private
    // in such a directory.
    if (failed && failed != std::errc::operation_not_permitted && failed != std::errc::not_supported)
      return error{errc::inaccessible, path + ": change permissions: " + failed.message()};
  }
  return {};
}

std::uint64_t free_bytes_in(const std::string& directory) {
  std::uint64_t bytes = 0;
  return rocksdb::Env::Default()->GetFreeSpace(directory, &bytes).ok() ? bytes : UINT64_MAX;
}

} // namespace troupe
