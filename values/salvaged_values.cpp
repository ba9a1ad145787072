#include "values/salvaged_values.hpp"

#include "base/file.hpp"
#include "values/rocksdb_tables.hpp"
#include "values/value_garbage.hpp"

#include <rocksdb/sst_file_reader.h>

#include <deque>
#include <random>

namespace troupe {

namespace {

bool is_value(const blob& bytes, const value_reference& wanted) {
  return bytes.size() == wanted.size && bytes.checksum() == wanted.checksum;
}

} // namespace

/// The tables of values in a directory. Leftovers of interrupted work may overlap the others, and may have
/// other values under the same numbers, so the checksum decides.
class salvaged_values::table_set {
public:
  explicit table_set(std::map<std::string, std::string>& damage) : damage_(damage) {}

  result<void> add_all_in(const std::string& directory) {
    const auto paths = store_files_in(directory);
    if (!paths) return paths.error().code == errc::not_found ? result<void>{} : paths.error();
    for (const auto& path : *paths)
      if (is_table_file(path))
        if (auto added = add(path); !added) return added;
    return {};
  }

  /// Returns an empty blob if no table has the value.
  result<blob> find(const value_reference& value) {
    const auto key = key_of_number(value.number);
    for (const auto* some : {&by_extent_[value.number / value_extent_bytes], &of_any_extent_})
      for (auto* one : *some) {
        if (!one->numbers.contains(value.number)) continue;
        if (auto opened = open(*one); !opened) return opened.error();
        if (!one->reader) continue;
        const std::unique_ptr<rocksdb::Iterator> at{one->reader->NewIterator({})};
        at->Seek(key);
        if (auto noted = note(*one, at->status()); !noted) return noted.error();
        if (!at->Valid() || at->key() != key) continue;
        if (blob bytes{at->value().ToStringView()}; is_value(bytes, value)) return bytes;
      }
    return blob{};
  }

private:
  static constexpr std::size_t open_tables_max = 128;
  struct table {
    std::string path;
    number_range numbers = {};
    std::unique_ptr<rocksdb::SstFileReader> reader = {};
  };

  result<void> add(const std::string& path) {
    auto& one = all_.emplace_back(table{path});
    if (auto opened = open(one); !opened || !one.reader) return opened;
    if (one.reader->GetTableProperties()->column_family_name != rocksdb::kDefaultColumnFamilyName) return {};
    // If its first or last block is damaged, that end of the range stays open.
    std::unique_ptr<rocksdb::Iterator> at{one.reader->NewIterator({})};
    at->SeekToFirst();
    if (at->Valid())
      one.numbers.first = number_of_key(at->key());
    else if (at->status().ok())
      return {}; // it has only deletions
    at.reset(one.reader->NewIterator({}));
    at->SeekToLast();
    if (at->Valid()) one.numbers.last = number_of_key(at->key());
    const auto extent = one.numbers.first / value_extent_bytes;
    (extent == one.numbers.last / value_extent_bytes ? by_extent_[extent] : of_any_extent_).push_back(&one);
    return {};
  }

  /// Leaves the reader null if the table is damaged.
  result<void> open(table& one) {
    if (one.reader) return {};
    if (open_.size() == open_tables_max) {
      open_.front()->reader.reset();
      open_.pop_front();
    }
    auto reader = std::make_unique<rocksdb::SstFileReader>(options_);
    if (const auto status = reader->Open(one.path); !status.ok()) return note(one, status);
    one.reader = std::move(reader);
    open_.push_back(&one);
    return {};
  }

  /// Records damage, which includes a sector that cannot be read. Other errors say nothing about the values.
  result<void> note(const table& one, const rocksdb::Status& status) {
    auto read = result_of(status, one.path);
    if (read || !is_disk_in_doubt(read.error())) return read;
    damage_.try_emplace(one.path, read.error().detail);
    return {};
  }

  std::map<std::string, std::string>& damage_;
  const rocksdb::Options options_ = rocksdb_options();
  std::deque<table> all_;
  std::map<std::uint64_t, std::vector<table*>> by_extent_;
  std::vector<table*> of_any_extent_;
  std::deque<table*> open_;
};

salvaged_values::salvaged_values(std::string directory) : directory_(std::move(directory)) {
  std::random_device device;
  marker_ = "lost value " + std::to_string(device()) + "-" + std::to_string(device());
}

salvaged_values::~salvaged_values() = default;

result<blob> salvaged_values::restore(const value_reference& value) {
  const std::lock_guard lock{mutex_};
  restored_.push_back(value);
  unread_numbers_.insert(value.number);
  if (handles_++ == 0) self_ = shared_from_this();
  return value_handle::make(*this, value, 0);
}

void salvaged_values::release(const value_handle& handle) noexcept {
  std::shared_ptr<salvaged_values> last; // is destroyed after the lock
  const std::lock_guard lock{mutex_};
  unread_numbers_.erase(handle.number);
  if (--handles_ == 0) last = std::move(self_);
}

std::vector<value_reference> salvaged_values::unread() {
  const std::lock_guard lock{mutex_};
  std::vector<value_reference> found;
  for (const auto& value : restored_)
    if (unread_numbers_.contains(value.number)) found.push_back(value);
  return found;
}

void salvaged_values::suggest(std::vector<blob> candidates) {
  const std::lock_guard lock{mutex_};
  candidates_ = std::move(candidates);
}

void salvaged_values::use_copies(const std::multimap<std::uint64_t, blob>& by_number) {
  const std::lock_guard lock{mutex_};
  copies_ = by_number;
}

result<blob> salvaged_values::read(const value_reference& value, value_use) {
  const std::lock_guard lock{mutex_};
  if (!tables_) {
    auto listed = std::make_unique<table_set>(damage_);
    if (auto added = listed->add_all_in(directory_); !added) return added.error();
    tables_ = std::move(listed);
  }
  unread_numbers_.erase(value.number);
  auto found = tables_->find(value);
  if (!found || !found->empty()) return found;
  // The other pool may have lost its copy too, and then gives a stand-in.
  for (auto [copy, end] = copies_.equal_range(value.number); copy != end; ++copy)
    if (auto bytes = copy->second.loaded(); is_value(bytes, value)) return bytes;
  if (!gives_stand_ins_)
    return error{errc::io_error,
                 directory_ + ": a value can no longer be read; copy the directory to another disk"};
  ++failed_reads_;
  for (const auto& candidate : candidates_)
    if (is_value(candidate, value)) return candidate;
  ++stand_ins_;
  auto stand_in = "{\"" + marker_ + "\":0}";
  stand_in.resize(std::max<std::size_t>(stand_in.size(), value.size), ' ');
  return blob{stand_in};
}

} // namespace troupe
