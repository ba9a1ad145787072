#include "actors/raft/leases/renewal_answers.hpp"

#include <algorithm>

namespace troupe {

void renewal_answers::applied(const applied_notice& notice) {
  facts_ = {notice.facts.applied, notice.facts.revision, notice.facts.compacted};
  unapplied_.applied(facts_.applied);
  if (notice.all_leases) leases_.emplace();
  if (!leases_) return;
  for (const auto& lease : notice.all_leases ? *notice.all_leases : notice.leases) {
    if (lease.ttl_ms == 0)
      leases_->erase(lease.id);
    else
      leases_->insert_or_assign(leases_->end(), lease.id, lease);
  }
}

bool renewal_answers::may_share(const storage::lease_change& lease,
                                const storage::access_rights& rights) const {
  const bool goes_by_keys = !lease.owner || (lease.shared && lease.keys != 0);
  return goes_by_keys && (lease.keys == 0 || rights.write.covers(lease.first_key, lease.last_key + '\0'));
}

renewal_answers::verdict renewal_answers::judge(const std::vector<lease_id>& ids, index_t index,
                                                const storage::access_rights& rights, user_id renewed_for) {
  if (!leases_ || !unapplied_.begins_by(facts_.applied)) return must_ask_storage{};
  if (index > unapplied_.last() || !unapplied_.decode_upto(index)) return must_wait{};
  query_result found{.revision = facts_.revision, .compacted = facts_.compacted, .items = {}};
  bool are_renewed = true;
  for (const auto id : ids) {
    const auto place = leases_->find(id);
    const auto* lease = place != leases_->end() ? &place->second : nullptr;
    if (const auto entry = unapplied_.affecting(id, lease, index)) return must_wait{entry};
    if (lease == nullptr) continue;
    const auto belongs_to = [lease](user_id user) { return !user || user == lease->owner; };
    if (!belongs_to(rights.leases_of()) && !may_share(*lease, rights)) return must_ask_storage{};
    are_renewed = are_renewed && belongs_to(renewed_for);
    found.leases.push_back({id, lease->ttl_ms, lease->keys});
    found.leases.back().left_ms = lease->ttl_ms;
  }
  if (are_renewed) return found;
  renew_leases_request again;
  for (const auto& lease : found.leases)
    again.ids.push_back(lease.id);
  return again;
}

} // namespace troupe
