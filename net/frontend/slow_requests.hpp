#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace troupe::net {

/// An answered request, as a line of the log describes it.
struct answered_request {
  std::string_view method;
  std::string_view route;
  std::string_view key; ///< in its address; empty: there is none
  unsigned status = 0;
  std::size_t request_bytes = 0; ///< of its body
  std::size_t answer_bytes = 0;  ///< of the body of its answer
  std::chrono::nanoseconds took{};
};

/// Finds slow requests, and writes the lines of the log about them: lines_max in each period, and then one
/// with the number of the others. Told the time; one owner.
class slow_requests {
public:
  using clock = std::chrono::steady_clock;
  static constexpr std::size_t lines_max = 10;
  static constexpr std::chrono::seconds period{10};
  static constexpr std::size_t shown_key_bytes_max = 64; ///< of a longer key only the length is shown

  /// Requests are slow from this time on; 0: none is.
  explicit slow_requests(std::chrono::milliseconds from)
      : from_(from.count() == 0 ? std::chrono::nanoseconds::max() : std::chrono::nanoseconds{from}) {}

  bool is_slow(std::chrono::nanoseconds took) const { return took >= from_; }
  /// The line about a slow request. None: it was only counted.
  std::optional<std::string> line(const answered_request& request);
  /// Call several times in each period: at its end returns the line about the others, if there were any.
  std::optional<std::string> time_passed(clock::time_point now);
  /// Whether time_passed() will return a line.
  bool owes_line() const { return others_ > 0; }
  /// Ends the period early, as when the node stops.
  std::optional<std::string> end_period();

private:
  std::chrono::nanoseconds from_;
  std::size_t lines_ = 0;              ///< in this period
  std::uint64_t others_ = 0;           ///< in this period
  std::chrono::nanoseconds slowest_{}; ///< of the others
  clock::time_point period_end_{};
};

} // namespace troupe::net
