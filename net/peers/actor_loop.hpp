#pragma once

// One thread for the scheduled actors of a node, the middleman's sockets and the ticks. With CAF's own
// scheduler a frame crosses threads on its way in and again on its way out, and waking a thread costs more
// than all else that is done with a small frame (docs/internals/decisions/0031).

#include "base/result.hpp"

#include <caf/io/network/default_multiplexer.hpp>

#include <chrono>
#include <functional>
#include <memory>
#include <mutex>
#include <vector>

namespace troupe::net {

/// CAF's multiplexer with a queue of actors that have messages. An actor that blocks or computes for long has
/// to be spawned detached. Any thread may call exec_later() and repeat().
class actor_loop final : public caf::io::network::default_multiplexer {
public:
  using default_multiplexer::default_multiplexer;

  /// Returns the loop of `system`. Precondition: it was configured with middleman_options::actor_loop.
  static actor_loop& of(caf::actor_system& system);

  /// Queues `job` for a turn on the loop's thread, and wakes that thread if it sleeps. Takes over one
  /// reference to `job`.
  void exec_later(caf::resumable* job) override;
  /// Alternates between polling the sockets and running actors, until the middleman has closed all its
  /// descriptors.
  void run() override;

  /// Calls `action` on the loop's thread again and again, in place of any former action. `period` must be
  /// positive. The first call comes after one period, and calls are at least that far apart on the steady
  /// clock, so none makes up for a pause. Fails with errc::unavailable if the system cannot create a timer.
  result<void> repeat(std::chrono::milliseconds period, std::function<void()> action);

  /// Stops the timer, and ends the actors that still wait for a turn. Precondition: run() has returned.
  void abandon_ready();

private:
  /// Returns whether no actor waits for a turn, so that the poll of the sockets may block. If so, notes that
  /// exec_later() has to wake the thread.
  bool may_sleep();
  /// Replaces running_ with the actors that wait for a turn. Returns false if there are none.
  bool take_ready();
  /// Gives one turn to each actor that has messages. Returns false if the sockets are to be polled next,
  /// because no actor ran or one has messages left after its turn.
  bool run_round();

  std::mutex mutex_;                     ///< guards ready_ and sleeps_
  std::vector<caf::resumable*> ready_;   ///< the actors that wait for a turn, each at most once
  bool sleeps_ = false;                  ///< the thread may be waiting for its sockets
  std::vector<caf::resumable*> running_; ///< the actors of the current round
  std::unique_ptr<caf::io::network::event_handler> timer_; ///< null before repeat()
};

} // namespace troupe::net
