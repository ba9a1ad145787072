// The part of call_tracker that minds which cluster and which version it talks to. Sessions, leases and
// revisions are numbers that count only within one cluster, and a cluster that was wiped and created again
// has the same addresses. A process never changes its cluster, so one answer per link tells it.

#include "client/call_tracker.hpp"

#include "command/check_search.hpp"
#include "command/counted_range.hpp"

#include <utility>
#include <vector>

namespace troupe::client {

namespace {

/// Before a node that has named no cluster is asked again.
constexpr std::int64_t ask_cluster_again_ms = 200;

template <class Body>
auto* lease_query_in(Body& body) {
  auto* read = std::get_if<read_request>(&body);
  return read ? std::get_if<lease_query>(&read->body) : nullptr;
}

bool sorts_or_filters(const call_body& body) {
  const auto* read = std::get_if<read_request>(&body);
  const auto* range = read ? std::get_if<range_query>(&read->body) : nullptr;
  return range && range->scans();
}

bool asks_for_count(const call_body& body) {
  const auto* read = std::get_if<read_request>(&body);
  return read && counted_range(read->body);
}

bool reads_vectors(const call_body& body) {
  const auto* read = std::get_if<read_request>(&body);
  return read && asks_for_vectors(read->body);
}

bool asks_for_new_search(const call_body& body) {
  const auto* search = std::get_if<search_request>(&body);
  return search != nullptr && is_misread_below_level_10(*search);
}

bool asks_for_result_page(const call_body& body) {
  const auto* search = std::get_if<search_request>(&body);
  return search != nullptr && needs_level_11(*search);
}

bool asks_for_places(const call_body& body) {
  const auto* search = std::get_if<search_request>(&body);
  return search != nullptr && needs_level_16(*search);
}

bool needs_replica_checks(const call_body& body) {
  return std::holds_alternative<verify_request>(body) || std::holds_alternative<restore_notice>(body);
}

} // namespace

void call_tracker::node_answered(feature_level level, cluster_id cluster) {
  node_level_ = level;
  if (cluster) node_belongs_to(cluster);
}

void call_tracker::learn_cluster(const answer& to_status, std::int64_t now_ms) {
  const auto* status = std::get_if<cluster_status>(&to_status.body);
  if (status && status->cluster) node_belongs_to(status->cluster);
  // An older node names its cluster only in its status, which not every user may read.
  const auto* refused = std::get_if<refusal>(&to_status.body);
  if (refused && node_level_ < levels::cluster_id_in_answers &&
      (refused->kind == refusal_kind::forbidden || refused->kind == refusal_kind::unauthenticated))
    node_checked_ = true;
  if (!awaits_cluster()) return;
  last_error_ = refused ? refused->detail : "the node belongs to no cluster yet; troupe status says why";
  node_failed_ = true;
  pause(now_ms + ask_cluster_again_ms);
}

void call_tracker::node_belongs_to(cluster_id cluster) {
  node_checked_ = true;
  const auto former = std::exchange(cluster_, cluster);
  if (!former || former == cluster) return;
  session_.end();
  leases_.cluster_replaced();
  std::vector<call_map::iterator> ended;
  for (auto place = calls_.begin(); place != calls_.end(); ++place) {
    auto& c = place->second;
    if (!c.sent || (c.request && c.link == link_)) continue;
    if (changes_something(c)) {
      ended.push_back(place);
      continue;
    }
    if (const auto* watch = std::get_if<watch_request>(&c.body); watch && watch->from && !c.cluster)
      c.cluster = former;
    // A node of the former cluster may still answer over an older link.
    forget_attempt(c);
    waiting_others_.insert(place->first);
  }
  for (auto place : ended)
    give_up(place, "the cluster was replaced by another one");
}

bool call_tracker::must_wait(const open_call& c) const {
  if (awaits_cluster()) return !std::holds_alternative<status_request>(c.body);
  const auto* leases = lease_query_in(c.body);
  return node_level_ == 0 &&
         ((leases && leases->with_time_left) || asks_for_count(c.body) || asks_for_new_search(c.body) ||
          asks_for_result_page(c.body) || asks_for_places(c.body) || sorts_or_filters(c.body) ||
          reads_vectors(c.body) || needs_replica_checks(c.body));
}

std::optional<call_result> call_tracker::result_for_old_node(const open_call& c) const {
  if (node_level_ < levels::replica_checks && needs_replica_checks(c.body))
    return failure{failure_kind::conflict, "the node's version is too old for this request; upgrade it"};
  if (node_level_ < levels::kept_vectors && reads_vectors(c.body))
    return failure{failure_kind::conflict, "the node's version is too old to return vectors; upgrade it"};
  if ((node_level_ < levels::result_pages && asks_for_result_page(c.body)) ||
      (node_level_ < levels::places && asks_for_places(c.body)))
    return failure{failure_kind::conflict,
                   "the node's version is too old for the options of this search; upgrade it"};
  if (node_level_ < levels::search_warnings && asks_for_new_search(c.body))
    return failure{failure_kind::conflict,
                   "the node's version is too old for this order or for *; upgrade it"};
  if (node_level_ < levels::rich_transactions && sorts_or_filters(c.body))
    return failure{failure_kind::conflict,
                   "the node's version is too old to sort or filter a range; upgrade it"};
  if (node_level_ >= levels::range_count || !asks_for_count(c.body)) return std::nullopt;
  return failure{failure_kind::conflict, "the node's version is too old to count keys; upgrade it"};
}

std::optional<call_result> call_tracker::result_for_former_leases(const open_call& c) const {
  if (!c.command && leases_.writes_to_former(c.body))
    return failure{failure_kind::conflict,
                   "the lease belongs to a cluster that was replaced by another one; nothing was applied"};
  const auto* renew = std::get_if<renew_leases_request>(&c.body);
  if (renew && !renew->ids.empty() && leases_.without_former(*renew).ids.empty()) return query_result{};
  return std::nullopt;
}

void call_tracker::fit_to_node(const open_call& c, request& r) const {
  if (auto* renew = std::get_if<renew_leases_request>(&r.body)) *renew = leases_.without_former(*renew);
  if (auto* leases = lease_query_in(r.body); leases && node_level_ < levels::lease_time_left)
    leases->with_time_left = false;
  if (auto* watch = std::get_if<watch_request>(&r.body); watch && is_of_former_cluster(c)) {
    watch->from.reset();
    watch->wait = false;
  }
}

void call_tracker::report_replaced_cluster(const open_call& c, answer& a) const {
  auto* seen = std::get_if<watch_result>(&a.body);
  if (seen && seen->code == watch_outcome::ok && is_of_former_cluster(c))
    *seen = {watch_outcome::compacted, seen->revision, nullptr, "the cluster was replaced by another one"};
}

} // namespace troupe::client
