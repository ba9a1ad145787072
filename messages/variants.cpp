#include "base/compiled_variant_definitions.hpp"
#include "messages/peer_protocol.hpp"

namespace troupe {

template struct compiled<peer_message::plain>;

} // namespace troupe
