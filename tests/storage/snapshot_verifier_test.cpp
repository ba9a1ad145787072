// Verifying a snapshot file in parts.

#include "storage/snapshots/snapshot_verifier.hpp"

#include "tests/storage/snapshot_support.hpp"

#include <gtest/gtest.h>

namespace troupe::storage::testing::snapshot_verifier_tests {
namespace {

struct verified_snapshot : ::testing::Test {
  verified_snapshot() {
    prepare(disk);
    auto d = rich_state();
    d.apply(putting("large", std::string(200'000, 'x'))); // its frame is read in several pieces
    path = write_snapshot(disk, folder, d.m).value().path;
    intact = disk.content(path);
  }

  /// Returns the number of calls that it takes.
  result<std::size_t> verify(const std::string& content, std::size_t bytes_at_once) {
    disk.set_content(path, content);
    auto verifier = snapshot_verifier::open(disk, path);
    if (!verifier) return verifier.error();
    std::size_t calls = 0;
    for (; !verifier->is_done(); ++calls)
      if (auto ok = verifier->verify_next(bytes_at_once); !ok) return ok.error();
    return calls;
  }
  std::optional<errc> error_of(const std::string& content) {
    const auto done = verify(content, 1'000);
    return done ? std::nullopt : std::optional{done.error().code};
  }

  fault_file_system disk;
  std::string path;
  std::string intact;
};

TEST_F(verified_snapshot, is_read_in_parts_of_whole_frames) {
  EXPECT_EQ(verify(intact, intact.size()).value(), 1U);
  const auto frames = verify(intact, 1).value();
  EXPECT_GE(frames, 3U);
  EXPECT_LT(frames, 1'000U);
}

TEST_F(verified_snapshot, bit_flips_truncation_and_trailing_bytes_are_detected) {
  for (std::size_t at = 0; at < intact.size(); at += std::min(at, intact.size() - at) / 16 + 1) {
    auto flipped = intact;
    flipped[at] ^= 4;
    EXPECT_EQ(error_of(flipped), errc::corrupt) << at;
  }
  const std::size_t foot_bytes = 36;
  EXPECT_EQ(error_of(intact.substr(0, intact.size() - foot_bytes)), errc::corrupt);
  EXPECT_EQ(error_of(intact.substr(0, intact.size() / 2)), errc::corrupt);
  EXPECT_EQ(error_of(intact + "x"), errc::corrupt);
}

} // namespace
} // namespace troupe::storage::testing::snapshot_verifier_tests
