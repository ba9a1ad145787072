#include "base/compiled_variant_definitions.hpp"
#include "raft/rpc.hpp"

namespace troupe {

template struct compiled<raft::message::plain>;

template bool operator==(const raft::message&, const raft::message&);

} // namespace troupe
