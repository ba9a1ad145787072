#include "client/linked_node.hpp"

#include "command/check_search.hpp"
#include "command/counted_range.hpp"

#include <utility>

namespace troupe::client {

namespace {

template <class Body>
auto* lease_query_in(Body& body) {
  auto* read = std::get_if<read_request>(&body);
  return read ? std::get_if<lease_query>(&read->body) : nullptr;
}

/// Completes "too old", or is null if a node of this level understands the call.
const char* too_old(feature_level level, const call_body& body) {
  if (const auto* read = std::get_if<read_request>(&body)) {
    const auto* range = std::get_if<range_query>(&read->body);
    if (level < levels::kept_vectors && asks_for_vectors(read->body)) return "to return vectors";
    if (level < levels::rich_transactions && range && range->scans()) return "to sort or filter a range";
    if (level < levels::range_count && counted_range(read->body)) return "to count keys";
  } else if (const auto* search = std::get_if<search_request>(&body)) {
    if ((level < levels::result_pages && needs_level_11(*search)) ||
        (level < levels::places && needs_level_16(*search)) ||
        (level < levels::groups && needs_level_21(*search)) ||
        (level < levels::retrieval && needs_level_22(*search)))
      return "for the options of this search";
    if (level < levels::guarded_changes && search->strict) return "for a strict change by filter";
    if (level < levels::search_warnings && is_misread_below_level_10(*search))
      return "for this order or for *";
  } else if (std::holds_alternative<verify_request>(body) || std::holds_alternative<restore_notice>(body)) {
    if (level < levels::replica_checks) return "for this request";
  } else if (std::holds_alternative<flush_request>(body)) {
    if (level < levels::backup_flushes) return "for this request";
  }
  return nullptr;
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
  if (awaits_cluster()) return !std::holds_alternative<status_request>(c.body);
  const auto* leases = lease_query_in(c.body);
  const auto* change = std::get_if<collection_change>(&c.body);
  return level_ == 0 &&
         ((leases && leases->with_time_left) || (change && change->omits_prefix) || too_old(0, c.body));
}

std::optional<call_result> linked_node::result_without_sending(const open_call& c) const {
  if (const auto* what = too_old(level_, c.body))
    return failure{failure_kind::conflict,
                   std::string{"the node's version is too old "} + what + "; upgrade it"};
  if (!c.command && leases_.writes_to_former(c.body))
    return failure{failure_kind::conflict,
                   "the lease belongs to a cluster that was replaced by another one; nothing was applied"};
  const auto* renew = std::get_if<renew_leases_request>(&c.body);
  if (renew && !renew->ids.empty() && leases_.without_former(*renew).ids.empty()) return query_result{};
  return std::nullopt;
}

void linked_node::fit(const open_call& c, request& r) const {
  if (auto* write = std::get_if<write_request>(&r.body); write && level_ < levels::guarded_changes)
    write->omits_prefix = false;
  if (auto* renew = std::get_if<renew_leases_request>(&r.body)) *renew = leases_.without_former(*renew);
  if (auto* leases = lease_query_in(r.body); leases && level_ < levels::lease_time_left)
    leases->with_time_left = false;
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
