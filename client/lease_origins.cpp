#include "client/lease_origins.hpp"

#include <algorithm>

namespace troupe::client {

namespace {

void forget_surplus(std::set<lease_id>& leases) {
  while (leases.size() > lease_origins::leases_max)
    leases.erase(leases.begin());
}

} // namespace

void lease_origins::note(const call_body& asked, const call_result& result) {
  const auto* read = std::get_if<query_result>(&result);
  if (read && std::holds_alternative<renew_leases_request>(asked))
    for (const auto& lease : read->leases)
      current_.insert(lease.id);
  if (const auto* written = std::get_if<command_result>(&result); written && !written->results.empty()) {
    const auto* lease = std::get_if<lease_result>(&written->results.front());
    if (lease && std::holds_alternative<revoke_lease>(asked)) current_.erase(lease->id);
    if (lease && std::holds_alternative<grant_lease>(asked)) {
      current_.insert(lease->id);
      former_.erase(lease->id);
    }
  }
  forget_surplus(current_);
}

void lease_origins::cluster_replaced() {
  former_.merge(current_);
  current_.clear();
  forget_surplus(former_);
}

bool lease_origins::is_former(const key_end* end) const {
  return end && end->when == key_end::kind::lease && former_.contains(end->lease);
}

bool lease_origins::writes_to_former(const call_body& asked) const {
  if (former_.empty()) return false;
  if (const auto* revoke = std::get_if<revoke_lease>(&asked)) return former_.contains(revoke->id);
  const auto* write = std::get_if<transaction>(&asked);
  return write &&
         any_operation(*write, [this](const auto& op) { return this->is_former(op.footprint().expiry); });
}

renew_leases_request lease_origins::without_former(renew_leases_request asked) const {
  std::erase_if(asked.ids, [this](lease_id id) { return former_.contains(id); });
  return asked;
}

} // namespace troupe::client
