#pragma once

// What an actor does about a value on disk that cannot be read.

#include "actors/messages/supervisor_messages.hpp"
#include "base/value_pool.hpp"
#include "command/request.hpp"

#include <caf/all.hpp>
#include <spdlog/spdlog.h>

namespace troupe {

/// Logs the damage, and returns the refusal for a request that only reads. The caller is told to ask another
/// node, and is not told this node's paths.
inline refusal refusal_for(const unreadable_value& why) {
  spdlog::error("values: DAMAGED; check the disk, and replace this node: {}", why.what());
  return {refusal_kind::not_ready, 1'000, "a value on this node's disk cannot be read; ask another node"};
}

/// Installs an exception handler in the actor: an unreadable_value that escapes from a message handler ends
/// the actor, and has the supervisor stop the node. Other exceptions get CAF's default handling.
inline void stop_at_unreadable_value(caf::scheduled_actor& self, const supervisor_actor& supervisor) {
  static constexpr std::string_view advice = ". Replace this node; if no majority is left without it, "
                                             "`troupe recover` names the lost keys and saves the "
                                             "others (docs/operate/values-on-disk.md)";
  self.set_exception_handler(
      [supervisor](caf::scheduled_actor* actor, std::exception_ptr& thrown) -> caf::error {
        try {
          std::rethrow_exception(thrown);
        } catch (const unreadable_value& why) {
          caf::anon_send(supervisor, fatal_failure{exit_code::storage, why.what() + std::string{advice}});
          return caf::sec::runtime_error;
        } catch (...) {
          return caf::scheduled_actor::default_exception_handler(actor, thrown);
        }
      });
}

} // namespace troupe
