#include "actors/storage/lease_queries.hpp"

#include <algorithm>

namespace troupe {

std::variant<query_result, refusal, renew_leases_request>
run_lease_query(const storage::state_machine& machine, const routed_query& q, std::int64_t log_time_ms) {
  const auto& rights = *machine.access().rights_of(q.caller.id);
  const bool sees_all = q.local.sees_foreign_leases;
  const auto* keys = std::get_if<lease_keys_query>(&q.request);
  const bool any_owner =
      keys ? sees_all || machine.may_use(keys->lease, rights) : !std::get<lease_query>(q.request).ids.empty();
  const auto owner = q.leases_of ? q.leases_of : rights.leases_of();
  auto result = machine.run(q.request, log_time_ms, any_owner ? user_id{} : owner);
  // All its keys count, not those of one page: where the refusals begin would tell the name of a key.
  if (keys && any_owner && !machine.has_keys_within(keys->lease, rights.read))
    return refusal{refusal_kind::forbidden, 0, "the user may not read all keys of the lease"};
  if (q.is_renewal || !sees_all) {
    const auto foreign =
        std::erase_if(result.leases, [&](auto& lease) { return !machine.may_use(lease.id, rights); });
    if (foreign != 0 && sees_all)
      return refusal{refusal_kind::forbidden, 0, "the user may not renew the lease"};
  }
  const auto is_renewed = [&](auto& lease) { return machine.leases().at(lease.id).belongs_to(q.leases_of); };
  if (q.is_renewal && !std::ranges::all_of(result.leases, is_renewed)) {
    renew_leases_request again;
    for (const auto& lease : result.leases)
      again.ids.push_back(lease.id);
    return again;
  }
  if (q.times) q.times->fill(result.leases);
  return result;
}

} // namespace troupe
