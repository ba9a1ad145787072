#include "storage/state/key_ends.hpp"

#include "base/assert.hpp"
#include "storage/state/btree_set.hpp"
#include "storage/state/key_space_key.hpp"

namespace troupe::storage {

namespace {

constexpr std::uint64_t end_charge = 48;
constexpr std::uint64_t lease_charge = 96;

struct ending_key {
  end_mark end;
  compact_key key;
};

struct end_probe {
  end_mark end;
  std::string_view key;
};

struct compare_ends {
  using is_transparent = void;

  template <class A, class B>
  absl::weak_ordering operator()(const A& a, const B& b) const {
    if (a.end != b.end) return a.end < b.end ? absl::weak_ordering::less : absl::weak_ordering::greater;
    const auto order = view(a.key).compare(view(b.key));
    return order == 0  ? absl::weak_ordering::equivalent
           : order < 0 ? absl::weak_ordering::less
                       : absl::weak_ordering::greater;
  }

private:
  static std::string_view view(const compact_key& key) { return key.view(); }
  static std::string_view view(std::string_view key) { return key; }
};

} // namespace

struct key_ends::index {
  absl::btree_set<ending_key, compare_ends> keys;
};

key_ends::key_ends() : index_(std::make_unique<index>()) {}
key_ends::~key_ends() = default;

void key_ends::add(end_mark end, std::string_view key) {
  const bool added = index_->keys.insert(ending_key{end, compact_key{key}}).second;
  TROUPE_ASSERT(added, "a key has one end");
  bytes_ += end_charge + key.size();
  if (!end.lease()) return;
  auto place = leases_.find(end.lease());
  TROUPE_ASSERT(place != leases_.end(), "keys hang on leases that exist");
  ++place->second.keys;
  place->second.key_bytes += key.size();
  note_new_keys(place->first, place->second);
}

void key_ends::remove(end_mark end, std::string_view key) {
  auto place = index_->keys.find(end_probe{end, key});
  TROUPE_ASSERT(place != index_->keys.end(), "the end of a key is known here");
  if (end.lease()) {
    auto& of = leases_.at(end.lease());
    --of.keys;
    of.key_bytes -= key.size();
    note_new_keys(end.lease(), of);
  }
  bytes_ -= end_charge + key.size();
  index_->keys.erase(place);
}

std::optional<std::string> key_ends::first(end_mark from, end_mark to) const {
  auto place = index_->keys.lower_bound(end_probe{from, {}});
  if (place == index_->keys.end() || place->end > to) return std::nullopt;
  return std::string{place->key.view()};
}

std::vector<std::string> key_ends::keys_of(lease_id id, std::string_view after, std::size_t limit) const {
  std::vector<std::string> keys;
  const auto end = end_mark::with(id);
  for (auto place = index_->keys.upper_bound(end_probe{end, after});
       place != index_->keys.end() && place->end == end && keys.size() < limit; ++place)
    keys.emplace_back(place->key.view());
  return keys;
}

bool key_ends::keys_are_within(lease_id id, const granted_keys& ranges) const {
  end_probe from{end_mark::with(id), {}};
  do {
    const auto place = index_->keys.lower_bound(from);
    if (place == index_->keys.end() || place->end != from.end) return true;
    const auto* around = ranges.range_of(place->key.view());
    if (!around) return false;
    from.key = around->end;
  } while (!from.key.empty());
  return true;
}

std::optional<std::int64_t> key_ends::earliest() const {
  if (index_->keys.empty() || !index_->keys.begin()->end.is_time()) return std::nullopt;
  return index_->keys.begin()->end.time_ms();
}

const key_ends::lease* key_ends::find(lease_id id) const {
  auto place = leases_.find(id);
  return place == leases_.end() ? nullptr : &place->second;
}

void key_ends::grant(lease_id id, std::int64_t ttl_ms, index_t entry, user_id owner, bool shared) {
  const bool granted = leases_.emplace(id, lease{ttl_ms, entry, owner, shared}).second;
  TROUPE_ASSERT(granted, "the ids of leases are unique");
  bytes_ += lease_charge;
  changes_.push_back({id, ttl_ms, owner, shared});
}

void key_ends::set_owner(lease_id id, user_id owner) {
  auto& found = leases_.at(id);
  found.owner = owner;
  changes_.push_back(describe(id, found));
}

void key_ends::note_new_keys(lease_id id, lease& of) {
  if (!std::exchange(of.has_new_keys, true)) with_new_keys_.push_back(id);
}

lease_change key_ends::describe(lease_id id, const lease& of) const {
  lease_change now{id, of.ttl_ms, of.owner, of.shared, of.keys};
  if (of.keys == 0) return now;
  const auto& keys = index_->keys;
  const auto first = keys.lower_bound(end_probe{end_mark::with(id), {}});
  const auto next = leases_.upper_bound(id);
  const auto end =
      next == leases_.end() ? keys.end() : keys.lower_bound(end_probe{end_mark::with(next->first), {}});
  now.first_key = first->key.view();
  now.last_key = std::prev(end)->key.view();
  return now;
}

std::vector<lease_change> key_ends::describe_all() const {
  std::vector<lease_change> all;
  all.reserve(leases_.size());
  for (const auto& [id, one] : leases_)
    all.push_back(describe(id, one));
  return all;
}

std::vector<lease_change> key_ends::drain_changes() {
  for (const auto id : with_new_keys_)
    if (const auto found = leases_.find(id);
        found != leases_.end() && std::exchange(found->second.has_new_keys, false))
      changes_.emplace_back(describe(id, found->second)).only_keys_changed = true;
  with_new_keys_.clear();
  return std::exchange(changes_, {});
}

void key_ends::end(lease_id id) {
  auto place = leases_.find(id);
  TROUPE_ASSERT(place != leases_.end() && place->second.keys == 0, "a lease ends after its keys");
  leases_.erase(place);
  bytes_ -= lease_charge;
  changes_.push_back({id, 0});
}

} // namespace troupe::storage
