#pragma once

// Rate and remaining time of a long command, and their text. It is told the time.

#include <cstdint>
#include <deque>
#include <string>
#include <vector>

namespace troupe::client {

class progress_meter {
public:
  /// Writes an amount with its unit: "64.0 MiB".
  using amount_text = std::string (*)(std::uint64_t);

  progress_meter(std::string what, amount_text text_of) : what_(std::move(what)), text_of_(text_of) {}

  /// `elapsed_ms`: since the work began. `total` 0: not known. Call it a few times a second at most.
  void record(std::uint64_t elapsed_ms, std::uint64_t done, std::uint64_t total);
  /// Follows the figures, such as why the work waits.
  void set_note(std::string note) { note_ = std::move(note); }

  /// "copying: 25 %, 30 s left, 1.0 MiB/s, 10.0 MiB of 40.0 MiB"
  std::string plain_line() const;
  /// The same with a bar, in printable ASCII and fewer than `columns`, so that it does not wrap.
  std::string terminal_line(std::size_t columns) const;

private:
  struct sample {
    std::uint64_t elapsed_ms = 0;
    std::uint64_t done = 0;
  };
  std::uint64_t percent() const;
  /// The most useful first.
  std::vector<std::string> figures() const;

  std::string what_;
  amount_text text_of_;
  std::string note_;
  sample now_;
  std::uint64_t total_ = 0;
  std::deque<sample> recent_; ///< those over which the rate is averaged
};

} // namespace troupe::client
