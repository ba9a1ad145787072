#pragma once

// The client as an actor, for programs that consist of CAF actors (0.17) themselves:
//
//   struct config : caf::actor_system_config {
//     config() { troupe::client::configure(*this); }
//   };
//
//   auto store = troupe::client::spawn_store(system, {"127.0.0.1:7000", "127.0.0.1:7001"});
//   if (!store) return report(system.render(store.error()));
//   self->request(*store, caf::infinite, troupe::client::get_request{"greeting"})
//       .then([=](troupe::client::get_done& read) { use(read.found); },
//             [=](caf::error& why) { report(self->system().render(why)); });
//
// docs/reference/cpp.md says what else the actor system needs. Programs without actors use client/client.hpp.

#include "client/call.hpp"
#include "client/failure.hpp"
#include "client/options.hpp"
#include "client/requests.hpp"
#include "messages/local_message.hpp"

#include <caf/actor_system.hpp>
#include <caf/actor_system_config.hpp>
#include <caf/config.hpp>
#include <caf/error.hpp>
#include <caf/expected.hpp>
#include <caf/typed_actor.hpp>

#include <optional>
#include <string>
#include <vector>

static_assert(CAF_VERSION / 100 == 17,
              "troupe is built with CAF 0.17, whose actors other versions cannot use");

namespace troupe::client {

/// Answers every request within client_options::timeout, so request it with caf::infinite. The answer is the
/// result, or an error that equals a failure_kind: `why == failure_kind::conflict`. Writes are sent again to
/// other nodes until the timeout, and still applied at most once.
///
/// Any number of actors may share one store actor. Requests that arrive together travel together, and may
/// overtake each other unless the caller waits for the answer. Only actors of the same actor system can use
/// it: CAF does not send these messages over the network.
using store_actor = caf::typed_actor<
    caf::replies_to<put_request>::with<put_done>, caf::replies_to<get_request>::with<get_done>,
    caf::replies_to<erase_request>::with<erase_done>,
    caf::replies_to<erase_range_request>::with<erase_range_done>,
    caf::replies_to<increment_request>::with<increment_done>,
    caf::replies_to<touch_request>::with<touch_done>, caf::replies_to<bulk_request>::with<bulk_done>,
    caf::replies_to<patch_request>::with<patch_done>,
    caf::replies_to<transaction_request>::with<command_result>,
    caf::replies_to<scan_request>::with<query_result>, caf::replies_to<grant_lease>::with<lease_granted>,
    caf::replies_to<revoke_lease>::with<lease_revoked>,
    // `leases` in the result has those that exist; a renewal gives them their full time again
    caf::replies_to<renew_request>::with<query_result>, caf::replies_to<lease_query>::with<query_result>,
    // what spawn_watch() is made of (client/watching.hpp)
    caf::replies_to<watch_step>::with<watch_result>,
    // The result has the code ok. Only one node has the snapshot of a paged search, so set `snapshot` or
    // client_options::prefer_leader to false to read several pages.
    caf::replies_to<search_request>::with<search_result>,
    // the status as reported by the node that this actor is connected to
    caf::replies_to<status_request>::with<cluster_status>,
    // makes that node write a snapshot now and compact its log
    caf::replies_to<snapshot_now_request>::with<snapshot_result>,
    // reads a part of a snapshot file of one node (command/request.hpp), to copy the whole file;
    // failure_kind::conflict if that node was lost or has closed the file: then begin again
    caf::replies_to<backup_request>::with<backup_part>,
    caf::replies_to<transfer_request>::with<transfer_result>,
    // true: keeps the cluster at its current feature level, so that nodes can be downgraded; false: lets it
    // rise
    caf::replies_to<hold_feature_level>::with<command_result>,
    // safe to repeat after a lost answer; failure_kind::conflict: this change is not possible now
    caf::replies_to<member_request>::with<member_result>,
    // users, roles and tokens (command/access.hpp)
    caf::replies_to<access_change>::with<command_result>,
    caf::replies_to<access_request>::with<access_listing>,
    // values that could not be embedded wait for the embedder again
    caf::replies_to<retry_embeddings>::with<command_result>,
    caf::replies_to<skip_to_revision>::with<command_result>,
    // command/collection.hpp
    caf::replies_to<collection_change>::with<command_result>,
    caf::replies_to<collections_request>::with<collection_listing>,
    // compares the replicas (command/replicas.hpp)
    caf::replies_to<verify_request>::with<comparison>,
    // any of the above with a shorter timeout (client/request_calls.hpp); a failure is part of the answer
    caf::replies_to<call>::with<call_answer>,
    // Ends all requests, closes the session and stops the actor; answered when that is done, at most 0.5 s
    // later. An exit message does the same, except one with the reason `kill`, which leaves the session open.
    caf::replies_to<caf::close_atom>::with<caf::ok_atom>>;

/// Prepares the configuration of an actor system for spawn_store(): CAF's network module, heartbeats, and the
/// messages between clients and nodes. Call it in the constructor of the configuration or after parse().
void configure(caf::actor_system_config& config);

/// Spawns the actor, which connects at once and stays connected until it ends. The actor system does not end
/// before it. `endpoints` are peer ports of nodes, "host:port"; one that can be reached is enough, because
/// the others are learned from it. failure_kind::invalid if the arguments or the settings of the actor system
/// cannot work; the message names them.
caf::expected<store_actor> spawn_store(caf::actor_system& system, const std::vector<std::string>& endpoints,
                                       const client_options& options = {});

/// Lets CAF convert and compare errors with kinds of failure.
caf::error make_error(failure_kind kind);
caf::error make_error(failure why);

/// The failure that an error stands for; nullopt for an error of CAF, such as that of an actor that has
/// ended.
std::optional<failure> failure_of(const caf::error& why);

} // namespace troupe::client

