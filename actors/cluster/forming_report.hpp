#pragma once

// What a node says about a cluster that has not formed yet: which nodes it has met, and for which it waits.

#include "actors/messages/raft_messages.hpp"
#include "raft/bootstrap.hpp"

#include <map>
#include <string>
#include <vector>

namespace troupe {

/// `ids`: of the listed nodes, by peer address, as far as the configuration names them.
cluster_forming forming_report(const raft::bootstrap& bootstrap, const std::vector<std::string>& addresses,
                               const std::map<std::string, node_id>& ids);

} // namespace troupe
