#pragma once

// When keys end: the keys in the order of their ends, and the leases with the keys that hang on them. Part of
// the replicated state; looks at no clock. Not thread-safe.
//
// One ordered set serves both: an end is a number, and those of leases follow all times.

#include "command/granted_keys.hpp"
#include "command/key_end.hpp"
#include "storage/state/end_mark.hpp"

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace troupe::storage {

/// The new state of a lease, for the Raft actor. The leader counts the time since its last renewal, and every
/// node answers renewals.
struct lease_change {
  lease_id id;
  std::int64_t ttl_ms = 0; ///< 0: it has ended
  user_id owner = {};
  bool shared = false; ///< as in grant_lease
  std::size_t keys = 0;
  std::string first_key = {}; ///< This and the next are empty if it has no keys.
  std::string last_key = {};
  bool only_keys_changed = false; ///< Otherwise it was granted, disowned or ended.
};

class key_ends {
public:
  struct lease {
    std::int64_t ttl_ms = 0;
    index_t granted; ///< by this entry of the log
    user_id owner;
    bool shared = false; ///< as in grant_lease
    std::size_t keys = 0;
    std::size_t key_bytes = 0;
    bool has_new_keys = false; ///< Its keys have changed since the last drain_changes().

    /// 0 stands for all users.
    bool belongs_to(user_id user) const { return !user || user == owner; }
  };
  using lease_map = std::map<lease_id, lease>;

  key_ends();
  key_ends(const key_ends&) = delete;
  key_ends& operator=(const key_ends&) = delete;
  ~key_ends();

  /// Precondition: the key has no end here, and the lease of `end` exists.
  void add(end_mark end, std::string_view key);
  /// Precondition: add() was called with the same arguments.
  void remove(end_mark end, std::string_view key);

  /// The first key whose end is `from` or later and at most `to`; nothing if there is none.
  std::optional<std::string> first(end_mark from, end_mark to) const;
  /// The keys that hang on a lease, in byte order, behind `after`.
  std::vector<std::string> keys_of(lease_id id, std::string_view after, std::size_t limit) const;
  /// Whether all keys of a lease are among these. Looks at one key for each range.
  bool keys_are_within(lease_id id, const granted_keys& ranges) const;
  /// The earliest end that is a time, in milliseconds of log time; nothing if no key has one.
  std::optional<std::int64_t> earliest() const;

  const lease_map& leases() const { return leases_; }
  const lease* find(lease_id id) const;
  /// For a user, the leases of others do not exist.
  const lease* find(lease_id id, user_id of) const {
    const auto* found = find(id);
    return found && found->belongs_to(of) ? found : nullptr;
  }
  /// Precondition: the id is not in use.
  void grant(lease_id id, std::int64_t ttl_ms, index_t entry, user_id owner = {}, bool shared = false);
  /// Precondition: the lease exists, and no key hangs on it.
  void end(lease_id id);
  /// Precondition: the lease exists.
  void set_owner(lease_id id, user_id owner);
  /// The changes since the last call.
  std::vector<lease_change> drain_changes();
  std::vector<lease_change> describe_all() const;

  /// Memory for the ends and the leases, as state_machine::logical_bytes counts it.
  std::uint64_t bytes() const { return bytes_; }

private:
  struct index;

  lease_change describe(lease_id id, const lease& of) const;
  void note_new_keys(lease_id id, lease& of);

  std::unique_ptr<index> index_;
  lease_map leases_;
  std::vector<lease_change> changes_;
  std::vector<lease_id> with_new_keys_;
  std::uint64_t bytes_ = 0;
};

} // namespace troupe::storage
