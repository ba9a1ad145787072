#include "formats/files/byte_source.hpp"

#include "formats/files/unnamed_file.hpp"

#include "base/assert.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstdlib>
#include <system_error>
#include <utility>

namespace troupe::files {

namespace {

bool standard_input_is_piped() {
  struct stat input {};
  return ::fstat(STDIN_FILENO, &input) == 0 &&
         (S_ISFIFO(input.st_mode) || S_ISSOCK(input.st_mode) || S_ISREG(input.st_mode));
}

std::string errno_text() {
  return std::generic_category().message(errno);
}

} // namespace

void byte_source::closer::operator()(std::FILE* f) const {
  if (f != stdin) (void)std::fclose(f);
}

byte_source::byte_source(std::FILE* f, std::string name) : file_(f), name_(std::move(name)) {
  struct stat found {};
  // A file that standard input has partly read before cannot be read from its beginning again.
  if (f && ::fstat(::fileno(f), &found) == 0 && S_ISREG(found.st_mode) &&
      ::lseek(::fileno(f), 0, SEEK_CUR) == 0)
    size_ = static_cast<std::uint64_t>(found.st_size);
}

error byte_source::system_error() const {
  return {errc::io_error, name_ + ": " + errno_text()};
}

result<byte_source> byte_source::open(const std::string& path) {
  auto* f = std::fopen(path.c_str(), "rb");
  if (f) return byte_source{f, path};
  const auto code = errno == ENOENT ? errc::not_found : errc::inaccessible;
  return error{code, path + ": " + errno_text()};
}

result<byte_source> byte_source::open_argument(const std::string& path, const std::string& missing) {
  if (path.empty() && !standard_input_is_piped())
    return error{errc::not_found, missing + " is missing, and nothing is piped into standard input; "
                                            "to read standard input whatever it is, write -"};
  // The first reader takes more than it uses, so the second would get a part of its input, or nothing.
  static bool standard_input_taken = false;
  if ((path.empty() || path == "-" || path == "/dev/stdin") && std::exchange(standard_input_taken, true))
    return error{errc::invalid_argument,
                 "standard input: two arguments read it; name a file for one of them"};
  if (path.empty() || path == "-") return byte_source{stdin, "standard input"};
  return open(path);
}

byte_source byte_source::of_bytes(std::string bytes, std::string name) {
  byte_source made{nullptr, std::move(name)};
  made.size_ = bytes.size();
  made.bytes_ = std::move(bytes);
  return made;
}

byte_source byte_source::of_stream(std::unique_ptr<byte_stream> stream, std::string name) {
  byte_source made{nullptr, std::move(name)};
  made.size_ = stream->size();
  made.stream_ = std::move(stream);
  return made;
}

result<void> byte_source::read_at(std::uint64_t offset, std::string& into, std::size_t bytes) const {
  TROUPE_ASSERT(can_rewind() && !stream_, "only a file is read at any place");
  if (!file_) {
    into.assign(bytes_, std::min<std::uint64_t>(offset, bytes_.size()), bytes);
    return {};
  }
  into.resize(bytes);
  ssize_t got = -1;
  do
    got = ::pread(::fileno(file_.get()), into.data(), bytes, static_cast<off_t>(offset));
  while (got < 0 && errno == EINTR);
  if (got < 0) return system_error();
  into.resize(static_cast<std::size_t>(got));
  return {};
}

result<bool> byte_source::read_some(std::string& into, std::size_t bytes) {
  if (stream_) return stream_->read_some(into, bytes);
  const auto before = into.size();
  if (file_) {
    into.resize(before + bytes);
    ssize_t got = -1;
    do
      got = ::read(::fileno(file_.get()), into.data() + before, bytes);
    while (got < 0 && errno == EINTR);
    into.resize(before + static_cast<std::size_t>(std::max<ssize_t>(got, 0)));
    if (got < 0) return system_error();
  } else {
    into.append(bytes_, position_, bytes);
  }
  position_ += into.size() - before;
  return into.size() > before;
}

result<std::string> byte_source::read_all(std::size_t bytes_max) {
  std::string all;
  for (;;) {
    const auto more = read_some(all, chunk_bytes);
    if (!more) return more.error();
    if (!*more) return all;
    if (all.size() > bytes_max) return too_large(bytes_max);
  }
}

error byte_source::too_large(std::size_t bytes_max) const {
  const auto has = size() > bytes_max ? std::to_string(size()) + " bytes, " : std::string{};
  return {errc::too_large,
          name_ + ": has " + has + "more than the limit of " + std::to_string(bytes_max) + " bytes"};
}

result<void> byte_source::make_rewindable() {
  return can_rewind() ? result<void>{} : copy_to_unnamed_file();
}

result<int> byte_source::copy_to_descriptor() {
  if (auto copied = copy_to_unnamed_file(); !copied) return copied.error();
  const int descriptor = ::dup(::fileno(file_.get()));
  if (descriptor < 0) return system_error();
  return descriptor;
}

result<void> byte_source::copy_to_unnamed_file() {
  const auto directory = temporary_directory();
  const auto no_copy = [&] {
    return error{errc::io_error, name_ + ": cannot be copied to " + directory + ": " + errno_text() +
                                     "; TMPDIR names another directory"};
  };
  std::unique_ptr<std::FILE, closer> copy{unnamed_file_in(directory)};
  if (!copy) return no_copy();
  std::uint64_t copied = 0;
  for (std::string chunk;; chunk.clear()) {
    const auto more = read_some(chunk, chunk_bytes);
    if (!more) return more.error();
    if (!*more) break;
    if (std::fwrite(chunk.data(), 1, chunk.size(), copy.get()) != chunk.size()) return no_copy();
    copied += chunk.size();
  }
  if (std::fflush(copy.get()) != 0) return no_copy();
  file_ = std::move(copy);
  size_ = copied;
  return rewind();
}

result<void> byte_source::rewind() {
  TROUPE_ASSERT(can_rewind(), "only a file is read again");
  if (stream_) return stream_->rewind();
  if (file_ && ::lseek(::fileno(file_.get()), 0, SEEK_SET) != 0) return system_error();
  position_ = 0;
  return {};
}

} // namespace troupe::files
