#pragma once

#include "command/request.hpp"

#include <chrono>
#include <functional>
#include <memory>

namespace troupe::net {

/// The handle of an action that loop_services::after() has scheduled. Dropping the last copy cancels the
/// action.
using timer = std::shared_ptr<const void>;

/// The kinds of work on a large request or answer that run off the event loop, each on its own thread.
enum class conversion : std::uint8_t { parsing, rendering };

/// What the parts of the front end need of the event loop, without its headers. Tests have an implementation
/// of their own. Call it on the thread of the loop. All callbacks but `work` run there too, and never before
/// the call returns.
class loop_services {
public:
  using clock = std::chrono::steady_clock;
  static constexpr std::size_t worker_threads = 2;

  virtual ~loop_services() = default;

  virtual clock::time_point now() const = 0;
  /// Queues a request for the node. All requests of one turn of the loop go there in one message.
  virtual void send(request&& asked) = 0;
  /// Runs the action in a later turn of the loop. Unlike the other functions, any thread may call it.
  virtual void post(std::function<void()> action) = 0;
  /// Runs the action once after the delay, unless the returned timer is dropped first.
  [[nodiscard]] virtual timer after(clock::duration delay, std::function<void()> action) = 0;
  /// Runs `work` on a worker thread, and then `done` on the loop. The queue has no bound, so the caller has
  /// to limit what it submits. `work` must not throw.
  virtual void offload(std::function<void()> work, std::function<void()> done) = 0;
  /// Runs `work` on the one thread for parsing or for rendering, in the order of the calls, and then `done`
  /// on the loop. `done` is not called if the front end has stopped meanwhile. The default only calls
  /// offload().
  virtual void convert(conversion /*kind*/, std::function<void()> work, std::function<void()> done) {
    offload(std::move(work), std::move(done));
  }
};

} // namespace troupe::net
