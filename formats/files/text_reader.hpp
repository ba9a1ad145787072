#pragma once

// Reads text files as people save them, and returns UTF-8.

#include "base/result.hpp"
#include "formats/files/byte_source.hpp"
#include "formats/files/decoder.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::files {

struct text_options {
  /// Of a file without a byte order mark: a name that ICU knows. Empty: UTF-8.
  std::string encoding{};
  /// Whether a refusal may advise --encoding.
  bool has_encoding_option = true;
  /// Ends the refusal of a binary file, unless it only has to be unpacked.
  std::string binary_advice = "save it as text";
  /// Leaves every CR in the text; only LF ends a line.
  bool keep_cr = false;
  /// For next_line().
  std::size_t line_bytes_max = std::size_t{64} << 20;
};

/// Returns valid UTF-8 without zero bytes and without byte order marks at the beginnings of lines. CRLF and a
/// lone CR become LF, so that everybody counts the lines that an editor shows. Holds one chunk and one line.
///
/// An error is a sentence that begins with name(), and quotes nothing of the file: invalid_argument for what
/// is not text, with line and column; too_large; or an error of byte_source. It is returned after the text
/// before it, and by every later call. The three ways of reading may be mixed. One thread at a time.
class text_reader {
public:
  /// Reads the first bytes, and refuses an unknown encoding and known binary formats.
  static result<text_reader> open(byte_source from, text_options options = {});
  /// `path` and `missing` as for byte_source::open_argument.
  static result<text_reader> open(const std::string& path, const std::string& missing,
                                  text_options options = {});

  /// Some whole characters; empty at the end. Valid until the next call.
  result<std::string_view> next_chunk();
  /// The next line without its end; nothing at the end. Valid until the next call.
  result<std::optional<std::string_view>> next_line();
  /// Everything that is left; too_large if that is more than `bytes_max`.
  result<std::string> read_all(std::size_t bytes_max);

  const std::string& name() const { return from_.name(); }
  /// "UTF-8", "UTF-16LE" and so on, or the name in the options.
  const std::string& encoding() const { return decoder_.name(); }
  /// How many lines next_line() has returned.
  std::uint64_t lines() const { return lines_; }
  /// At the end: whether the last line has no line break.
  bool ends_within_line() const { return end_column_ > 1; }
  /// Bytes of the file: those that were read, which is up to a chunk more than was returned.
  std::uint64_t position() const { return from_.position(); }
  /// Bytes of the file; 0 if that is not known, as for a pipe.
  std::uint64_t size() const { return from_.size(); }

  /// For a pipe, see byte_source::make_rewindable().
  bool can_rewind() const { return from_.can_rewind(); }
  /// Continues at the beginning. Precondition: can_rewind().
  result<void> rewind();

private:
  text_reader(byte_source from, text_options options);
  result<void> begin();
  /// Replaces text_ if all of it was returned. False at the end.
  result<bool> fill();
  void decode_chunk();
  void unify_line_ends();
  void drop_byte_order_marks();
  void count_lines();
  error refusal_here(const std::string& why) const;

  byte_source from_;
  text_options options_;
  decoder decoder_;
  std::string bytes_; ///< read, and not decoded yet
  std::string text_;
  std::size_t used_ = 0;   ///< bytes of text_ that were returned
  std::string line_;       ///< one that spans chunks
  bool head_waits_ = true; ///< what begin() has read is not decoded yet
  bool ended_ = false;     ///< from_ has no more
  bool after_cr_ = false;
  std::optional<error> refusal_; ///< of what follows text_
  std::uint64_t end_line_ = 1;   ///< the place behind text_
  std::uint64_t end_column_ = 1;
  std::uint64_t lines_ = 0;
};

} // namespace troupe::files
