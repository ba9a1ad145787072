#pragma once

// The dialer opens connections for peer links, so that neither a link nor CAF's middleman blocks on an
// address that does not answer. Local messages only.

#include "messages/local_message.hpp"

#include <caf/actor_control_block.hpp>
#include <caf/actor_system.hpp>
#include <caf/error.hpp>
#include <caf/message.hpp>
#include <caf/sec.hpp>
#include <caf/typed_actor.hpp>

#include <cstdint>
#include <string>

namespace troupe {

struct dial_request {
  std::string host;
  std::uint16_t port = 0;
};

/// Returns the actor that the other node has published on that port, or an error within a few seconds. No
/// request waits for another one.
using dialer_actor = caf::typed_actor<caf::replies_to<dial_request>::with<caf::strong_actor_ptr>>;

/// The dialer's error if no TCP connection came about.
inline constexpr auto nobody_listens = caf::sec::socket_operation_failed;

/// What an error of the dialer says to a person. It continues a sentence that begins with the address, as in
/// ": Connection refused" and " is an HTTP port".
inline std::string dial_failure(const caf::error& e, const caf::actor_system& system) {
  const auto& context = e.context();
  if (context.size() == 1 && context.match_element<std::string>(0)) return context.get_as<std::string>(0);
  return e == caf::sec::request_timeout ? " does not answer" : ": " + system.render(e);
}

} // namespace troupe

TROUPE_LOCAL_MESSAGE(troupe::dial_request)
