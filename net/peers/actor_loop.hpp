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

  /// Precondition: `system` was configured with middleman_options::actor_loop.
  static actor_loop& of(caf::actor_system& system);

  /// Takes over one reference to `job`.
  void exec_later(caf::resumable* job) override;
  void run() override;

  /// Calls `action` on the loop's thread again and again, in place of any former action. Calls are at least
  /// `period` apart on the steady clock, so none makes up for a pause.
  result<void> repeat(std::chrono::milliseconds period, std::function<void()> action);

  /// Ends the actors that still wait for a turn. Precondition: run() has returned.
  void abandon_ready();

private:
  bool may_sleep();
  /// False: no actor has messages.
  bool take_ready();
  /// One turn for each actor that has messages. False: the sockets are next, because nothing was to do or an
  /// actor has a backlog.
  bool run_round();

  std::mutex mutex_;                   ///< of the next two
  std::vector<caf::resumable*> ready_; ///< each actor at most once
  bool sleeps_ = false;                ///< the thread may be waiting for its sockets
  std::vector<caf::resumable*> running_;
  std::unique_ptr<caf::io::network::event_handler> timer_;
};

} // namespace troupe::net
