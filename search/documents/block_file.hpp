#pragma once

// A file of blocks with checksums, for indexes that are saved beside the snapshots. docs/internals/formats.md
// gives the bytes. The content is derived data: a reader that cannot use the file builds the index again, so
// there is no repair.

#include "base/file.hpp"
#include "base/result.hpp"

#include <bit>
#include <cstdint>
#include <cstring>
#include <memory>
#include <string>
#include <string_view>
#include <type_traits>
#include <vector>

namespace troupe::search {

static_assert(std::endian::native == std::endian::little, "numbers are written as they are in memory");

/// Payload of one block.
inline constexpr std::size_t block_bytes_max = 256 * 1024;

/// The kind of a file, written at its beginning.
struct block_file_kind {
  std::string_view magic; ///< 8 bytes
  std::uint32_t version = 1;
};

/// The directory of a file.
std::string folder_of(const std::string& path);

/// Writes "<path>.tmp"; finish() syncs it and renames it to `path`. After an error every later call fails
/// with the same error, so callers need to check only finish(). A file that is not finished is removed.
class block_writer {
public:
  block_writer(file_system& disk, std::string path, block_file_kind kind);
  block_writer(const block_writer&) = delete;
  block_writer& operator=(const block_writer&) = delete;
  ~block_writer();

  void bytes(const void* data, std::size_t size) {
    if (size == 0 || size >= pending_.size() - filled_) return bytes_to_next_blocks(data, size);
    std::memcpy(pending_.data() + filled_, data, size);
    filled_ += size;
  }
  template <class T>
  void value(const T& v) {
    static_assert(std::is_trivially_copyable_v<T> && (std::is_arithmetic_v<T> || std::is_enum_v<T>));
    bytes(&v, sizeof v);
  }
  /// Writes a number below 65,536 as one byte, or from 255 on as that byte and two more.
  void small_count(std::size_t count) {
    value(static_cast<std::uint8_t>(std::min<std::size_t>(count, UINT8_MAX)));
    if (count >= UINT8_MAX) value(static_cast<std::uint16_t>(count));
  }
  bool failed() const { return !state_.has_value(); }
  result<void> finish();

private:
  void bytes_to_next_blocks(const void* data, std::size_t size);
  void flush(std::size_t least);

  file_system& disk_;
  std::string path_;
  std::unique_ptr<file> out_;
  std::string pending_ = std::string(block_bytes_max, '\0');
  std::size_t filled_ = 0; ///< of pending_
  std::uint64_t offset_ = 0;
  std::uint64_t blocks_ = 0;
  result<void> state_;
};

/// Reads what block_writer wrote. After an error, or past the end, reads return zeros and failed() is true:
/// callers check it before they use a number.
class block_reader {
public:
  /// errc::not_found; errc::corrupt; errc::foreign: another kind or version.
  static result<block_reader> open(file_system& disk, const std::string& path, block_file_kind kind);

  void bytes(void* data, std::size_t size) {
    if (size == 0 || size > block_.size() - taken_) return bytes_of_next_blocks(data, size);
    std::memcpy(data, block_.data() + taken_, size);
    taken_ += size;
  }
  template <class T>
  T value() {
    static_assert(std::is_arithmetic_v<T>);
    T v{};
    bytes(&v, sizeof v);
    return v;
  }
  std::uint32_t small_count() {
    const auto first = value<std::uint8_t>();
    return first < UINT8_MAX ? first : value<std::uint16_t>();
  }
  bool failed() const { return !state_.has_value(); }
  /// Upper bound of the bytes of payload that follow, to check counts in the file against.
  std::uint64_t remaining_max() const { return block_.size() - taken_ + (size_ - offset_); }
  /// Fails with errc::corrupt because of the content that was read.
  void refuse(std::string_view why);
  /// The first error; errc::corrupt as well when payload is left over.
  result<void> finish();

private:
  block_reader(std::unique_ptr<file> in, std::string path, std::uint64_t size);
  void bytes_of_next_blocks(void* data, std::size_t size);
  bool next_block();

  std::unique_ptr<file> in_;
  std::string path_;
  std::uint64_t size_ = 0;   ///< of the file
  std::uint64_t offset_ = 0; ///< of the next block
  std::uint64_t blocks_ = 0;
  std::string block_;
  std::size_t taken_ = 0;
  bool ended_ = false;
  result<void> state_;
};

} // namespace troupe::search
