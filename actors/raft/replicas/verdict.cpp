#include "actors/raft/replicas/verdict.hpp"

#include <algorithm>

namespace troupe {

namespace {

bool is_majority(const membership& members, const auto& counts) {
  const auto votes =
      std::ranges::count_if(members.members, [&](const member& m) { return m.voter && counts(m.id); });
  return static_cast<std::size_t>(votes) > members.voters() / 2;
}

bool is_in_state(const comparison& done, const node_id& id, replica_state state) {
  const auto found = std::ranges::find(done.nodes, id, &replica_result::id);
  return found != done.nodes.end() && found->state == state;
}

std::uint32_t most_frequent_version(const std::map<node_id, hash_answer>& answers) {
  std::map<std::uint32_t, unsigned> counts;
  for (const auto& [id, one] : answers)
    if (!one.hash.empty()) ++counts[one.version];
  const auto most = std::ranges::max_element(counts, {}, [](const auto& count) { return count.second; });
  return most == counts.end() ? 0 : most->first;
}

} // namespace

std::vector<replica_result> judge_hashes(const membership& members,
                                         const std::map<node_id, hash_answer>& answers,
                                         const node_predicate& is_quarantined) {
  const auto version = most_frequent_version(answers);
  std::vector<replica_result> nodes;
  for (const auto& m : members.members) {
    const auto& one = answers.at(m.id);
    if (one.hash.empty() || one.version != version)
      nodes.push_back(
          {.id = m.id, .why_not = one.hash.empty() ? one.why_not : "its version hashes differently"});
    else
      nodes.push_back({m.id, replica_state::agrees, one.hash});
  }
  for (auto& node : nodes) {
    if (node.hash.empty()) continue;
    const auto is_same = [&](const replica_result& other) {
      return other.hash.empty() || other.hash == node.hash || is_quarantined(other.id);
    };
    const auto has_it = [&](const node_id& id) {
      return !is_quarantined(id) && std::ranges::find(nodes, id, &replica_result::id)->hash == node.hash;
    };
    if (is_majority(members, has_it)) continue;
    if (is_quarantined(node.id))
      node.state = replica_state::quarantined;
    else if (!std::ranges::all_of(nodes, is_same))
      node.state = replica_state::differs;
  }
  return nodes;
}

bool has_difference(const comparison& done) {
  return std::ranges::any_of(done.nodes, [](const replica_result& node) {
    return node.state == replica_state::differs || node.state == replica_state::quarantined;
  });
}

bool has_majority(const membership& members, const comparison& done) {
  return is_majority(members,
                     [&](const node_id& id) { return is_in_state(done, id, replica_state::agrees); });
}

comparison confirmed(const membership& members, const comparison& first, comparison second) {
  if (!has_difference(second)) return first;
  if (!has_majority(members, first) || !has_majority(members, second)) return second;
  for (auto& node : second.nodes)
    if (node.state == replica_state::differs && is_in_state(first, node.id, replica_state::differs))
      node.state = replica_state::quarantined;
  return second;
}

} // namespace troupe
