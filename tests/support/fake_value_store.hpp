#pragma once

// A value_store with one file for each value, so that it shares the faults of a simulated disk. It passes the
// same contract test as RocksDB. Reads come from memory, so that an observer may look at a node without
// touching its disk; they show damage once a start or verify() has read the file.

#include "base/assert.hpp"
#include "base/checksum.hpp"
#include "base/file.hpp"
#include "values/value_garbage.hpp"
#include "values/value_store.hpp"

#include <algorithm>
#include <map>

namespace troupe {

class fake_value_store final : public value_store {
public:
  static auto opener(file_system& disk) {
    return
        [&disk](const std::string& directory, store_access access) -> result<std::unique_ptr<value_store>> {
          std::unique_ptr<fake_value_store> store{new fake_value_store{disk, directory, access}};
          if (access != store_access::replace)
            if (auto loaded = store->load(); !loaded) return loaded.error();
          return std::unique_ptr<value_store>{std::move(store)};
        };
  }

  result<void> list(const std::function<void(const listed_value&)>& visit) override {
    for (const auto& [number, value] : values_)
      visit({number, value.size});
    return {};
  }

  result<blob> read(std::uint64_t number) override {
    const auto found = values_.find(number);
    if (found == values_.end() || found->second.bytes.empty()) return damaged(number);
    return blob{found->second.bytes.view()};
  }

  result<void> allow_writes() override {
    if (access_ == store_access::read_only) return error{errc::inaccessible, directory_ + " is only read"};
    if (access_ != store_access::replace) return {};
    const auto names = disk_.list(directory_);
    if (!names) return names.error();
    for (const auto& name : *names)
      if (auto gone = disk_.remove(directory_ + "/" + name); !gone) return gone;
    if (auto synced = disk_.sync_folder(directory_); !synced) return synced;
    access_ = store_access::read_write;
    return {};
  }

  result<void> write(std::span<const numbered_value> values) override {
    TROUPE_ASSERT(std::ranges::is_sorted(values, {}, &numbered_value::first), "the numbers ascend");
    if (auto allowed = allow_writes(); !allowed) return allowed;
    for (const auto& [number, value] : values)
      if (auto written = write_file(number, value); !written) return written;
    if (auto done = disk_.sync_folder(directory_); !done) return done;
    for (const auto& [number, value] : values)
      values_[number] = {static_cast<std::uint32_t>(value.size()), value};
    return {};
  }

  result<void> erase(std::span<const std::uint64_t> numbers) override {
    TROUPE_ASSERT(std::ranges::is_sorted(numbers), "the numbers ascend");
    if (auto allowed = allow_writes(); !allowed || numbers.empty()) return allowed;
    if (auto possible = could_rewrite_neighbours(numbers); !possible) return possible;
    for (const auto number : numbers) {
      values_.erase(number);
      if (auto gone = disk_.remove(path_of(number)); !gone && gone.error().code != errc::not_found)
        return gone;
    }
    return disk_.sync_folder(directory_);
  }

  result<std::uint64_t> verify(std::uint64_t from, std::size_t bytes) override {
    auto next = values_.lower_bound(from);
    for (; next != values_.end() && bytes > 0; ++next) {
      const auto found = read_file(next->first);
      if (!found) return found.error();
      next->second.bytes = found->bytes;
      if (found->bytes.empty()) return damaged(next->first);
      bytes -= std::min(bytes, found->bytes.size());
    }
    return next == values_.end() ? 0 : next->first;
  }

  std::uint64_t disk_bytes() override {
    std::uint64_t bytes = 0;
    for (const auto& [number, value] : values_)
      bytes += value.size + checksum_bytes;
    return bytes;
  }

private:
  static constexpr std::uint32_t checksum_bytes = 10;
  struct stored {
    std::uint32_t size = 0;
    blob bytes; ///< They are empty if the file is damaged.
  };

  fake_value_store(file_system& disk, std::string directory, store_access access)
      : disk_(disk), directory_(std::move(directory)), access_(access) {}

  std::string path_of(std::uint64_t number) const { return directory_ + "/" + std::to_string(number); }
  error damaged(std::uint64_t number) const {
    return {errc::corrupt, path_of(number) + " is missing or damaged"};
  }
  static std::string with_checksum(std::string_view value) {
    return std::string{value} + std::to_string(1'000'000'000 + std::uint64_t{crc32c(value)});
  }

  result<void> load() {
    const auto names = disk_.list(directory_);
    if (!names) return names.error();
    for (const auto& name : *names) {
      auto found = read_file(std::stoull(name));
      if (!found) return found.error();
      values_[std::stoull(name)] = *std::move(found);
    }
    return {};
  }

  /// A power cut may leave a part of a file, which counts as a damaged value.
  result<stored> read_file(std::uint64_t number) {
    const auto in = disk_.open(path_of(number), open_mode::read);
    if (!in && in.error().code == errc::not_found) return stored{};
    const auto size = in ? (*in)->size() : in.error();
    if (!size) return size.error();
    std::string bytes(std::max<std::uint64_t>(*size, checksum_bytes + 1), '\0');
    if (auto got = (*in)->read(0, bytes.data(), bytes.size()); !got) return got.error();
    const auto value = std::string_view{bytes}.substr(0, bytes.size() - checksum_bytes);
    return stored{static_cast<std::uint32_t>(value.size()),
                  with_checksum(value) == bytes ? blob{value} : blob{}};
  }

  result<void> write_file(std::uint64_t number, const blob& value) {
    const auto out = disk_.open(path_of(number), open_mode::replace);
    if (auto done = out ? (*out)->write(0, with_checksum(value.view())) : out.error(); !done) return done;
    return (*out)->sync();
  }

  /// RocksDB may have joined all values of an extent in one table, and then has to copy those that stay.
  result<void> could_rewrite_neighbours(std::span<const std::uint64_t> numbers) {
    const auto first = numbers.front() / value_extent_bytes * value_extent_bytes;
    const auto end = (numbers.back() / value_extent_bytes + 1) * value_extent_bytes;
    std::uint64_t bytes = 0;
    for (auto one = values_.lower_bound(first); one != values_.lower_bound(end); ++one) {
      if (std::ranges::binary_search(numbers, one->first)) continue;
      if (one->second.bytes.empty()) return damaged(one->first);
      bytes += one->second.size;
    }
    const auto free = disk_.space(directory_);
    if (!free) return free.error();
    if (*free < bytes) return error{errc::disk_full, directory_ + ": no space to rewrite values"};
    return {};
  }

  file_system& disk_;
  std::string directory_;
  store_access access_;
  std::map<std::uint64_t, stored> values_;
};

} // namespace troupe
