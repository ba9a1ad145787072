#include "actors/cluster/forming_report.hpp"

namespace troupe {

cluster_forming forming_report(const raft::bootstrap& bootstrap, const peer_identity_options& options) {
  cluster_forming out;
  out.problem = bootstrap.problem();
  for (auto& address : options.addresses) {
    member_status row;
    row.peer_address = address;
    row.role = node_role::forming;
    row.voter = false;
    if (auto* met = bootstrap.met(address)) {
      row.id = met->id;
      row.http_address = met->http_address;
      row.last_contact_ms = 0;
    } else {
      const auto id = options.ids.find(address);
      if (const auto http = options.http_addresses.find(address); http != options.http_addresses.end())
        row.http_address = http->second;
      const bool has_id = id != options.ids.end();
      row.id = has_id ? id->second : node_id{row.http_address.empty() ? address : row.http_address};
      if (!out.missing.empty()) out.missing += " and ";
      out.missing += has_id ? row.id.name + " at " + address : "the node at " + row.id.name;
    }
    out.nodes.push_back(std::move(row));
  }
  return out;
}

} // namespace troupe
