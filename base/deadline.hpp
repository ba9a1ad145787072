#pragma once

// A time limit for code that learns the time from ticks.

#include <cstdint>
#include <iterator>

namespace troupe {

/// Passes some time after it was made. The last tick does not say when that was: the process may have been
/// halted since then, or there was no tick yet. So the time counts from the first later tick. Actors of one
/// node may hand deadlines to each other, because all ticks show the same clock.
class deadline {
public:
  /// Passes with the next tick.
  deadline() = default;
  /// `now_ms`: the time of the last tick; 0: there was none.
  deadline(std::int64_t now_ms, std::int64_t after_ms) : since_ms_(now_ms), after_ms_(after_ms) {}

  /// To be called with the time of each tick, or at least several times a second: the first call with a later
  /// time than that of the constructor begins to count.
  bool passed(std::int64_t now_ms) {
    if (!counts_ && now_ms > since_ms_) {
      counts_ = true;
      since_ms_ = now_ms;
    }
    return counts_ && now_ms - since_ms_ >= after_ms_;
  }
  /// When it passes, as far as that is known at `now_ms`.
  std::int64_t end_ms(std::int64_t now_ms) const { return (counts_ ? since_ms_ : now_ms) + after_ms_; }
  /// How long it has counted at `now_ms`.
  std::int64_t elapsed_ms(std::int64_t now_ms) const { return counts_ ? now_ms - since_ms_ : 0; }
  bool is_half_over(std::int64_t now_ms) const { return 2 * elapsed_ms(now_ms) >= after_ms_; }

private:
  std::int64_t since_ms_ = 0; ///< the last tick before it was made, and then the first one after that
  std::int64_t after_ms_ = 0;
  bool counts_ = false; ///< since_ms_ is the beginning
};

/// std::erase_if for maps whose values hold deadlines: it shows them as constants, which cannot learn the
/// time.
template <class Map, class Predicate>
void erase_values_if(Map& map, Predicate is_over) {
  for (auto i = map.begin(); i != map.end();)
    i = is_over(*i) ? map.erase(i) : std::next(i);
}

} // namespace troupe
