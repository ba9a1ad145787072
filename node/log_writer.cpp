#include "node/log_writer.hpp"

#include <spdlog/spdlog.h>

#include <fcntl.h>
#include <poll.h>
#include <unistd.h>

#include <csignal>
#include <cstring>
#include <filesystem>
#include <thread>

namespace troupe {

namespace {

thread_local bool is_log_thread = false;

result<int> open_log_file(const std::string& file) {
  if (file.empty()) return STDERR_FILENO;
  std::error_code told_by_open;
  std::filesystem::create_directories(std::filesystem::path{file}.parent_path(), told_by_open);
  const int descriptor = ::open(file.c_str(), O_WRONLY | O_CREAT | O_APPEND | O_CLOEXEC, 0600);
  if (descriptor >= 0) return descriptor;
  return error{errc::invalid_argument, "cannot open " + file + " for writing: " + std::strerror(errno)};
}

bool write_log_line(int descriptor, std::string_view text) {
  while (!text.empty()) {
    const auto written = ::write(descriptor, text.data(), text.size());
    if (written >= 0)
      text.remove_prefix(static_cast<std::size_t>(written));
    else if (pollfd room{descriptor, POLLOUT, 0}; errno != EAGAIN || ::poll(&room, 1, -1) < 0)
      return false;
  }
  return true;
}

} // namespace

result<std::shared_ptr<log_writer>> log_writer::start(const std::string& file) {
  const auto opened = open_log_file(file);
  if (!opened) return opened.error();
  auto writer = std::make_shared<log_writer>();
  writer->file_ = file;
  writer->descriptor_ = *opened;
  // Signals are for the main thread.
  sigset_t all;
  sigset_t former;
  sigfillset(&all);
  ::pthread_sigmask(SIG_BLOCK, &all, &former);
  std::thread{&log_writer::run, writer}.detach();
  ::pthread_sigmask(SIG_SETMASK, &former, nullptr);
  return writer;
}

void log_writer::add(std::string text, bool is_audit) {
  std::unique_lock lock{mutex_};
  if (bytes_ >= (is_audit ? audit_bytes_max : bytes_max)) {
    ++(is_audit ? lost_audit_ : lost_);
    return;
  }
  bytes_ += text.size();
  lines_.push_back({std::move(text), is_audit});
  changed_.notify_all();
  const auto now = clock::now();
  if (now >= patient_again_) {
    patient_again_ = now + std::chrono::seconds{1};
    patience_left_ = patience;
  }
  if (is_behind_ || is_log_thread || patience_left_ <= clock::duration{}) return;
  is_behind_ = !changed_.wait_until(lock, now + patience_left_, [this] { return lines_.empty(); });
  patience_left_ -= clock::now() - now;
}

void log_writer::reopen() {
  const std::lock_guard lock{mutex_};
  reopens_ = true;
  changed_.notify_all();
}

void log_writer::drain() {
  std::unique_lock lock{mutex_};
  changed_.wait_for(lock, std::chrono::seconds{1}, [this] { return lines_.empty(); });
}

void log_writer::run() {
  is_log_thread = true;
  for (std::uint64_t reported = 0;;) {
    std::unique_lock lock{mutex_};
    changed_.wait(lock, [this] { return reopens_ || !lines_.empty(); });
    const auto* next = std::exchange(reopens_, false) ? nullptr : &lines_.front();
    lock.unlock();
    if (!next) {
      switch_file();
      continue;
    }
    const bool written = write_log_line(descriptor_, next->text);
    if (!written) ++(next->is_audit ? lost_audit_ : lost_);
    lock.lock();
    bytes_ -= next->text.size();
    lines_.pop_front();
    if (!lines_.empty()) continue;
    is_behind_ = false;
    lock.unlock();
    changed_.notify_all();
    if (const auto lost = lost_ + lost_audit_; written && std::exchange(reported, lost) != lost)
      spdlog::error("log: {} lines could not be written since the start, {} of them audit lines", lost,
                    lost_audit_lines());
  }
}

void log_writer::switch_file() {
  if (file_.empty()) return spdlog::info("log: there is no file to reopen");
  const auto opened = open_log_file(file_);
  if (!opened) return spdlog::error("log: the previous file stays in use: {}", opened.error().detail);
  ::close(std::exchange(descriptor_, *opened));
  spdlog::info("log: the file was reopened");
}

} // namespace troupe
