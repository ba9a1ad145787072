#pragma once

// Watching keys from programs made of CAF actors:
//
//   auto watch = spawn_watch(system, store, {.prefix = "user/"}, receiver);
//   caf::anon_send_exit(watch, caf::exit_reason::user_shutdown); // ends it
//
// Programs without actors use client::watch() in client/client.hpp.

#include "client/store_actor.hpp"

#include <caf/actor.hpp>

namespace troupe::client {

/// The next changes are no longer in the history, or the cluster was replaced by another one, whose revisions
/// may be lower. The receiver reads its keys at `revision`; then the watch goes on after it.
struct watch_compacted {
  revision_t revision;
};

/// Receives what a watch sees. An actor without a typed interface needs handlers for both messages as well.
using watch_receiver = caf::typed_actor<
    // what happened at one revision; ascending, without gaps
    caf::reacts_to<revision_events>, caf::reacts_to<watch_compacted>>;

/// Spawns an actor that watches, and tells `receiver`. It goes on over changes of nodes and leaders, and asks
/// for more only when the receiver has handled what it was sent, so at most the events of one answer wait in
/// the receiver's mailbox: about 1 MiB, or one revision.
///
/// Ends when it is sent an exit message, and when the receiver or the store actor ends. Ends with an error
/// that equals a failure_kind when the filter is wrong, or when no node could be reached from the beginning:
/// monitor it to know.
caf::actor spawn_watch(caf::actor_system& system, store_actor store, watch_keys what,
                       const watch_receiver& receiver);
caf::actor spawn_watch(caf::actor_system& system, store_actor store, watch_keys what,
                       const caf::actor& receiver);

} // namespace troupe::client

TROUPE_LOCAL_MESSAGE(troupe::revision_events)
TROUPE_LOCAL_MESSAGE(troupe::client::watch_compacted)
