#include "client/cli/progress.hpp"

#include "client/cli/table.hpp"

#include <unistd.h>

#include <algorithm>
#include <cstdio>
#include <utility>

namespace troupe::client {

namespace {

constexpr auto pause_between_lines = std::chrono::milliseconds(200);
constexpr std::uint64_t bar_columns = 20;

} // namespace

progress::progress(const cli_options& o, std::string what, unit counted)
    : what_(std::move(what)), unit_(counted), on_terminal_(!o.json_output && ::isatty(STDERR_FILENO) != 0) {}

progress::~progress() {
  if (printed_ != clock::time_point{}) std::fputs("\r\033[K", stderr);
}

void progress::show(std::uint64_t done, std::uint64_t total) {
  const auto now = clock::now();
  if (!on_terminal_ || now - printed_ < pause_between_lines) return;
  printed_ = now;
  const auto text_of = [this](std::uint64_t n) {
    return unit_ == unit::bytes ? size_of(n) : std::to_string(n) + " keys";
  };
  auto line = "\r" + what_;
  if (total > 0) {
    const auto part = std::min(done, total) * 100 / total;
    const auto filled = part * bar_columns / 100;
    line += "  [" + std::string(filled, '#') + std::string(bar_columns - filled, '.') + "]  " +
            std::to_string(part) + " %";
  }
  if (done > 0) {
    const auto ms = std::chrono::duration_cast<std::chrono::milliseconds>(now - began_).count();
    line += "  " + text_of(done) + (total > 0 ? " of " + text_of(total) : "") + ", " +
            text_of(done * 1'000 / static_cast<std::uint64_t>(std::max<std::int64_t>(ms, 1))) + "/s";
  }
  std::fputs((line + "\033[K").c_str(), stderr);
}

} // namespace troupe::client
