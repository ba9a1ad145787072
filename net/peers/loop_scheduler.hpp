#pragma once

// CAF's scheduler for a system with an actor_loop: it has no workers, only the thread of delayed messages.

#include "net/peers/actor_loop.hpp"

#include <caf/detail/thread_safe_actor_clock.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

#include <pthread.h>

#include <thread>

namespace troupe::net {

class loop_scheduler final : public caf::scheduler::abstract_coordinator {
public:
  using abstract_coordinator::abstract_coordinator;

  /// Creates the scheduler as a module of the actor system, which owns it.
  static caf::actor_system::module* make(caf::actor_system& system, caf::detail::type_list<>) {
    return new loop_scheduler(system);
  }

  void enqueue(caf::resumable* job) override { actor_loop::of(system()).exec_later(job); }
  caf::actor_clock& clock() noexcept override { return clock_; }

  /// Starts the clock's thread and CAF's own actors.
  void start() override {
    clock_thread_ = std::thread{[this] {
      ::pthread_setname_np(::pthread_self(), "caf.clock");
      clock_.run_dispatch_loop();
    }};
    abstract_coordinator::start();
  }

  /// Ends CAF's own actors, those that still wait for a turn, and the clock's thread. CAF stops the middleman
  /// first, so the actor_loop no longer runs.
  void stop() override {
    stop_actors();
    actor_loop::of(system()).abandon_ready();
    clock_.cancel_dispatch_loop();
    clock_thread_.join();
  }

private:
  caf::detail::thread_safe_actor_clock clock_;
  std::thread clock_thread_;
};

} // namespace troupe::net
