#pragma once

#include "command/request.hpp"

#include <chrono>
#include <functional>
#include <memory>

namespace troupe::net {

/// Dropping the last copy cancels the timer.
using timer = std::shared_ptr<const void>;

/// What is done with a large request or answer, beside the event loop.
enum class conversion : std::uint8_t { parsing, rendering };

/// What the parts of the front end need of the event loop, without its headers. Tests have one of their own.
/// For the thread of the loop, on which all callbacks run too, never before the call returns.
class loop_services {
public:
  using clock = std::chrono::steady_clock;
  static constexpr std::size_t worker_threads = 2;

  virtual ~loop_services() = default;

  virtual clock::time_point now() const = 0;
  /// All requests of one turn of the loop go to the node in one message.
  virtual void send(request&& asked) = 0;
  /// Any thread may call this one.
  virtual void post(std::function<void()> action) = 0;
  [[nodiscard]] virtual timer after(clock::duration delay, std::function<void()> action) = 0;
  /// Runs `work` on a worker thread, and then `done`. The caller bounds how much waits.
  virtual void offload(std::function<void()> work, std::function<void()> done) = 0;
  /// The same on the one thread for parsing or for rendering, in the order of the calls. `done` is not called
  /// if the front end has stopped meanwhile.
  virtual void convert(conversion /*kind*/, std::function<void()> work, std::function<void()> done) {
    offload(std::move(work), std::move(done));
  }
};

} // namespace troupe::net
