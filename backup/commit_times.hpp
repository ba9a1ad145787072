#pragma once

// When this node, as the leader, saw its own entries committed, by the wall clock. That moment lies between
// the beginning and the acknowledgement of each write.

#include "base/ids.hpp"

#include <cstdint>
#include <deque>
#include <optional>

namespace troupe::backup {

class commit_times {
public:
  /// With more, older entries share the time of later ones.
  static constexpr std::size_t runs_max = 100'000;

  /// Precondition: `first` comes after all entries so far.
  void add(index_t first, index_t last, std::int64_t unix_ms);
  std::optional<std::int64_t> of(index_t index) const;
  void forget_until(index_t last);

private:
  struct run {
    index_t first;
    index_t last;
    std::int64_t unix_ms = 0;
  };
  void thin_out();

  std::deque<run> runs_;
};

} // namespace troupe::backup
