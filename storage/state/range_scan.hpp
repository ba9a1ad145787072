#pragma once

// Reads of a range that may have to visit many more keys than they return. Their work is counted in keys
// that exist, which all nodes agree on, unlike on the deleted keys that they still keep.

#include "command/operations/range.hpp"
#include "storage/state/key_counts.hpp"
#include "storage/state/key_space.hpp"
#include "storage/state/work.hpp"

#include <functional>
#include <string>
#include <string_view>
#include <vector>

namespace troupe::storage {

/// What one transaction or query may still visit. Once it is exceeded it stays so.
class scan_budget {
public:
  /// Returns the budget of a page in the order of the keys, which is never refused.
  static scan_budget unlimited() {
    scan_budget budget;
    budget.keys_ = SIZE_MAX;
    return budget;
  }

  /// Each returns whether it was within the budget.
  bool spend_range() { return spend(ranges_, 1); }
  bool spend_keys(std::size_t keys) { return spend(keys_, keys); }
  bool spend_bytes(std::size_t bytes) { return spend(keys_, bytes / limits::scanned_key_bytes); }
  bool exceeded() const { return exceeded_; }

private:
  bool spend(std::size_t& left, std::size_t amount) {
    exceeded_ = exceeded_ || amount > left;
    if (!exceeded_) left -= amount;
    return !exceeded_;
  }

  std::size_t ranges_ = limits::ranges_max;
  std::size_t keys_ = limits::scanned_keys_max;
  bool exceeded_ = false;
};

/// Visits the keys that a range has at one revision, which may be the one that is being written. The key
/// space may be written between two steps, if that revision stays readable.
class range_cursor {
public:
  range_cursor(key_span range, revision_t at, bool reverse)
      : start_(range.start), end_(range.end), at_(at), reverse_(reverse) {}

  /// Calls visit(key, version) until it returns false. Returns whether the scan is over, which it also is
  /// when the budget is exceeded.
  template <class Visit>
  bool advance(const key_space& keys, scan_budget& budget, work_budget& step, Visit visit) {
    if (!std::exchange(has_begun_, true) && !budget.spend_range()) return true;
    if (!end_.empty() && start_ >= end_) return true;
    const auto& counts = keys.counts();
    const auto& map = counts.keys();
    auto first = map.lower_bound(key_probe{start_});
    auto last = end_.empty() ? map.end() : map.lower_bound(key_probe{end_});
    for (std::size_t deleted = 0; first != last;) {
      const auto slot = reverse_ ? --last : first++;
      const version* v = slot->newest;
      for (; v != nullptr && v->mod_revision > at_; v = v->older)
        step.spend(work::of_visit);
      const bool exists = v != nullptr && !v->tombstone();
      if (exists || !slot->newest->tombstone()) { // a key that was created after `at` costs as much
        if (!budget.spend_keys(1) || (exists && !visit(slot->key.view(), *v))) return true;
      } else if (++deleted % key_counts::skip_period == 0) {
        if (reverse_)
          last = counts.skip_deleted_back(first, slot, at_);
        else
          first = counts.skip_deleted(slot, last, at_);
      }
      step.spend(work::of_visit);
      if (!step.is_used_up() || first == last) continue;
      (reverse_ ? end_ : start_) = (reverse_ ? last : first)->key.view();
      return false;
    }
    return true;
  }

private:
  std::string start_; ///< The scan goes on with the keys from here to `end_`.
  std::string end_;
  revision_t at_;
  bool reverse_;
  bool has_begun_ = false;
};

/// Returns whether a read may show this version of a key, and spends the work that it takes to tell.
using version_test = std::function<bool(std::string_view key, const version&, work_budget&)>;

/// Selects keys by the range, filter, order and limit of an operation, in steps. It holds no more of them
/// than one answer can, however many it visits.
class range_selection {
public:
  /// Says how large the answer may become.
  struct room {
    std::size_t bytes_max;       ///< of keys and values
    std::size_t item_charge = 0; ///< is added for each key
    /// A page ends where its room does. A transaction scans on, because its outcome says which limit it has
    /// exceeded.
    bool ends_scan = true;
  };
  struct item {
    std::string key;
    const version* value; ///< valid as long as the revision can be read
    blob bytes = {};      ///< only for sorting by value
  };

  /// With `is_shown`, it takes the keys that fail this test for absent.
  range_selection(const range_operation& wanted, revision_t at, room answer, version_test is_shown = {});

  /// Returns whether the selection is complete. It is meaningless if the budget is exceeded.
  bool advance(const key_space& keys, scan_budget& budget, work_budget& step);

  /// The selected keys in their order. If they do not all fit, the last one is the first that does not.
  std::vector<item>& items() { return items_; }
  bool fits() const { return bytes_ <= room_.bytes_max; }
  /// Whether the limit has left keys out.
  bool exceeds_limit() const { return matches_ > limit_; }
  /// How many keys that pass the filter it has seen.
  std::size_t matches() const { return matches_; }

private:
  bool sorts() const { return sort_ != sort_target::key && limit_ != 0; }
  bool is_full() const { return items_.size() >= limit_ || !fits(); }
  std::size_t bytes_of(const item& one) const;
  bool comes_before(std::string_view key, const version& v, const blob& bytes, const item& other) const;
  auto order() const;
  bool add_in_key_order(std::string_view key, const version& v, work_budget& step);
  void add_sorted(std::string_view key, const version& v, work_budget& step);

  range_cursor cursor_;
  revision_filter filter_;
  version_test is_shown_;
  sort_target sort_;
  bool reverse_;
  bool keys_only_;
  std::size_t limit_;
  room room_;
  std::vector<item> items_; ///< While it sorts, the first `unsorted_` are a heap with the last key on top.
  std::size_t unsorted_ = 0;
  std::size_t bytes_ = 0;
  std::size_t matches_ = 0;
  bool has_scanned_ = false;
};

} // namespace troupe::storage
