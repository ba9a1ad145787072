#pragma once

// Decides when a request may be sent to an embedding endpoint, and how many inputs it may have. Times are
// milliseconds of a steady clock.

#include "search/model/embedder.hpp"

#include <array>
#include <cstdint>
#include <deque>
#include <mutex>
#include <optional>
#include <random>
#include <string>

namespace troupe::net {

/// Follows the rate limit of an endpoint, for all connections of a node. The roles of requests are, from the
/// most urgent: query, write, stored. A refusal by the rate limit pauses the requests of its role and of the
/// less urgent ones, so stored values never hold up a query. Thread-safe.
class endpoint_pace {
public:
  /// The assumed period of a rate limit, and the longest backoff. Rate limits are mostly counted by the
  /// minute, and refused requests may count too.
  static constexpr std::int64_t window_ms = 60'000;
  static constexpr std::int64_t first_pause_ms = 250;
  /// A refusal that lasts this long can slow down stored values (see admitted()). A query outlasts a shorter
  /// one by its own retries.
  static constexpr std::int64_t long_refusal_ms = 2'000;

  struct pause {
    std::int64_t until_ms = 0; ///< no request may be sent before this time
    std::string why;           ///< what the endpoint has said
  };

  explicit endpoint_pace(std::uint64_t seed = std::random_device{}()) : jitter_(seed) {}

  /// Returns the latest pause of the role. Requests may be sent if its end is not in the future.
  pause pause_of(search::text_role role) const;
  /// Records that the rate limit has refused a request, and pauses its role and the less urgent ones; it
  /// never shortens a pause. The pause is the longer of `named_ms`, which the endpoint has asked for (0:
  /// none), and a backoff with jitter. The backoff doubles with each refusal that comes after the role's
  /// pause has ended. It starts anew once a request of the role is admitted, or window_ms after the end of
  /// the pause.
  /// After the refusal of a query or write, stored values pause long_refusal_ms longer, so that waiting
  /// callers go first.
  void limited(search::text_role role, std::int64_t now_ms, std::int64_t named_ms, const std::string& why);
  /// Records that a request has passed the rate limit, and resets the backoff of its role.
  /// For stored values it may also set a gap before their next request. After a long refusal that follows
  /// another within ten times window_ms, or that has also hit a query or write, they resume at two thirds of
  /// the rate that was admitted before it, and slowly speed up. That leaves the rest to the queries of all
  /// nodes.
  void admitted(search::text_role role, std::int64_t now_ms);
  /// Ends all pauses, and forgets what was learned about the rate limit.
  void reset();
  /// Names the API key of the next request. Acts as reset() if it differs from the last one, because rate
  /// limits belong to a key.
  void use_key(const std::string& key);

  /// Held by the one request that may go on after its caller's time has run out, because a server may stop
  /// loading its model if the client hangs up. More such requests could occupy all connections.
  std::mutex abandoned_request;

private:
  struct state {
    std::array<pause, 3> pauses;                 ///< by role
    std::array<std::int64_t, 3> backoff_ms = {}; ///< by role, without jitter
    std::deque<std::int64_t> admitted_ms;        ///< times of stored values' requests in the window
    /// The time of the first refusal since a request for stored values was last admitted.
    std::optional<std::int64_t> refused_since_ms;
    std::int64_t wary_until_ms = 0; ///< a long refusal that ends before this slows stored values down
    std::int64_t slow_until_ms = 0; ///< when stored values are back at full speed
    double slowness = 0; ///< the gap between two requests, as a share of the time until slow_until_ms
  };

  mutable std::mutex mutex_;
  state state_;
  std::string key_;
  std::minstd_rand jitter_;
};

/// Adapts the most inputs of one request. They are fewer than configured for an endpoint that refuses so
/// many, is too slow for them, or whose rate limit never admits them: it would otherwise get the same request
/// for ever.
class request_size {
public:
  static constexpr std::int64_t limited_ms_max = 2 * endpoint_pace::window_ms;
  static constexpr unsigned quick_answers_to_grow = 8;

  /// `most` is the configured size: the first one, and the upper bound. It must be at least 1.
  explicit request_size(std::size_t most) : most_(most), inputs_(most) {}

  /// Returns the most inputs that the next request may have.
  std::size_t inputs() const { return inputs_; }

  /// Records that a request with so many inputs was too large, and lowers the size to half of them, but not
  /// below 1; a size that is already smaller stays. The endpoint may limit tokens and not inputs, so
  /// answered() tries a larger size again, but after each failed try much later.
  void too_large(std::size_t inputs);
  /// Records that the rate limit has refused a request with so many inputs. If no request has been answered
  /// in limited_ms_max of such refusals, acts as too_large(). Returns true if that has left the size below
  /// `inputs`.
  bool limited(std::size_t inputs, std::int64_t now_ms);
  /// Records that a request with so many inputs has succeeded. `quickly` means that twice as many would have
  /// been answered in time. Enough quick answers in a row double the size, up to the configured one; only
  /// requests of the full size count.
  void answered(std::size_t inputs, bool quickly);

private:
  std::size_t most_;
  std::size_t inputs_;
  unsigned quick_answers_ = 0; ///< in a row, at the current size
  bool is_untried_ = false;    ///< the size has grown, and has neither succeeded nor failed since
  unsigned answers_to_grow_ = quick_answers_to_grow;
  std::optional<std::int64_t> limited_since_ms_; ///< when limited() began to count; none after an answer
};

} // namespace troupe::net
