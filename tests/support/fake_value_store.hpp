#pragma once

// A value_store with one file for each value, so that it shares the faults of a simulated disk. Reads come
// from memory, and so an observer may look at a node without touching its disk.

#include "base/file.hpp"
#include "values/value_store.hpp"

#include <map>

namespace troupe {

class fake_value_store final : public value_store {
public:
  fake_value_store(file_system& disk, std::string directory)
      : disk_(disk), directory_(std::move(directory)) {}

  static auto opener(file_system& disk) {
    return [&disk](const std::string& directory, store_access) -> result<std::unique_ptr<value_store>> {
      return std::unique_ptr<value_store>{std::make_unique<fake_value_store>(disk, directory)};
    };
  }

  result<void> list(const std::function<void(std::uint64_t, std::uint32_t)>& visit) override {
    const auto names = disk_.list(directory_);
    if (!names) return names.error();
    for (const auto& name : *names) {
      const auto in = disk_.open(directory_ + "/" + name, open_mode::read);
      const auto size = in ? (*in)->size() : in.error();
      if (!size) return size.error();
      std::string bytes(std::max<std::uint64_t>(*size, 1), '\0'); // a power cut may leave an empty file
      if (auto got = (*in)->read(0, bytes.data(), bytes.size()); !got) return got.error();
      values_[std::stoull(name)] = blob{bytes};
    }
    for (const auto& [number, value] : values_)
      visit(number, static_cast<std::uint32_t>(value.size()));
    return {};
  }
  result<blob> read(std::uint64_t number) override {
    if (!values_.contains(number)) return error{errc::corrupt, path_of(number) + " is missing"};
    return blob{values_[number].view()};
  }
  result<void> write(std::span<const numbered_value> values) override {
    for (const auto& [number, value] : values) {
      const auto out = disk_.open(path_of(number), open_mode::replace);
      if (auto done = out ? (*out)->write(0, value.view()) : out.error(); !done) return done;
      if (auto done = (*out)->sync(); !done) return done;
    }
    if (auto done = disk_.sync_folder(directory_); !done) return done;
    values_.insert(values.begin(), values.end());
    return {};
  }
  result<void> erase(std::span<const std::uint64_t> numbers) override {
    for (const auto number : numbers) {
      values_.erase(number);
      if (auto gone = disk_.remove(path_of(number)); !gone && gone.error().code != errc::not_found)
        return gone;
    }
    return disk_.sync_folder(directory_);
  }
  result<std::uint64_t> verify(std::uint64_t, std::size_t) override { return std::uint64_t{0}; }
  std::uint64_t disk_bytes() override { return 0; }

private:
  std::string path_of(std::uint64_t number) const { return directory_ + "/" + std::to_string(number); }

  file_system& disk_;
  std::string directory_;
  std::map<std::uint64_t, blob> values_;
};

} // namespace troupe
