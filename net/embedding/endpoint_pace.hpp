#pragma once

// When an embedding endpoint may be asked, and for how much at once. Times are milliseconds of a steady
// clock.

#include "search/model/embedder.hpp"

#include <array>
#include <cstdint>
#include <deque>
#include <mutex>
#include <optional>
#include <random>
#include <string>

namespace troupe::net {

/// Follows the rate limit of an endpoint, for all connections of a node. A refusal pauses the requests of its
/// role and of the less urgent ones, so stored values never hold up a query. Thread-safe.
class endpoint_pace {
public:
  /// Rate limits are mostly counted by the minute, and refused requests may count too.
  static constexpr std::int64_t window_ms = 60'000;
  static constexpr std::int64_t first_pause_ms = 250;
  /// A query gets through a shorter refusal by its own attempts.
  static constexpr std::int64_t long_refusal_ms = 2'000;

  struct pause {
    std::int64_t until_ms = 0;
    std::string why; ///< what the endpoint has said
  };

  explicit endpoint_pace(std::uint64_t seed = std::random_device{}()) : jitter_(seed) {}

  pause pause_of(search::text_role role) const;
  /// `named_ms`: the pause that the endpoint has asked for, or 0. Pauses double until a request is admitted.
  void limited(search::text_role role, std::int64_t now_ms, std::int64_t named_ms, const std::string& why);
  /// After a long refusal that is not the first, or has also met a caller, stored values begin at two thirds
  /// of the rate that was admitted before it, and slowly speed up. That leaves the rest to the queries of all
  /// nodes.
  void admitted(search::text_role role, std::int64_t now_ms);
  void reset();
  /// Limits belong to a key, so another one resets them.
  void use_key(const std::string& key);

  /// Held by the one request that goes on without its caller. More could occupy all connections.
  std::mutex abandoned_request;

private:
  struct state {
    std::array<pause, 3> pauses;                 ///< by role
    std::array<std::int64_t, 3> backoff_ms = {}; ///< likewise
    std::deque<std::int64_t> admitted_ms;        ///< of stored values, within the window
    std::optional<std::int64_t> refused_since_ms;
    std::int64_t wary_until_ms = 0; ///< until then a long refusal is not taken for a single event
    std::int64_t slow_until_ms = 0;
    double slowness = 0; ///< the gap between two requests, as a share of the time until slow_until_ms
  };

  mutable std::mutex mutex_;
  state state_;
  std::string key_;
  std::minstd_rand jitter_;
};

/// The most inputs of a request. Fewer than configured for an endpoint that refuses so many, is too slow for
/// them, or whose rate limit never admits them: it would otherwise get the same request for ever.
class request_size {
public:
  static constexpr std::int64_t limited_ms_max = 2 * endpoint_pace::window_ms;
  static constexpr unsigned quick_answers_to_grow = 8;

  explicit request_size(std::size_t most) : most_(most), inputs_(most) {}

  std::size_t inputs() const { return inputs_; }

  /// A limit may be one of tokens, so a larger size is tried again, but after each failure much later.
  void too_large(std::size_t inputs);
  /// Returns whether the size is now below `inputs`.
  bool limited(std::size_t inputs, std::int64_t now_ms);
  /// `quickly`: twice as many inputs would have been answered in time.
  void answered(std::size_t inputs, bool quickly);

private:
  std::size_t most_;
  std::size_t inputs_;
  unsigned quick_answers_ = 0;
  bool is_untried_ = false;
  unsigned answers_to_grow_ = quick_answers_to_grow;
  std::optional<std::int64_t> limited_since_ms_;
};

} // namespace troupe::net
