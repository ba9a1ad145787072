#pragma once

// Keeps account of who holds how much of a limited resource, so that the greediest can be made to lose first.

#include "base/ids.hpp"

#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>

namespace troupe {

/// One of those among whom a node shares its resources: a user, or a subject of a user's signed tokens.
using party_id = strong_u64<struct party_tag>;

/// `Key` identifies an item that a party holds. Each function takes logarithmic time.
template <class Key>
class fair_shares {
public:
  /// Precondition: the key is new.
  void add(party_id party, const Key& key, std::size_t weight = 1) {
    items_.emplace(key, item{party, weight, ++last_use_});
    auto& own = shares_[party];
    own.by_use.emplace(last_use_, key);
    set_weight(party, own, own.weight + weight);
  }
  /// Ignores an unknown key.
  void remove(const Key& key) {
    const auto gone = items_.extract(key);
    if (!gone) return;
    const auto party = gone.mapped().party;
    auto& own = shares_.at(party);
    own.by_use.erase(gone.mapped().use);
    set_weight(party, own, own.weight - gone.mapped().weight);
    if (!own.by_use.empty()) return;
    by_weight_.erase({0, party});
    shares_.erase(party);
  }
  /// Makes the item the newest of its party. Precondition: the key is known.
  void touch(const Key& key) {
    auto& used = items_.at(key);
    auto& by_use = shares_.at(used.party).by_use;
    by_use.erase(std::exchange(used.use, ++last_use_));
    by_use.emplace(last_use_, key);
  }

  /// Returns the weight of all items.
  std::size_t weight() const { return weight_; }
  std::size_t held_by(party_id party) const {
    const auto own = shares_.find(party);
    return own == shares_.end() ? 0 : own->second.weight;
  }
  /// Returns the oldest item of the party that holds the most, or nothing if there are no items.
  std::optional<Key> oldest_of_greediest() const {
    if (by_weight_.empty()) return std::nullopt;
    return shares_.at(by_weight_.rbegin()->second).by_use.begin()->second;
  }
  /// Returns the item that has to make room for a new one of this party. Returns nothing if the party would
  /// then be as greedy as any other, so that the new item has to be refused.
  std::optional<Key> victim_for(party_id party, std::size_t weight = 1) const {
    const auto wanted = held_by(party) + weight;
    return !by_weight_.empty() && by_weight_.rbegin()->first > wanted ? oldest_of_greediest() : std::nullopt;
  }

private:
  struct item {
    party_id party;
    std::size_t weight;
    std::uint64_t use;
  };
  struct share {
    std::size_t weight = 0;
    std::map<std::uint64_t, Key> by_use;
  };

  void set_weight(party_id party, share& own, std::size_t weight) {
    by_weight_.erase({own.weight, party});
    by_weight_.emplace(weight, party);
    weight_ += weight - std::exchange(own.weight, weight);
  }

  std::map<Key, item> items_;
  std::map<party_id, share> shares_;
  std::set<std::pair<std::size_t, party_id>> by_weight_;
  std::size_t weight_ = 0;
  std::uint64_t last_use_ = 0;
};

} // namespace troupe
