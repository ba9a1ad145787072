#pragma once

// The time since leases were last renewed, as the leader counts it. Renewals are not written to the log, so a
// new leader begins anew, and gives every lease its full length.

#include "base/ids.hpp"
#include "messages/lease_times.hpp"

#include <cstdint>
#include <map>
#include <set>
#include <utility>
#include <vector>

namespace troupe {

/// Pure; one owner. Time is log time at each tick. A renewal counts from the next tick, because the last one
/// may be long past when it is handled (base/deadline.hpp).
class lease_clock {
public:
  /// A lease exists from now on. One that is known already is renewed.
  void granted(lease_id id, std::int64_t ttl_ms, user_id owner = {});
  void ended(lease_id id);
  /// Returns the entry of the log that may end this lease, if one was proposed: whether the lease exists is
  /// certain only behind it. With `of`, the lease of another user is not renewed.
  index_t renewed(lease_id id, user_id of = {});

  void tick(std::int64_t now_ms);
  /// At most `count` leases whose time is over. Each is returned once, until it is renewed or check_again()
  /// is called for it.
  std::vector<lease_id> over(std::size_t count);
  /// The leases are to end with this entry.
  void ending(const std::vector<lease_id>& ids, index_t index);
  /// Those of the leases that still exist have not ended as they should.
  void check_again(const std::vector<lease_id>& ids);

  /// As of the last tick. Of these leases; without `ids`, of a page of those after `after` that belong to
  /// `of`, as lease_query lists them.
  lease_times times(std::vector<lease_id> ids, lease_id after, user_id of) const;

private:
  struct lease {
    std::int64_t ttl_ms = 0;
    std::int64_t due_ms = 0;
    user_id owner;
    index_t ending;
    bool fresh = false;           ///< in fresh_
    std::int64_t check_ms = none; ///< its place in queue_
  };
  static constexpr std::int64_t none = -1;
  using check = std::pair<std::int64_t, lease_id>; ///< when to look at a lease again

  void count_anew(lease_id id, lease& l);
  void check_at(std::int64_t ms, lease_id id, lease& l);

  std::map<lease_id, lease> leases_; ///< not hashed: clients choose the ids
  std::vector<lease_id> fresh_;      ///< granted or renewed since the last tick
  std::set<check> queue_;
  std::int64_t now_ms_ = 0;
};

} // namespace troupe
