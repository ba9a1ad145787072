#pragma once

// Appends several pieces to a string at the cost of one. Every response is made of dozens of them.

#include <algorithm>
#include <array>
#include <charconv>
#include <cstdint>
#include <string>
#include <string_view>

namespace troupe::net {

/// The decimal digits of a number, as a piece for append_all(). Allocates nothing.
class decimal_digits {
public:
  explicit decimal_digits(std::uint64_t number)
      : size_(static_cast<std::size_t>(std::to_chars(digits_.begin(), digits_.end(), number).ptr -
                                       digits_.data())) {}

  explicit operator std::string_view() const { return {digits_.data(), size_}; }

private:
  std::array<char, 20> digits_{};
  std::size_t size_;
};

/// Appends the pieces to `out`, which grows only once. Each piece must convert to std::string_view, and must
/// not point into `out`.
template <class... Pieces>
void append_all(std::string& out, const Pieces&... pieces) {
  const auto write = [&out](const auto... views) {
    const auto begin = out.size();
    out.append((views.size() + ...), '\0');
    char* to = out.data() + begin;
    ((to = std::copy_n(views.data(), views.size(), to)), ...);
  };
  write(static_cast<std::string_view>(pieces)...);
}

} // namespace troupe::net
