#pragma once

// A real directory and some values, for the tests of value stores.

#include "base/file.hpp"
#include "values/value_garbage.hpp"
#include "values/value_store.hpp"

#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>
#include <map>
#include <random>

namespace troupe::store_support {

using values = std::vector<numbered_value>;
using numbers = std::vector<std::uint64_t>;

/// Returns values that cannot be compressed, with numbers in this extent.
inline values values_in(std::uint64_t extent, std::size_t count, std::size_t size = 5'000) {
  std::mt19937_64 random{extent};
  values made;
  for (std::size_t i = 0; i < count; ++i) {
    std::string bytes(size, '\0');
    std::ranges::generate(bytes, [&] { return static_cast<char>(random()); });
    made.emplace_back(extent * value_extent_bytes + i * size, blob{bytes});
  }
  return made;
}

inline numbers numbers_of(std::span<const numbered_value> some) {
  numbers found;
  std::ranges::transform(some, std::back_inserter(found), &numbered_value::first);
  return found;
}

/// Returns the numbers that the store lists as present.
inline result<numbers> listed(value_store& store) {
  numbers found;
  const auto done = store.list([&](const listed_value& one) {
    if (one.has_file) found.push_back(one.number);
  });
  return done ? result<numbers>{found} : done.error();
}

inline bool has_all(value_store& store, std::span<const numbered_value> some) {
  return std::ranges::all_of(some, [&](const numbered_value& one) {
    const auto found = store.read(one.first);
    return found && *found == one.second;
  });
}

/// Runs one round of the background check.
inline result<void> verified(value_store& store) {
  for (std::uint64_t from = 0;;) {
    const auto next = store.verify(from, 1 << 20);
    if (!next) return next.error();
    from = *next;
    if (from == 0) return {};
  }
}

template <class T>
std::optional<errc> code_of(const result<T>& outcome) {
  return outcome ? std::nullopt : std::optional{outcome.error().code};
}

class in_directory : public testing::Test {
protected:
  in_directory() { EXPECT_NE(::mkdtemp(directory.data()), nullptr); }
  ~in_directory() override { std::filesystem::remove_all(directory); }

  /// Returns the content of each file by its path.
  std::map<std::string, std::string> files() const {
    std::map<std::string, std::string> all;
    for (const auto& one : std::filesystem::directory_iterator{directory}) {
      auto& content = all[one.path()] = std::string(one.file_size(), '\0');
      std::ifstream{one.path(), std::ios::binary}.read(content.data(), std::ssize(content));
    }
    return all;
  }
  static void flip_bit(const std::string& path, std::size_t offset, unsigned bit = 0) {
    std::fstream file{path, std::ios::binary | std::ios::in | std::ios::out};
    const auto byte = file.seekg(static_cast<std::streamoff>(offset)).get();
    EXPECT_TRUE(file.seekp(static_cast<std::streamoff>(offset)).put(static_cast<char>(byte ^ 1 << bit)));
  }
  /// Returns the file with the bytes of this value, and their offset.
  std::pair<std::string, std::size_t> place_of(const numbered_value& value) const {
    for (const auto& [path, content] : files())
      if (const auto at = content.find(value.second.view()); at != std::string::npos) return {path, at};
    ADD_FAILURE() << "no file has value " << value.first;
    return {};
  }
  void damage(const numbered_value& value) const {
    const auto [path, at] = place_of(value);
    flip_bit(path, at + 100);
  }

  std::string directory = testing::TempDir() + "troupe-store-XXXXXX";
};

} // namespace troupe::store_support
