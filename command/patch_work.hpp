#pragma once

#include "command/limits.hpp"

namespace troupe {

/// Counts the work of one JSON Patch, in bytes that are read or written. That bounds its memory too. The
/// count decides about refusals, so everything that is charged is an apply rule.
class patch_work {
public:
  /// All that a transaction may scan.
  static constexpr std::size_t bytes_max = limits::scanned_keys_max * limits::scanned_key_bytes;
  /// For allocating a record of a member, or of some elements.
  static constexpr std::size_t of_record = 128;

  /// Returns whether it was within the limit.
  bool spend(std::size_t bytes) {
    spent_ += bytes;
    return !exceeded();
  }
  bool exceeded() const { return spent_ > bytes_max; }
  std::size_t spent() const { return spent_; }
  std::size_t left() const { return exceeded() ? 0 : bytes_max - spent_; }

private:
  std::size_t spent_ = 0;
};

} // namespace troupe
