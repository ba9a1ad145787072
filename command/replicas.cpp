#include "command/replicas.hpp"

namespace troupe {

std::string_view to_string(replica_state state) {
  switch (state) {
  case replica_state::agrees: return "agrees";
  case replica_state::differs: return "differs";
  case replica_state::quarantined: return "quarantined";
  case replica_state::not_compared: return "not compared";
  }
  return "unknown";
}

} // namespace troupe
