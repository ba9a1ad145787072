#include "values/rocksdb_tables.hpp"

#include "base/file.hpp"

#include <rocksdb/compaction_filter.h>
#include <rocksdb/convenience.h>
#include <rocksdb/sst_file_reader.h>
#include <rocksdb/sst_file_writer.h>

#include <algorithm>
#include <csignal>
#include <filesystem>

namespace troupe {

// NOLINTBEGIN(readability-identifier-naming)
class rocksdb_tables::erasing_filter final : public rocksdb::CompactionFilter {
public:
  const char* Name() const override { return "troupe"; }
  bool Filter(int, const rocksdb::Slice& key, const rocksdb::Slice&, std::string*, bool*) const override {
    return std::ranges::binary_search(erased, number_of_key(key));
  }

  std::span<const std::uint64_t> erased;
};
// NOLINTEND(readability-identifier-naming)

rocksdb_tables::rocksdb_tables(std::string directory)
    : directory_(std::move(directory)), filter_(std::make_unique<erasing_filter>()) {}

rocksdb_tables::~rocksdb_tables() {
  for (auto* one : families_)
    delete one;
}

result<std::unique_ptr<rocksdb_tables>> rocksdb_tables::open(const std::string& directory, mode how) {
  // RocksDB starts idle threads here, and they must not take the program's signals.
  sigset_t all, former;
  ::sigfillset(&all);
  ::pthread_sigmask(SIG_BLOCK, &all, &former);
  std::unique_ptr<rocksdb_tables> made{new rocksdb_tables{directory}};
  auto options = made->options_;
  options.compaction_filter = made->filter_.get();
  options.create_if_missing = how == mode::create;
  if (how == mode::inspect) options.max_open_files = 20; // the least that RocksDB takes
  made->is_writable_ = how == mode::write || how == mode::create;
  const std::vector<rocksdb::ColumnFamilyDescriptor> wanted{{rocksdb::kDefaultColumnFamilyName, options},
                                                            {"sizes", options}};
  rocksdb::DB* db = nullptr;
  const auto status = made->is_writable_
                          ? rocksdb::DB::Open(options, directory, wanted, &made->families_, &db)
                          : rocksdb::DB::OpenForReadOnly(options, directory, wanted, &made->families_, &db);
  made->db_.reset(db);
  ::pthread_sigmask(SIG_SETMASK, &former, nullptr);
  if (status.ok()) return made;
  auto why = result_of(status, directory).error();
  if (why.code == errc::corrupt)
    why.detail = "the manifest of the values (the files CURRENT and MANIFEST-*) is damaged: " + why.detail;
  return why;
}

std::uint64_t rocksdb_tables::disk_bytes() const {
  std::uint64_t bytes = 0;
  return db_->GetAggregatedIntProperty(rocksdb::DB::Properties::kLiveSstFilesSize, &bytes) ? bytes : 0;
}

std::vector<table_file> rocksdb_tables::tables(table_kind kind, number_range range) const {
  rocksdb::ColumnFamilyMetaData all;
  db_->GetColumnFamilyMetaData(family(kind), &all);
  std::vector<table_file> found;
  for (const auto& level : all.levels) {
    for (const auto& file : level.files)
      if (const number_range numbers{number_of_key(file.smallestkey), number_of_key(file.largestkey)};
          numbers.overlaps(range))
        found.push_back({directory_ + "/" + file.relative_filename, numbers, file.size, level.level == 0});
    if (level.level == 0) std::ranges::reverse(found);
  }
  return found;
}

std::vector<table_file> rocksdb_tables::all_tables() const {
  auto all = tables(table_kind::values);
  std::ranges::move(tables(table_kind::sizes), std::back_inserter(all));
  return all;
}

bool rocksdb_tables::has_overlays() const {
  return std::ranges::any_of(families_, [this](auto* one) {
    std::string count;
    return db_->GetProperty(one, rocksdb::DB::Properties::kNumFilesAtLevelPrefix + "0", &count) &&
           count != "0";
  });
}

result<std::optional<blob>> rocksdb_tables::find(std::uint64_t number) const {
  rocksdb::PinnableSlice found;
  const auto status = db_->Get({}, family(table_kind::values), key_of_number(number), &found);
  if (status.IsNotFound()) return std::optional<blob>{};
  if (!status.ok()) return result_of(status, directory_).error();
  return std::optional{blob{found.ToStringView()}};
}

result<void>
rocksdb_tables::scan(table_kind kind, number_range range,
                     const std::function<bool(std::uint64_t, const rocksdb::Slice&)>& visit) const {
  // With the bound, damage in a later table does not concern this range.
  const auto end = key_of_number(range.last) + '\0';
  const rocksdb::Slice bound{end};
  rocksdb::ReadOptions options;
  options.iterate_upper_bound = &bound;
  // There are none. While it looks for them, RocksDB 7.8 takes a failed read at the beginning of a table for
  // the end of the data, and reports no error.
  options.ignore_range_deletions = true;
  const std::unique_ptr<rocksdb::Iterator> at{db_->NewIterator(options, family(kind))};
  for (at->Seek(key_of_number(range.first)); at->Valid() && visit(number_of_key(at->key()), at->value());)
    at->Next();
  return result_of(at->status(), directory_);
}

result<void> rocksdb_tables::write_table(table_kind kind, const std::string& path,
                                         std::span<const numbered_value> values) {
  rocksdb::SstFileWriter writer{rocksdb::EnvOptions{options_}, options_, family(kind),
                                /*invalidate_page_cache=*/false};
  auto status = writer.Open(path);
  for (auto one = values.begin(); one != values.end() && status.ok(); ++one)
    status = kind == table_kind::values
                 ? writer.Put(key_of_number(one->first), one->second.view())
                 : writer.Put(key_of_number(one->first), key_of_number(one->second.size()));
  return result_of(status.ok() ? writer.Finish() : status, directory_);
}

result<void> rocksdb_tables::add(std::span<const numbered_value> values, bool with_sizes) {
  std::vector<rocksdb::IngestExternalFileArg> added;
  result<void> done;
  for (const auto kind : {table_kind::values, table_kind::sizes}) {
    if (!done || (kind == table_kind::sizes && !with_sizes)) break;
    auto& one = added.emplace_back();
    one.column_family = family(kind);
    one.external_files = {directory_ + "/" + std::string{unfinished_table_prefix} + family(kind)->GetName()};
    one.options.move_files = true;
    one.options.write_global_seqno = false; // it would change the file without updating a checksum
    done = write_table(kind, one.external_files.front(), values);
  }
  if (done) done = result_of_change(db_->IngestExternalFiles(added));
  if (done) return done;
  for (const auto& one : added)
    if (auto gone = real_file_system().remove(one.external_files.front());
        !gone && gone.error().code != errc::not_found)
      return gone;
  return done;
}

result<void> rocksdb_tables::remove(table_kind kind, std::span<const table_file> tables) {
  std::vector<std::string> keys;
  for (const auto& table : tables)
    keys.insert(keys.end(), {key_of_number(table.numbers.first), key_of_number(table.numbers.last)});
  const std::vector<rocksdb::Slice> bounds(keys.begin(), keys.end());
  std::vector<rocksdb::RangePtr> ranges;
  for (std::size_t i = 0; i < bounds.size(); i += 2)
    ranges.emplace_back(&bounds[i], &bounds[i + 1]);
  return result_of_change(
      rocksdb::DeleteFilesInRanges(db_.get(), family(kind), ranges.data(), ranges.size()));
}

/// A failure leaves the database writable: RocksDB removes the output, and replaces the manifest if it has
/// to.
result<void> rocksdb_tables::rewrite(table_kind kind, std::span<const table_file> tables,
                                     std::span<const std::uint64_t> erased) {
  std::vector<std::string> paths;
  std::ranges::transform(tables, std::back_inserter(paths), &table_file::path);
  rocksdb::CompactionOptions options;
  options.compression = options_.compression;
  filter_->erased = erased;
  const auto status = db_->CompactFiles(options, family(kind), paths, /*output_level=*/1);
  filter_->erased = {};
  return result_of(status, directory_);
}

result<void> rocksdb_tables::result_of_change(const rocksdb::Status& status) {
  if (status.IsIOError()) is_writable_ = false;
  return result_of(status, directory_);
}

result<void> check_size(const table_file& table) {
  std::error_code failed;
  const auto bytes = std::filesystem::file_size(table.path, failed);
  if (failed) return error{errc::corrupt, table.path + ": " + failed.message()};
  if (bytes == table.bytes) return {};
  return error{errc::corrupt, table.path + " has " + std::to_string(bytes) + " bytes instead of " +
                                  std::to_string(table.bytes)};
}

result<void> check_metadata(const table_file& table) {
  if (auto whole = check_size(table); !whole) return whole;
  rocksdb::SstFileReader reader{rocksdb_options()};
  if (auto opened = result_of(reader.Open(table.path), table.path); !opened) return opened;
  // No checksum covers this property, but the database refuses a table in which it is not zero.
  const auto properties = reader.GetTableProperties();
  const auto& named = properties->user_collected_properties;
  if (const auto found = named.find("rocksdb.external_sst_file.global_seqno");
      found != named.end() && found->second.find_first_not_of('\0') != std::string::npos)
    return error{errc::corrupt, table.path + ": its sequence number is damaged"};
  return {};
}

} // namespace troupe
