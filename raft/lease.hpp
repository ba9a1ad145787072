#pragma once

// The leader lease: how long a leader may answer linearizable reads without a round of messages (dissertation
// §6.4.1), and how long followers promise to elect no other leader. docs/internals/decisions/0009 says why
// this is safe and what it assumes.

#include <cstdint>
#include <deque>

namespace troupe::raft {

/// The longest lease promise that a leader may request, in microseconds. A constant of the protocol: a node
/// that restarts does not know what its former process promised, so it neither votes nor campaigns for this
/// time.
inline constexpr std::int64_t lease_promise_max_us = 1'000'000;

/// When a majority has answered a round of read confirmation, the lease is valid from the moment before the
/// first message of that round was sent: every follower that answers has promised not to elect another leader
/// for append_request::lease_promise_us, and it made that promise after that moment. Times are microseconds
/// of one clock that never stops while the clocks of other nodes go on.
class lease {
public:
  /// 0: there is no lease.
  explicit lease(std::int64_t length_us) : length_us_(length_us) {}

  bool enabled() const { return length_us_ > 0 && !disabled_; }
  /// To be called before the first message of this round is sent.
  void sent(std::uint64_t round, std::int64_t now_us);
  /// A majority has answered this round.
  void confirmed(std::uint64_t round);
  bool holds(std::int64_t now_us) const;
  /// The set of voters changed: only answers to later rounds count.
  void restart();
  /// Disables the lease for the rest of this term: a leadership transfer lets a node campaign, and others
  /// vote for it, before their promises have expired.
  void disable() { disabled_ = true; }

private:
  struct mark {
    std::uint64_t round;
    std::int64_t sent_us;
  };

  std::int64_t length_us_;
  bool disabled_ = false;
  std::deque<mark> unconfirmed_; ///< ascending; bounded: the oldest is dropped
  bool begun_ = false;           ///< a round was confirmed
  std::int64_t since_us_ = 0;
};

/// The lease promise that a leader with these settings requests. With the same settings, a follower's promise
/// expires before the follower would elect another leader anyway. 0: too short to be useful.
std::int64_t lease_promise_us(unsigned election_ticks_min, std::int64_t tick_us);

/// The longest lease that expires on the leader's clock before a promise of this length expires on any other
/// clock, if no clock runs faster than another one by more than `drift_permille` thousandths.
std::int64_t lease_length_us(std::int64_t promise_us, unsigned drift_permille);

/// The number of ticks that take at least `length_us` together. Includes two extra ticks: the first one may
/// come right after the start, and one may follow a late tick too early.
unsigned ticks_lasting(std::int64_t length_us, std::int64_t tick_us);

} // namespace troupe::raft
