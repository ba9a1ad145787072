#pragma once

// The encodings of a saved text index (docs/internals/formats.md), on top of a file of checksummed blocks.

#include "search/documents/block_file.hpp"
#include "search/documents/pace.hpp"
#include "search/documents/varint.hpp"

#include <span>
#include <string>
#include <utility>

namespace troupe::search {

/// Writes to a block_writer, which the caller finishes and checks for errors. Only may_pause() reports work
/// to the pace.
class index_writer {
public:
  index_writer(block_writer& out, pace pacing) : out_(out), pacing_(pacing) {}

  void bytes(const void* data, std::size_t size) {
    out_.bytes(data, size);
    work_ += size + 10;
  }
  /// Writes the bytes of `v` as they are in memory.
  template <class T>
  void value(T v) {
    bytes(&v, sizeof v);
  }
  /// Writes a varint.
  void number(std::uint64_t v) {
    if (v < 0x80) return value(static_cast<std::uint8_t>(v));
    std::uint8_t encoded[varint_bytes_max];
    bytes(encoded, static_cast<std::size_t>(write_varint(encoded, v) - encoded));
  }
  /// Writes the length as a varint, and then the bytes.
  void text(std::string_view t) {
    number(t.size());
    bytes(t.data(), t.size());
  }
  /// Reports the work since the last call, plus `other_work`, to the pace, which may pause the save.
  /// Documents may be put and erased during this call, so hold no pointer into the index across it.
  void may_pause(std::size_t other_work = 0) { pacing_.spend(std::exchange(work_, 0) + other_work); }

private:
  block_writer& out_;
  pace pacing_;
  std::size_t work_ = 0;
};

/// Reads what an index_writer has written. After a failure it still returns values within the bounds that
/// were asked for, so the caller may check failed() later.
class index_reader {
public:
  index_reader(block_reader& in, pace pacing) : in_(in), pacing_(pacing) {}

  void bytes(void* data, std::size_t size) {
    in_.bytes(data, size);
    pacing_.spend(size + 40);
  }
  template <class T>
  T value() {
    return in_.value<T>();
  }
  /// Reads a varint. If it is malformed or above `most`, the reader fails and 0 is returned.
  std::uint64_t number(std::uint64_t most = UINT64_MAX) {
    std::uint64_t v = 0;
    for (unsigned shift = 0; shift < 64; shift += 7) {
      const auto byte = in_.value<std::uint8_t>();
      v |= std::uint64_t{byte & 0x7FU} << shift;
      if (byte < 0x80) return require(v <= most, "a number is too large") ? v : 0;
    }
    in_.refuse("a number does not end");
    return 0;
  }
  /// Reads the number of items that follow, each of at least `least_bytes`. If the rest of the file cannot
  /// hold that many, the reader fails and 0 is returned.
  std::uint32_t count(std::size_t least_bytes) {
    return static_cast<std::uint32_t>(
        number(std::min<std::uint64_t>(count_max(least_bytes), UINT32_MAX - 1)));
  }
  /// Returns how many items of this size the rest of the file can hold at most.
  std::uint64_t count_max(std::size_t least_bytes) const { return in_.remaining_max() / least_bytes; }
  /// Reads a text, which is valid until the next call of this function.
  std::string_view text() {
    text_.resize(count(1));
    bytes(text_.data(), text_.size());
    return text_;
  }

  /// Returns `holds`. If it is false, marks the file as damaged, with the reason `otherwise`.
  bool require(bool holds, const char* otherwise) {
    if (!holds) [[unlikely]]
      in_.refuse(otherwise);
    return holds;
  }
  bool failed() const { return in_.failed(); }
  const pace& pacing() const { return pacing_; }

private:
  block_reader& in_;
  pace pacing_;
  std::string text_;
};

/// Reads varints with bounds checks, to validate bytes from a file before the unchecked read_varint() gets
/// them.
class checked_varints {
public:
  explicit checked_varints(std::span<const std::uint8_t> bytes)
      : at_(bytes.data()), end_(bytes.data() + bytes.size()) {}

  /// Returns the next varint. Fails and returns 0 if it is missing, cut off, or longer than five bytes.
  std::uint64_t next() {
    if (at_ != end_ && *at_ < 0x80) return *at_++;
    return longer();
  }
  bool failed() const { return failed_; }
  /// Returns whether all bytes have been read without a failure.
  bool is_at_end() const { return !failed_ && at_ == end_; }

private:
  /// Does the work of next() unless a varint of one byte follows. After a failure no bytes are left.
  std::uint64_t longer() {
    std::uint64_t v = 0;
    for (unsigned shift = 0; shift < 35 && at_ != end_; shift += 7) {
      v |= std::uint64_t{*at_ & 0x7FU} << shift;
      if (*at_++ < 0x80) return v;
    }
    at_ = end_;
    failed_ = true;
    return 0;
  }

  const std::uint8_t* at_;
  const std::uint8_t* end_;
  bool failed_ = false;
};

/// Hashes a number. Comparing the sums of such hashes checks whether two sets of numbers are equal.
inline std::uint64_t scattered(std::uint32_t number) {
  const auto v = (number + std::uint64_t{1}) * 0x9E3779B97F4A7C15U;
  return v ^ v >> 29;
}

} // namespace troupe::search
