#include "client/cli/progress_meter.hpp"

#include <algorithm>
#include <cmath>

namespace troupe::client {

namespace {

constexpr std::uint64_t rate_window_ms = 15'000;
constexpr std::uint64_t bar_columns = 20;

std::string rough_duration(std::uint64_t seconds) {
  if (seconds < 60) return std::to_string(seconds) + " s";
  if (seconds < 3'600) return std::to_string(seconds / 60) + " min " + std::to_string(seconds % 60) + " s";
  return std::to_string(seconds / 3'600) + " h " + std::to_string(seconds / 60 % 60) + " min";
}

} // namespace

void progress_meter::record(std::uint64_t elapsed_ms, std::uint64_t done, std::uint64_t total) {
  // The first step says nothing about the rate: a new member gets a whole snapshot in it.
  if (now_.done == 0 || done < now_.done) recent_.clear();
  now_ = {elapsed_ms, done};
  total_ = total;
  recent_.push_back(now_);
  while (recent_.size() > 2 && elapsed_ms - recent_.front().elapsed_ms > rate_window_ms)
    recent_.pop_front();
}

std::uint64_t progress_meter::percent() const {
  return std::min(now_.done, total_) * 100 / total_;
}

std::vector<std::string> progress_meter::figures() const {
  std::vector<std::string> out;
  if (total_ > 0) out.push_back(std::to_string(percent()) + " %");
  const auto first = recent_.empty() ? now_ : recent_.front();
  if (now_.done > first.done && now_.elapsed_ms > first.elapsed_ms) {
    const double per_second = static_cast<double>(now_.done - first.done) * 1'000 /
                              static_cast<double>(now_.elapsed_ms - first.elapsed_ms);
    if (total_ > now_.done) {
      const auto seconds = std::ceil(static_cast<double>(total_ - now_.done) / per_second);
      out.push_back(rough_duration(static_cast<std::uint64_t>(seconds)) + " left");
    }
    out.push_back(text_of_(static_cast<std::uint64_t>(per_second)) + "/s");
  } else if (now_.elapsed_ms >= 1'000) {
    out.push_back(rough_duration(now_.elapsed_ms / 1'000) + " so far");
  }
  if (now_.done > 0) out.push_back(text_of_(now_.done) + (total_ > 0 ? " of " + text_of_(total_) : ""));
  return out;
}

std::string progress_meter::plain_line() const {
  auto line = what_;
  for (const auto& figure : figures())
    line += (line.size() == what_.size() ? ": " : ", ") + figure;
  return note_.empty() ? line : line + "; " + note_;
}

std::string progress_meter::terminal_line(std::size_t columns) const {
  auto line = what_;
  if (total_ > 0 && columns >= what_.size() + 3 * bar_columns) {
    const auto filled = percent() * bar_columns / 100;
    line += " [" + std::string(filled, '#') + std::string(bar_columns - filled, '.') + "]";
  }
  std::string separator = " ";
  for (const auto& figure : figures()) {
    if (line.size() + separator.size() + figure.size() >= columns) break;
    line += separator + figure;
    separator = ", ";
  }
  if (!note_.empty()) line += "; " + note_;
  line.resize(std::min(line.size(), std::max<std::size_t>(columns, 1) - 1));
  std::ranges::replace_if(
      line, [](char c) { return c < ' ' || c > '~'; }, '?');
  return line;
}

} // namespace troupe::client
