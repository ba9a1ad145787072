#pragma once

#include "base/fair_shares.hpp"

#include <functional>
#include <memory>

namespace troupe::net {

/// A watch over HTTP holds a connection, so each needs a seat. When all are taken, the party with the most
/// loses its oldest one. For the thread of the event loop.
class watch_seats {
public:
  /// Is free again when it is destroyed.
  struct seat {
    /// Ends the watch. The holder sets it before the loop goes on.
    std::function<void()> displace;
  };

  /// An eighth of the connections stays for other requests.
  explicit watch_seats(std::size_t connections) : seats_max_(connections - connections / 8) {}

  /// Returns null if all seats are taken, and no other party has more than this one would.
  std::shared_ptr<seat> take(party_id party) {
    if (taken_->weight() >= seats_max_) {
      auto* victim = taken_->victim_for(party).value_or(nullptr);
      if (victim == nullptr) return nullptr;
      taken_->remove(victim);
      std::exchange(victim->displace, nullptr)();
    }
    std::shared_ptr<seat> made{new seat, [taken = taken_](seat* gone) {
                                 taken->remove(gone);
                                 delete gone;
                               }};
    taken_->add(party, made.get());
    return made;
  }

private:
  std::size_t seats_max_;
  std::shared_ptr<fair_shares<seat*>> taken_ = std::make_shared<fair_shares<seat*>>();
};

} // namespace troupe::net
