#include "client/cli/progress.hpp"

#include "client/cli/table.hpp"

#include <sys/ioctl.h>
#include <unistd.h>

#include <cstdio>
#include <cstdlib>
#include <string_view>
#include <utility>

namespace troupe::client {

namespace {

constexpr auto pause_between_samples = std::chrono::milliseconds(200);
constexpr auto pause_between_plain_lines = std::chrono::seconds(5);

progress_meter::amount_text amount_text_for(progress::unit counted) {
  if (counted == progress::unit::bytes) return size_of;
  if (counted == progress::unit::keys) return [](std::uint64_t n) { return std::to_string(n) + " keys"; };
  return [](std::uint64_t n) { return std::to_string(n) + " entries"; };
}

bool can_redraw() {
  const char* terminal = std::getenv("TERM");
  return ::isatty(STDERR_FILENO) != 0 && !(terminal && std::string_view{terminal} == "dumb");
}

std::size_t terminal_columns() {
  winsize window{};
  return ::ioctl(STDERR_FILENO, TIOCGWINSZ, &window) == 0 && window.ws_col > 0 ? window.ws_col : 80;
}

} // namespace

progress::progress(const cli_options& o, std::string what, unit counted)
    : options_(&o), meter_(std::move(what), amount_text_for(counted)), on_terminal_(can_redraw()),
      next_plain_line_(began_ + pause_between_plain_lines) {}

progress::~progress() {
  if (drawn_) std::fputs("\r\033[K", stderr);
}

void progress::show(std::uint64_t done, std::uint64_t total) {
  const auto now = clock::now();
  if (options_->json_output || now < next_sample_) return;
  next_sample_ = now + pause_between_samples;
  const auto elapsed = std::chrono::duration_cast<std::chrono::milliseconds>(now - began_);
  meter_.record(static_cast<std::uint64_t>(elapsed.count()), done, total);
  if (on_terminal_) {
    std::fputs(("\r" + meter_.terminal_line(terminal_columns()) + "\033[K").c_str(), stderr);
    drawn_ = true;
  } else if (now >= next_plain_line_) {
    report(*options_, "progress", meter_.plain_line());
    next_plain_line_ = now + pause_between_plain_lines;
  }
}

} // namespace troupe::client
