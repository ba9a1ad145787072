#pragma once

// Files and standard input as arguments of commands.

#include "client/cli/text_input.hpp"

#include <cstdint>
#include <cstdio>
#include <memory>
#include <optional>
#include <string>

namespace troupe::client {

/// An open file, or standard input. Every failure is failure_kind::invalid and names the file.
class input {
public:
  /// `path`: "-" is standard input, whatever it is. Empty: standard input if it is a pipe, a socket or a
  /// file. Anything else then means that the argument `missing` was forgotten: a terminal, /dev/null, or a
  /// closed descriptor.
  static result<input> open(const std::string& path, const std::string& missing);

  /// Everything that is left, up to input_bytes_max.
  result<std::string> read_all();
  /// The next line without its end, up to input_bytes_max; nothing at the end.
  result<std::optional<std::string>> next_line();
  /// The lines returned since the beginning.
  std::uint64_t lines() const { return lines_; }
  /// The bytes returned since the beginning.
  std::uint64_t position() const { return position_; }

  /// Of a file; 0 if the size is not known, as for a pipe.
  std::uint64_t size() const { return size_; }
  /// Continues at the beginning. Precondition: size() > 0.
  void rewind();

private:
  struct closer {
    void operator()(std::FILE* f) const {
      if (f != stdin) std::fclose(f);
    }
  };
  input(std::FILE* f, std::string name);
  failure bad(const std::string& why) const;
  /// Fills buffer_ if everything in it was returned. False at the end.
  result<bool> fill();

  std::unique_ptr<std::FILE, closer> file_;
  std::string name_;
  std::string buffer_;
  std::size_t used_ = 0; ///< bytes of buffer_ that were returned
  std::uint64_t size_ = 0;
  std::uint64_t position_ = 0;
  std::uint64_t lines_ = 0;
};

} // namespace troupe::client
