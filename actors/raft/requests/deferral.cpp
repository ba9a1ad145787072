#include "actors/raft/requests/deferral.hpp"

#include "actors/raft/requests/access_check.hpp"

namespace troupe {

namespace {

bool is_checked_only_now(const request& r) {
  if (std::holds_alternative<access_request>(r.body)) return !r.local.without_leader;
  if (const auto* write = std::get_if<write_request>(&r.body)) return write->embed;
  if (r.from.caller == member_caller) return false;
  if (auto* backup = std::get_if<backup_request>(&r.body)) return !backup->covers || backup->offset == 0;
  return std::holds_alternative<member_request>(r.body) || std::holds_alternative<transfer_request>(r.body);
}

bool works_without_leader(const request& r) {
  if (r.local.without_leader) return true;
  if (const auto* read = std::get_if<read_request>(&r.body)) return read->mode == consistency::stale;
  if (const auto* search = std::get_if<search_request>(&r.body))
    return search->freshness == consistency::stale;
  return std::holds_alternative<status_request>(r.body) || std::holds_alternative<key_hash_request>(r.body);
}

/// While access control is off, such credentials may count as none.
bool may_be_ignored(const credentials& from) {
  return from.token ? from.maybe_for_proxy : !from.certified_name.empty();
}

} // namespace

std::optional<deferral> why_not_yet(const request& r, const node_progress& node) {
  if (may_be_ignored(r.from) && !node.access_is_on &&
      ((node.joins && !std::holds_alternative<status_request>(r.body)) ||
       (!node.caught_up && !works_without_leader(r))))
    return deferral::access_control_may_be_on;
  if (node.lacks_level) return deferral::level;
  if (node.joins && shows_keys(r) && r.from.caller != member_caller) return deferral::joining;
  if (node.lacks_model) return deferral::first_model;
  if (!is_checked_only_now(r)) return std::nullopt;
  const auto* access = std::get_if<access_request>(&r.body);
  return access && access->own ? deferral::own_access : deferral::checked_only_now;
}

} // namespace troupe
