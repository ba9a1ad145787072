#pragma once

// Lets the caller of a long search pause or end it. The search reports its work as it goes, and after a
// certain amount the caller gets control.

#include <cstddef>
#include <cstdint>

namespace troupe::search {

class work_meter {
public:
  work_meter() = default;
  work_meter(const work_meter&) = delete;
  work_meter& operator=(const work_meter&) = delete;
  virtual ~work_meter() = default;

  void spend(std::size_t work) {
    left_ -= static_cast<std::int64_t>(work);
    if (left_ < 0) [[unlikely]]
      used_up();
  }

  /// While it lives, the work fills a cache: it does not shorten the turn, and should not be given up.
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
  bool fills_cache() const { return fills_cache_; }
  void allow(std::int64_t work) { left_ = work; }
  /// Must neither change an index nor use the workspace of this search. May throw, which ends the search and
  /// leaves both intact.
  virtual void used_up() = 0;

private:
  std::int64_t left_ = INT64_MAX;
  bool fills_cache_ = false;
};

/// Where a search reports its work. A unit is roughly a nanosecond; nothing reads a clock, so a search is
/// interrupted at the same places each time.
struct pace {
  work_meter* meter = nullptr; ///< null: searches are never interrupted

  void spend(std::size_t work) const {
    if (meter != nullptr) meter->spend(work);
  }
  /// For sorting lists of any length.
  template <class Less>
  auto comparing(Less less) const {
    return [*this, less](const auto& a, const auto& b) {
      spend(5);
      return less(a, b);
    };
  }
};

} // namespace troupe::search
