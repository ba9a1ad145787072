#pragma once

// The latest creations and deletions of keys. Undoing them turns a count at the newest revision into one at
// an older revision. The change feed would not do: it also lists overwrites, and does not say which is which.
//
// Its size follows that of the key space, so that a count that finds it too short walks at most a few dozen
// keys for each change since its revision. Not part of the replicated state. Not thread-safe.

#include "base/ids.hpp"
#include "storage/state/key_space_key.hpp"

#include <algorithm>
#include <cstdint>
#include <deque>
#include <string_view>

namespace troupe::storage {

class existence_log {
public:
  static constexpr std::size_t bytes_per_slot = 2;
  static constexpr std::size_t bytes_min = std::size_t{64} * 1024;

  struct record {
    record(revision_t at, std::string_view changed, bool is_creation)
        : revision(at), key(changed), created(is_creation) {}

    revision_t revision;
    compact_key key;
    bool created; ///< false: deleted
  };
  /// Of a record, counted from the first that was ever added.
  using position = std::uint64_t;

  /// `at` never decreases. `slots`: the size of the ordered map.
  void add(revision_t at, std::string_view key, bool created, std::size_t slots) {
    bytes_ += charge(records_.emplace_back(at, key, created));
    while (bytes_ > bytes_min + slots * bytes_per_slot) {
      floor_ = std::max(floor_, records_.front().revision);
      bytes_ -= charge(records_.front());
      records_.pop_front();
      ++begin_;
    }
  }
  /// The changes up to this revision are not known.
  void begin_after(revision_t at) { floor_ = at; }

  /// Every change after this revision is in the log.
  revision_t floor() const { return floor_; }
  position begin() const { return begin_; }
  position end() const { return begin_ + records_.size(); }
  position first_after(revision_t at) const {
    const auto found = std::ranges::upper_bound(records_, at, {}, &record::revision);
    return begin_ + static_cast<position>(found - records_.begin());
  }
  const record& operator[](position p) const { return records_[p - begin_]; }

private:
  static std::size_t charge(const record& r) {
    return sizeof r + (r.key.is_short() ? 0 : r.key.view().size());
  }

  std::deque<record> records_;
  position begin_ = 0;
  std::size_t bytes_ = 0;
  revision_t floor_;
};

} // namespace troupe::storage
