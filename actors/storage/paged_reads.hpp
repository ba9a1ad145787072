#pragma once

// Ranges that a protocol reads in pages and answers as a whole (local_options::pages_of). A compaction
// between two pages must not end them.

#include "storage/state/history_hold.hpp"

#include <map>
#include <memory>

namespace troupe {

/// Their number is bounded by the open calls of the front end. Not thread-safe.
class paged_reads {
public:
  /// Identifies one range read across its pages. The protocol keeps it alive until that read ends.
  using reader = std::shared_ptr<const void>;

  /// Keeps the revision of `page` readable for this reader if more pages follow, and lets it go after the
  /// last page. Call it with each page.
  void page_read(const reader& of, const storage::state_machine& machine, const query_result& page) {
    if (page.more)
      holds_.try_emplace(of, machine, page.revision);
    else
      holds_.erase(of);
  }
  /// Returns the hold on the revision of the reader's first page, or null if the next page is its first.
  const storage::history_hold* find(const reader& of) const {
    const auto found = holds_.find(of);
    return found == holds_.end() ? nullptr : &found->second;
  }
  /// Drops the holds of readers that have ended before their last page.
  void forget_abandoned() {
    std::erase_if(holds_, [](const auto& entry) { return entry.first.expired(); });
  }
  void clear() { holds_.clear(); }

private:
  std::map<std::weak_ptr<const void>, storage::history_hold, std::owner_less<>> holds_;
};

} // namespace troupe
