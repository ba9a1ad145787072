#pragma once

// Lets the caller of a long search pause or end it. The search reports its work as it goes, and after a
// certain amount the caller gets control.

#include <cstddef>
#include <cstdint>

namespace troupe::search {

/// Counts down an allowance of work (a "turn"). The caller of a search derives from it and implements
/// used_up(). The allowance is unlimited until allow() is called.
class work_meter {
public:
  work_meter() = default;
  work_meter(const work_meter&) = delete;
  work_meter& operator=(const work_meter&) = delete;
  virtual ~work_meter() = default;

  /// Subtracts from the allowance, and calls used_up() if that is exceeded.
  void spend(std::size_t work) {
    left_ -= static_cast<std::int64_t>(work);
    if (left_ < 0) [[unlikely]]
      used_up();
  }

  /// While it lives, the work is marked as filling a cache: the search should not be abandoned then, and
  /// afterwards the allowance is restored to what it was. `meter` may be null. A meter may have only one at a
  /// time.
  class cache_fill {
  public:
    explicit cache_fill(work_meter* meter) : meter_(meter), left_(meter ? meter->left_ : 0) {
      if (meter_) meter_->fills_cache_ = true;
    }
    cache_fill(const cache_fill&) = delete;
    cache_fill& operator=(const cache_fill&) = delete;
    ~cache_fill() {
      if (!meter_) return;
      meter_->fills_cache_ = false;
      meter_->left_ = left_;
    }

  private:
    work_meter* meter_;
    std::int64_t left_;
  };

protected:
  /// Returns whether a cache_fill is alive.
  bool fills_cache() const { return fills_cache_; }
  std::int64_t left() const { return left_; }
  /// Sets the work that may be spent before the next used_up().
  void allow(std::int64_t work) { left_ = work; }
  /// Is called on the thread of the search when the allowance is exceeded, and again by each spend() until
  /// allow() is called. It must neither change an index nor use the workspace of this search. It may throw,
  /// which ends the search and leaves both intact.
  virtual void used_up() = 0;

private:
  std::int64_t left_ = INT64_MAX;
  bool fills_cache_ = false;
};

/// A copyable handle to which a search reports its work. A unit is roughly a nanosecond; nothing reads a
/// clock, so a search is interrupted at the same points each time.
struct pace {
  work_meter* meter = nullptr; ///< null: searches are never interrupted

  /// Reports work. The call may block or throw; see work_meter::used_up().
  void spend(std::size_t work) const {
    if (meter != nullptr) meter->spend(work);
  }
  /// Returns a comparator that reports work for each call of `less`, so that a long sort can be interrupted.
  template <class Less>
  auto comparing(Less less) const {
    return [*this, less](const auto& a, const auto& b) {
      spend(5);
      return less(a, b);
    };
  }
};

} // namespace troupe::search
