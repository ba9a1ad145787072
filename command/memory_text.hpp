#pragma once

#include "command/node_report.hpp"

#include <string>

namespace troupe {

/// The resident bytes that none of the parts in memory_usage explains.
std::uint64_t other_memory_bytes(const node_usage& usage);

/// "201 MiB of 256 MiB (data 40 MiB, text index 120 MiB, other 41 MiB)", without the parts below 1 MiB.
std::string describe_memory(const node_usage& usage);

} // namespace troupe
