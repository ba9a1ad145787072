// Applies what concerns the ends of keys: leases, and the removal of keys whose end has come.

#include "base/deliberate_bug.hpp"
#include "command/limits.hpp"
#include "storage/state/state_machine_parts.hpp"

#include <algorithm>

namespace troupe::storage {

namespace {

/// Each cluster counts from a place of its own, which its random id determines. Clients that outlive a
/// cluster then find their leases gone in the next one, and etcd's locks, whose keys are lease ids, are not
/// shared.
lease_id lease_id_of_entry(cluster_id cluster, index_t entry) {
  constexpr std::uint64_t first = std::uint64_t{1} << 48; // above those that people and lower levels choose
  // JavaScript holds numbers below 2^53, and the caller may have to pass all other leases.
  constexpr std::uint64_t count = (std::uint64_t{1} << 53) - first - limits::leases_max;
  return lease_id{first + ((cluster.high ^ cluster.low) % count + entry.value % count) % count};
}

} // namespace

command_result state_parts::apply(const grant_lease& grant, user_id owner) {
  auto& ends = keys->ends();
  if (ends.leases().size() >= limits::leases_max) return answer(outcome::leases_full);
  auto id = grant.id;
  if (!id) {
    // The index of an entry is unique, unless a client has chosen the same number.
    const bool by_cluster = level >= levels::unique_lease_ids && members.cluster;
    id = by_cluster ? lease_id_of_entry(members.cluster, index) : lease_id{index.value};
    while (ends.find(id))
      ++id;
  } else if (ends.find(id)) {
    return answer(outcome::lease_exists);
  }
  ends.grant(id, grant.ttl_ms, index, owner, grant.shared);
  auto r = answer(outcome::applied);
  r.results.emplace_back(lease_result{id, 0});
  return r;
}

/// Removes keys by their ends, and returns their number. They belong to revision() + 1.
std::size_t state_parts::remove_ended(end_mark from, end_mark to, std::size_t keys_max,
                                      std::size_t bytes_max) {
  return keys->erase_ended(from, to, keys_max, bytes_max,
                           [this](std::string_view key, const version& newest) {
                             if (embedding->keeps_vectors())
                               embedding->forget(key, newest.mod_revision, *keys);
                             feed.add(index, keys->revision() + 1, key, keys->keys());
                           });
}

std::size_t state_parts::end_lease(lease_id id) {
  const auto mark = end_mark::with(id);
  const auto removed = remove_ended(mark, mark, limits::lease_keys_max, limits::lease_bytes_max);
  keys->ends().end(id);
  return removed;
}

bool state_parts::may_use(lease_id id, const access_rights& rights) const {
  const auto* lease = keys->ends().find(id);
  if (!lease) return false;
  if (lease->belongs_to(rights.leases_of())) return true;
  const bool goes_by_keys = !lease->owner || (lease->shared && lease->keys != 0);
  return level >= levels::shared_leases && goes_by_keys && keys->ends().keys_are_within(id, rights.write);
}

command_result state_parts::apply(const revoke_lease& revoke, const access_rights& rights) {
  if (!may_use(revoke.id, rights)) {
    auto refused = answer(outcome::lease_unknown);
    refused.foreign_lease = shows_as_foreign(revoke.id);
    return refused;
  }
  if (!keys->ends().keys_are_within(revoke.id, rights.write)) return answer(outcome::denied);
  const auto removed = deliberately(bug::revoke_without_effect) ? 0 : end_lease(revoke.id);
  if (removed != 0) keys->commit();
  auto r = answer(outcome::applied);
  r.results.emplace_back(lease_result{revoke.id, removed});
  return r;
}

/// After a change of rights: a user who has lost a key loses the lease that it hangs on, or renewals would
/// keep a lock for ever. The lease does not end at once, because its holder relies on the last renewal.
void state_parts::disown_leases(const access_table& before) {
  const auto former = before.rights_of_users();
  auto changed = access.rights_of_users();
  std::erase_if(changed, [&](auto& now) {
    const auto then = former.find(now.first);
    return then == former.end() || then->second == now.second; // tables share what has not changed
  });
  if (changed.empty()) return;
  auto& ends = keys->ends();
  // An id that no user has, since may_use() shares a lease without an owner.
  const user_id nobody{level >= levels::shared_leases ? UINT64_MAX : 0};
  for (auto& lease : ends.leases()) {
    const auto owner = changed.find(lease.second.owner);
    if (owner == changed.end()) continue;
    const auto is_lost = [&](const std::string& key) {
      const auto has = [&](auto* rights) {
        return rights->read.contains(key) && rights->write.contains(key);
      };
      return !has(owner->second) && has(former.at(owner->first));
    };
    if (std::ranges::any_of(ends.keys_of(lease.first, {}, limits::lease_keys_max), is_lost))
      ends.set_owner(lease.first, nobody);
  }
}

command_result state_parts::apply(const expire_keys& due) {
  const std::size_t keys_max = std::min<std::size_t>(due.keys_max, limits::expired_keys_max);
  std::size_t removed = 0;
  std::size_t bytes_left = limits::lease_bytes_max; // of keys: the feed of changes has to hold them all
  for (auto id : due.leases) {
    auto* lease = keys->ends().find(id);
    if (!lease || lease->granted > due.granted_until) continue;
    if (removed != 0 && (removed + lease->keys > keys_max || lease->key_bytes > bytes_left)) break;
    bytes_left -= lease->key_bytes;
    removed += end_lease(id);
  }
  if (removed < keys_max) {
    // Never by a later time than that of the entry: an end is promised in log time.
    const auto until = std::min(due.until_ms, time_ms);
    if (until > 0)
      removed += remove_ended(end_mark::at(1), end_mark::at(until), keys_max - removed, bytes_left);
  }
  if (removed != 0) keys->commit();
  return answer(outcome::applied);
}

} // namespace troupe::storage