TROUPE_LOCAL_MESSAGE(troupe::client::put_request)
TROUPE_LOCAL_MESSAGE(troupe::client::put_done)
TROUPE_LOCAL_MESSAGE(troupe::client::get_request)
TROUPE_LOCAL_MESSAGE(troupe::client::get_done)
TROUPE_LOCAL_MESSAGE(troupe::client::erase_request)
TROUPE_LOCAL_MESSAGE(troupe::client::erase_done)
TROUPE_LOCAL_MESSAGE(troupe::client::erase_range_request)
TROUPE_LOCAL_MESSAGE(troupe::client::erase_range_done)
TROUPE_LOCAL_MESSAGE(troupe::client::increment_request)
TROUPE_LOCAL_MESSAGE(troupe::client::increment_done)
TROUPE_LOCAL_MESSAGE(troupe::client::touch_request)
TROUPE_LOCAL_MESSAGE(troupe::client::touch_done)
TROUPE_LOCAL_MESSAGE(troupe::client::patch_request)
TROUPE_LOCAL_MESSAGE(troupe::client::patch_done)
TROUPE_LOCAL_MESSAGE(troupe::grant_lease)
TROUPE_LOCAL_MESSAGE(troupe::client::lease_granted)
TROUPE_LOCAL_MESSAGE(troupe::revoke_lease)
TROUPE_LOCAL_MESSAGE(troupe::client::lease_revoked)
TROUPE_LOCAL_MESSAGE(troupe::client::renew_request)
TROUPE_LOCAL_MESSAGE(troupe::lease_query)
TROUPE_LOCAL_MESSAGE(troupe::client::watch_step)
TROUPE_LOCAL_MESSAGE(troupe::watch_result)
TROUPE_LOCAL_MESSAGE(troupe::client::bulk_request)
TROUPE_LOCAL_MESSAGE(troupe::client::bulk_done)
TROUPE_LOCAL_MESSAGE(troupe::client::transaction_request)
TROUPE_LOCAL_MESSAGE(troupe::command_result)
TROUPE_LOCAL_MESSAGE(troupe::client::scan_request)
TROUPE_LOCAL_MESSAGE(troupe::query_result)
TROUPE_LOCAL_MESSAGE(troupe::search_request)
TROUPE_LOCAL_MESSAGE(troupe::search_result)
TROUPE_LOCAL_MESSAGE(troupe::status_request)
TROUPE_LOCAL_MESSAGE(troupe::cluster_status)
TROUPE_LOCAL_MESSAGE(troupe::snapshot_now_request)
TROUPE_LOCAL_MESSAGE(troupe::snapshot_result)
TROUPE_LOCAL_MESSAGE(troupe::backup_request)
TROUPE_LOCAL_MESSAGE(troupe::backup_part)
TROUPE_LOCAL_MESSAGE(troupe::transfer_request)
TROUPE_LOCAL_MESSAGE(troupe::transfer_result)
TROUPE_LOCAL_MESSAGE(troupe::hold_feature_level)
TROUPE_LOCAL_MESSAGE(troupe::member_request)
TROUPE_LOCAL_MESSAGE(troupe::member_result)
TROUPE_LOCAL_MESSAGE(troupe::access_change)
TROUPE_LOCAL_MESSAGE(troupe::access_request)
TROUPE_LOCAL_MESSAGE(troupe::access_listing)
TROUPE_LOCAL_MESSAGE(troupe::retry_embeddings)
TROUPE_LOCAL_MESSAGE(troupe::skip_to_revision)
TROUPE_LOCAL_MESSAGE(troupe::collection_change)
TROUPE_LOCAL_MESSAGE(troupe::collections_request)
TROUPE_LOCAL_MESSAGE(troupe::collection_listing)
TROUPE_LOCAL_MESSAGE(troupe::verify_request)
TROUPE_LOCAL_MESSAGE(troupe::comparison)
TROUPE_LOCAL_MESSAGE(troupe::client::call)
TROUPE_LOCAL_MESSAGE(troupe::client::call_answer)
