#pragma once

// Writes keys that end by themselves, some after a time and some with a lease, which it renews for a while.
// Checks that they are there as long as was promised, and not afterwards:
//
// * A key with a time stays at least so long after the write was sent, by the fastest clock of the nodes.
// * A lease stays at least its length after its last confirmed renewal was sent, by the clock of the leader
//   that ends it. All its keys go at one revision, and none is there when a revocation was answered.
// * No renewal is confirmed after that.

#include "tests/sim/caller.hpp"

#include <cstdint>
#include <string>

namespace troupe::simulation {

class key_holder {
public:
  key_holder(surroundings& around, cluster& nodes, unsigned number);
  key_holder(const key_holder&) = delete;

  void start();
  /// Renews nothing any more, and waits until its last keys have ended.
  void retire() { retired_ = true; }
  bool idle() const { return idle_; }

private:
  void begin();
  void begin_later();
  void grant();
  void write(const key_end& end);
  void tend();
  void renew();
  void revoke();
  void renew_in_vain();
  void look();
  void learn(const query_result& r);
  void learn_refusal(const answer* a);
  void judge_end();
  std::string key(const char* which) const;
  void violated(const std::string& what);

  surroundings& around_;
  cluster& cluster_;
  caller caller_;
  unsigned number_;
  bool retired_ = false;
  bool idle_ = false;

  // Of the present keys.
  unsigned round_ = 0;
  lease_id lease_; ///< 0: they have a time
  std::int64_t ttl_ms_ = 0;
  std::int64_t promised_from_ms_ = 0; ///< the time counts from here
  std::int64_t revoked_ms_ = 0;       ///< when the first revocation was sent
  unsigned renewals_left_ = 0;
  bool ended_ = false; ///< the keys must not be found any more
};

} // namespace troupe::simulation
