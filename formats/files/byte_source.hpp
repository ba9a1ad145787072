#pragma once

// The bytes of a file, a pipe, standard input or a string.

#include "base/result.hpp"

#include <cstdint>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>

namespace troupe::files {

/// How much is read at once.
inline constexpr std::size_t chunk_bytes = std::size_t{64} << 10;

/// Bytes that are made from those of a file, as by unpacking. The functions are those of byte_source, but
/// size() and position() count the bytes of the file.
class byte_stream {
public:
  virtual ~byte_stream() = default;
  virtual result<bool> read_some(std::string& into, std::size_t bytes) = 0;
  virtual result<void> rewind() = 0;
  virtual std::uint64_t size() const = 0;
  virtual std::uint64_t position() const = 0;
};

/// Every error is a sentence that begins with name(). One thread at a time.
class byte_source {
public:
  /// Every path names a file, also "-". Pipes and devices are files too.
  static result<byte_source> open(const std::string& path);
  /// For an argument of a command. "-" is standard input, whatever it is. Empty: standard input if it is a
  /// pipe, a socket or a file. Anything else then means that the argument `missing` was forgotten: a
  /// terminal, /dev/null, or a closed descriptor. Only one argument of a process may name standard input.
  static result<byte_source> open_argument(const std::string& path, const std::string& missing);
  static byte_source of_bytes(std::string bytes, std::string name);
  static byte_source of_stream(std::unique_ptr<byte_stream> stream, std::string name);

  /// The path, or "standard input".
  const std::string& name() const { return name_; }
  /// 0 if it is not known, as for a pipe.
  std::uint64_t size() const { return size_.value_or(0); }
  /// The bytes returned since the beginning.
  std::uint64_t position() const { return stream_ ? stream_->position() : position_; }

  /// Appends what has arrived, at most `bytes` and at least one. False at the end.
  result<bool> read_some(std::string& into, std::size_t bytes);
  /// Replaces `into`, and leaves the position. Precondition: can_rewind(), and it is no stream.
  result<void> read_at(std::uint64_t offset, std::string& into, std::size_t bytes) const;
  /// Everything that is left; too_large if that is more than `bytes_max`.
  result<std::string> read_all(std::size_t bytes_max);
  /// The refusal of a file that exceeds a limit.
  error too_large(std::size_t bytes_max) const;

  bool can_rewind() const { return size_.has_value(); }
  /// Unless can_rewind(), copies all that is left to a file without a name in TMPDIR, and reads that.
  result<void> make_rewindable();
  /// Copies all that is left to such a file. The caller owns the descriptor, which stays open across exec.
  result<int> copy_to_descriptor();
  /// Precondition: can_rewind().
  result<void> rewind();

private:
  struct closer {
    void operator()(std::FILE* f) const;
  };
  byte_source(std::FILE* f, std::string name);
  error system_error() const;
  result<void> copy_to_unnamed_file();

  std::unique_ptr<std::FILE, closer> file_; ///< read through its descriptor; null for a string
  std::string bytes_;
  std::unique_ptr<byte_stream> stream_;
  std::string name_;
  std::optional<std::uint64_t> size_;
  std::uint64_t position_ = 0;
};

} // namespace troupe::files
