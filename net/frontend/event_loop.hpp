#pragma once

// The actor that serves clients over all protocols. It has a thread of its own, on which Asio runs the
// sockets. It sends the requests of one turn of the loop as one request_batch, and receives the answers in
// batches. It lends its thread to the actors that a light request passes. Includes CAF: it is for the
// composition of the node, and protocols include frontend.hpp.

#include "messages/requests.hpp"
#include "net/frontend/frontend.hpp"

#include <caf/actor.hpp>
#include <caf/actor_system.hpp>

namespace troupe::net {

/// Its functions may be called from any thread, but only one at a time.
class event_loop {
public:
  event_loop(frontend_options options, std::shared_ptr<prometheus::Registry> registry);
  /// Ends the actor without waiting for open requests, and joins its thread, unless that has happened.
  ~event_loop();

  /// Constructs a Protocol(frontend&, arguments...), binds its port and returns it. It lives as long as this
  /// object. Call it before the first start(). The errors are those of listener::bind(), with a sentence for
  /// the operator.
  template <class Protocol, class... Arguments>
  result<Protocol*> serve(Arguments&&... arguments) {
    auto made = std::make_unique<Protocol>(front(), std::forward<Arguments>(arguments)...);
    auto* served = made.get();
    if (auto added = front().add(std::move(made)); !added) return added.error();
    return served;
  }
  /// Returns the front end. Once the loop runs, only the loop's thread may use it.
  frontend& front();

  /// Spawns the actor and accepts connections. `handler` receives every request.
  /// On an exit message the actor stops accepting, refuses the requests that stay open and closes the
  /// connections, within 500 ms; with the reason `kill` it closes them at once. Otherwise it ends only when
  /// the event loop fails. After its end, and not before, start() may be called again, and binds the same
  /// ports; if that fails, the new actor ends at once.
  caf::actor start(caf::actor_system& system, request_handler_actor handler);
  /// Waits for the end of the thread and releases all actor handles. Call it after an exit message to the
  /// actor, and before the actor system is destroyed.
  void join();

private:
  class impl;
  std::unique_ptr<impl> impl_;
};

} // namespace troupe::net
