#pragma once

// What all streams over a file share: they read it at a place of their own, and within bounds.

#include "formats/files/byte_source.hpp"
#include "formats/import/options.hpp"

#include <memory>

namespace troupe::importer {

struct packed_file {
  std::shared_ptr<const files::byte_source> bytes;
  reading_bounds bounds;

  /// An error that begins with the name of the file.
  error refusal(const std::string& why, errc code = errc::invalid_argument) const {
    return {code, bytes->name() + ": " + why};
  }
};

/// Nothing is kept on disk: rewind() unpacks the file again.
class packed_stream : public files::byte_stream {
public:
  explicit packed_stream(packed_file file) : file_(std::move(file)) {}

  result<bool> read_some(std::string& into, std::size_t bytes) final;
  result<void> rewind() final;
  std::uint64_t size() const override { return file_.bytes->size(); }
  std::uint64_t position() const override { return offset_; }

protected:
  const packed_file& file() const { return file_; }
  /// The next bytes of the file, valid until the next call; empty at its end.
  result<std::string_view> next_packed(std::size_t bytes = files::chunk_bytes);
  void seek(std::uint64_t offset) { offset_ = offset; }

private:
  /// Comes before the first produce(), and after each rewind().
  virtual result<void> begin() = 0;
  /// As read_some().
  virtual result<bool> produce(std::string& into, std::size_t bytes) = 0;

  packed_file file_;
  std::string chunk_;
  std::uint64_t offset_ = 0;
  std::uint64_t produced_ = 0;
  bool begun_ = false;
};

template <class Stream, class... Arguments>
files::byte_source source_of(const packed_file& file, Arguments&&... arguments) {
  return files::byte_source::of_stream(std::make_unique<Stream>(file, std::forward<Arguments>(arguments)...),
                                       file.bytes->name());
}

/// The bytes as they are.
files::byte_source plain_bytes(const packed_file& file);

} // namespace troupe::importer
