#include "client/cli/input.hpp"

#include <sys/stat.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <utility>

namespace troupe::client {

namespace {

constexpr std::size_t buffer_bytes = 256 * 1024;

bool is_piped(const struct stat& input) {
  return S_ISFIFO(input.st_mode) || S_ISSOCK(input.st_mode) || S_ISREG(input.st_mode);
}

} // namespace

input::input(std::FILE* f, std::string name) : file_(f), name_(std::move(name)) {
  struct stat found {};
  // A file that standard input has partly read before cannot be read from its beginning again.
  if (::fstat(::fileno(f), &found) == 0 && S_ISREG(found.st_mode) && ::lseek(::fileno(f), 0, SEEK_CUR) == 0)
    size_ = static_cast<std::uint64_t>(found.st_size);
}

failure input::bad(const std::string& why) const {
  return {failure_kind::invalid, name_ + ": " + why};
}

result<input> input::open(const std::string& path, const std::string& missing) {
  struct stat standard {};
  if (path.empty() && (::fstat(STDIN_FILENO, &standard) != 0 || !is_piped(standard)))
    return failure{failure_kind::invalid, missing + " is missing, and nothing is piped into standard input; "
                                                    "to read standard input whatever it is, write -"};
  if (path.empty() || path == "-") return input{stdin, "standard input"};
  auto* f = std::fopen(path.c_str(), "rb");
  if (!f) return failure{failure_kind::invalid, path + ": " + std::strerror(errno)};
  return input{f, path};
}

result<bool> input::fill() {
  if (used_ < buffer_.size()) return true;
  buffer_.resize(buffer_bytes);
  buffer_.resize(std::fread(buffer_.data(), 1, buffer_.size(), file_.get()));
  used_ = 0;
  if (std::ferror(file_.get())) return bad(std::strerror(errno));
  return !buffer_.empty();
}

result<std::string> input::read_all() {
  std::string text;
  for (;;) {
    auto more = fill();
    if (!more) return more.error();
    if (!*more) return text;
    text.append(buffer_, used_);
    used_ = buffer_.size();
    if (text.size() > input_bytes_max) return bad("larger than any command may be");
  }
}

result<std::optional<std::string>> input::next_line() {
  std::string line;
  for (bool begun = false;; begun = true) {
    auto more = fill();
    if (!more) return more.error();
    if (!*more && !begun) return std::optional<std::string>{};
    const auto end = *more ? buffer_.find('\n', used_) : 0;
    const bool whole = !*more || end != std::string::npos;
    if (*more) {
      const auto stop = std::min(end, buffer_.size());
      line.append(buffer_, used_, stop - used_);
      const auto next = std::min(stop + 1, buffer_.size());
      position_ += next - used_;
      used_ = next;
    }
    if (line.size() > input_bytes_max)
      return bad("line " + std::to_string(lines_ + 1) + " is larger than any command may be");
    if (!whole) continue;
    ++lines_;
    return std::optional{std::move(line)};
  }
}

void input::rewind() {
  std::rewind(file_.get());
  buffer_.clear();
  used_ = 0;
  position_ = lines_ = 0;
}

} // namespace troupe::client
