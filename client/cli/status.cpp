// Chooses the node from which to read the cluster status.

#include "client/address_book.hpp"
#include "client/cli/commands.hpp"

#include <algorithm>
#include <chrono>
#include <future>
#include <ranges>
#include <string>
#include <tuple>
#include <utility>
#include <vector>

namespace troupe::client {

namespace {

/// Timeout for a node that may know more than the first one that answered.
constexpr std::chrono::milliseconds another_max{2'000};

/// Most endpoints queried in parallel.
constexpr std::size_t asked_max = 16;

result<cluster_status> ask_only(const std::string& endpoint, const cli_options& o) {
  auto options = o.client;
  options.timeout = std::min(options.timeout, another_max);
  return client{{endpoint}, options}.status();
}

bool is_from_leader(const cluster_status& status) {
  return status.leader && status.leader == status.self;
}

/// Of the endpoint that knows most: the leader, or else a node that can say where it is, or else a member.
cluster_status best_of_endpoints(const cli_options& o, cluster_status best) {
  const auto knowledge = [](const cluster_status& s) {
    return std::tuple{is_from_leader(s), s.leader && !s.members.empty(), static_cast<bool>(s.leader),
                      static_cast<bool>(s.cluster)};
  };
  for (auto& status : status_of_each(o))
    if (status && knowledge(*status) > knowledge(best)) best = *std::move(status);
  return best;
}

/// Empty if the status does not say. It names no client ports, which a client with a token needs.
std::string address_of_leader(const cli_options& o, const cluster_status& status) {
  const auto leader = std::ranges::find(status.members, status.leader, &member_status::id);
  const bool usable = o.client.token.empty() && status.leader && leader != status.members.end() &&
                      parse_address(leader->peer_address);
  return usable ? leader->peer_address : std::string{};
}

/// Goes from the status of any node to that of the leader, which knows more, in particular the durable index
/// of each member.
cluster_status find_leader(const cli_options& o, cluster_status status) {
  std::string tried;
  const auto follow = [&] {
    const auto address = address_of_leader(o, status);
    if (is_from_leader(status) || address.empty() || std::exchange(tried, address) == address) return;
    if (auto better = ask_only(address, o)) status = *std::move(better);
  };
  follow();
  // The node may know no leader, or not its address, or one that cannot be reached from here.
  if (is_from_leader(status) || o.endpoints.size() < 2) return status;
  status = best_of_endpoints(o, std::move(status));
  follow();
  return status;
}

} // namespace

std::vector<result<cluster_status>> status_of_each(const cli_options& o) {
  // In parallel: status is often used when something is wrong, and nodes that do not answer would delay the
  // rest.
  std::vector<std::future<result<cluster_status>>> asked;
  for (auto& endpoint : o.endpoints | std::views::take(asked_max))
    asked.push_back(std::async(std::launch::async, [&] { return ask_only(endpoint, o); }));
  std::vector<result<cluster_status>> answers;
  for (auto& one : asked)
    answers.push_back(one.get());
  return answers;
}

result<cluster_status> status_of_leader(const cli_options& o, client& first) {
  const auto own = first.status();
  if (!own) return own.error();
  auto status = find_leader(o, *own);
  // A node applies an entry only when its own disk has synced it, so the leader can be behind the followers.
  if (own->cluster == status.cluster && own->applied > status.applied) {
    status.level = std::max(status.level, own->level);
    status.level_held = own->level_held;
  }
  return status;
}

result<cluster_status> status_of_leader(const cli_options& o) {
  client first{o.endpoints, o.client};
  return status_of_leader(o, first);
}

result<client_options> options_for_long_request(const cli_options& o, std::uint64_t wait_ms,
                                                const std::string& what) {
  const auto status = status_of_leader(o);
  if (!status) return status.error();
  if (!status->leader)
    return failure{failure_kind::unavailable,
                   what + " needs a leader, and " + status->self.name + " knows none"};
  auto options = o.client;
  options.timeout = std::chrono::milliseconds{wait_ms};
  return options;
}

} // namespace troupe::client
