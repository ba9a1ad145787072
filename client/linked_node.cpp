#include "client/linked_node.hpp"

#include "command/search_archive.hpp"

#include <utility>

namespace troupe::client {

namespace {

/// Returns whether a part of a search would be lost on its way to a node of this level.
bool is_too_new(const call_body& body, feature_level level) {
  const auto* search = std::get_if<search_request>(&body);
  if (search == nullptr || level >= feature_level_newest) return false;
  const auto sent = decode<search_request>(encode(*search, level), "search", level);
  return !sent || encode(*sent, feature_level_newest) != encode(*search, feature_level_newest);
}

} // namespace

void linked_node::replace() {
  level_ = 0;
  checked_ = false;
}

cluster_id linked_node::belongs_to(cluster_id cluster) {
  checked_ = true;
  const auto former = std::exchange(cluster_, cluster);
  if (!former || former == cluster) return {};
  leases_.cluster_replaced();
  return former;
}

bool linked_node::must_wait(const open_call& c) const {
  if (level_ == 0 && is_too_new(c.body, client_level_oldest)) return true;
  return awaits_cluster() && !std::holds_alternative<status_request>(c.body);
}

std::optional<call_result> linked_node::result_without_sending(const open_call& c) const {
  if (!c.command && leases_.writes_to_former(c.body))
    return failure{failure_kind::conflict,
                   "the lease belongs to a cluster that was replaced by another one; nothing was applied"};
  if (level_ != 0 && is_too_new(c.body, level_))
    return failure{failure_kind::invalid, "the node's version is too old for an option of this search"};
  const auto* renew = std::get_if<renew_leases_request>(&c.body);
  if (renew && !renew->ids.empty() && leases_.without_former(*renew).ids.empty()) return query_result{};
  return std::nullopt;
}

void linked_node::fit(const open_call& c, request& r) const {
  if (auto* renew = std::get_if<renew_leases_request>(&r.body)) *renew = leases_.without_former(*renew);
  if (auto* watch = std::get_if<watch_request>(&r.body); watch && is_of_former_cluster(c)) {
    watch->from.reset();
    watch->wait = false;
  }
}

void linked_node::report_replaced_cluster(const open_call& c, answer& a) const {
  auto* seen = std::get_if<watch_result>(&a.body);
  if (seen && seen->code == watch_outcome::ok && is_of_former_cluster(c))
    *seen = {watch_outcome::compacted, seen->revision, nullptr, "the cluster was replaced by another one"};
}

} // namespace troupe::client
