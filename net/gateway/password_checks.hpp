#pragma once

// Requests with a password, between their two calls to the node (password_step in net/api/api.hpp).

#include "net/api/api.hpp"
#include "net/gateway/guess_limit.hpp"

#include <boost/asio/io_context.hpp>
#include <boost/asio/thread_pool.hpp>

#include <list>

namespace troupe::net {

/// Hashes passwords on threads of its own, which it starts for the first one, and bounds guesses. Its
/// functions and its callback run on the thread of the event loop.
class password_checks {
public:
  using clock = guess_limit::clock;
  static constexpr std::size_t threads = 2;
  /// Logins that are open at a time, and as many changes of passwords.
  static constexpr std::size_t open_max = 64;

  using done_function = std::function<void(std::uint64_t id, parsed<http_call> next)>;
  password_checks(boost::asio::io_context& loop, done_function done) : loop_(loop), done_(std::move(done)) {}

  /// Before answered(); for a login before its first call. Refuses with 429 or 503.
  parsed<void> begin(std::uint64_t id, password_step step, std::string address, clock::time_point now);
  /// Returns whether the request waited for this answer. Then `done` follows, unless forget() comes first.
  bool answered(std::uint64_t id, access_listing& listing);
  /// The request has ended. Without effect for other ids.
  void forget(std::uint64_t id);
  void time_passed(clock::time_point now);

private:
  struct open_check {
    std::uint64_t id;
    password_step step;
    std::string address;
    std::optional<access_listing> listing = {}; ///< while it waits for a thread
  };

  void start_next();
  void computed(std::uint64_t id, parsed<http_call> next);

  boost::asio::io_context& loop_;
  done_function done_;
  guess_limit by_name_{10, std::chrono::seconds{10}};
  guess_limit by_address_{30, std::chrono::seconds{2}};
  std::list<open_check> open_; ///< oldest first
  std::size_t running_ = 0;
  std::optional<boost::asio::thread_pool> pool_; ///< last, so that its threads end first
};

} // namespace troupe::net
