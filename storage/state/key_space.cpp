#include "storage/state/key_space.hpp"

#include "base/assert.hpp"
#include "base/deliberate_bug.hpp"
#include "storage/state/key_space_index.hpp"
#include "storage/state/range_page.hpp"

#include <algorithm>

namespace troupe::storage {

namespace {

/// Limit of version::number(). Only a manipulated snapshot comes near it.
constexpr std::uint64_t number_max = (std::uint64_t{1} << 56) - 1;

/// The first version of a chain that matters to reads at `from` or later: a value, or the tombstone that ends
/// one. Putting and deleting a key in one transaction can leave a tombstone directly after another, which has
/// no meaning of its own.
const version* first_needed(const version* v, revision_t from) {
  for (; v && v->tombstone(); v = v->older) {
    if (v->mod_revision <= from) return nullptr;
    if (v->older && !v->older->tombstone()) return v;
  }
  return v;
}

/// The charge for an existing key, without its history.
std::uint64_t cost_of(std::string_view key, const version& newest) {
  return version_charge + key.size() + newest.value.size();
}

} // namespace

key_space::key_space() : index_(std::make_unique<index>()) {}

key_space::~key_space() {
  for (auto& slot : index_->keys)
    for (version* v = slot.newest; v;) {
      auto* older = v->older;
      pool_.destroy(v);
      v = older;
    }
}

const version* key_space::find(std::string_view key) const {
  auto place = index_->keys.find(key_probe{key});
  return place == index_->keys.end() || place->newest->tombstone() ? nullptr : place->newest;
}

const version* key_space::find_committed(std::string_view key) const {
  return visible(versions_of(key), revision_);
}

std::optional<key_value> key_space::get(std::string_view key, revision_t at) const {
  auto place = index_->keys.find(key_probe{key});
  if (place == index_->keys.end()) return std::nullopt;
  auto* v = visible(place->newest, at);
  if (!v) return std::nullopt;
  return as_key_value(key, *v, true);
}

end_mark key_space::end_at(std::string_view key, revision_t at) const {
  auto* v = visible(versions_of(key), at);
  return v ? v->end() : end_mark{};
}

query_result key_space::range(const range_query& q, revision_t at) const {
  range_page page{q, at, compacted_};
  work_budget all;
  page.advance(*this, all);
  return page.take();
}

std::uint64_t key_space::count(std::string_view start, std::string_view end) const {
  return index_->counts.tally(start, end).existing;
}

const key_counts& key_space::counts() const {
  return index_->counts;
}

bool key_space::fits(std::string_view start, std::string_view end, std::size_t& keys_left,
                     std::size_t& bytes_left) const {
  auto [place, last] = index_->range(start, end);
  for (std::size_t absent = 0; place != last;) {
    if (!visible(place->newest, revision_)) {
      const bool skips = ++absent % key_counts::skip_period == 0;
      place = skips ? index_->counts.skip_deleted(place, last, revision_) : std::next(place);
      continue;
    }
    const auto size = place->key.view().size();
    if (keys_left == 0 || bytes_left < size) return false;
    --keys_left;
    bytes_left -= size;
    ++place;
  }
  return true;
}

/// The key's version in the revision that is being written: the existing one, or a new one.
version* key_space::add(version*& newest, end_mark end) {
  auto next = revision_ + 1;
  if (newest && newest->mod_revision == next) return end ? widen(newest) : newest;
  version* v = end ? pool_.make_ending() : pool_.make();
  v->mod_revision = next;
  v->older = newest;
  if (newest) replacing_.push_back(v);
  newest = v;
  bytes_ += version_charge;
  return v;
}

/// Gives a version that the present transaction wrote room for an end.
version* key_space::widen(version*& newest) {
  if (ending_version::of(newest)) return newest;
  version* narrow = newest;
  version* v = pool_.make_ending();
  v->mod_revision = narrow->mod_revision;
  v->create_revision = narrow->create_revision;
  v->value = std::exchange(narrow->value, {});
  v->older = std::exchange(narrow->older, nullptr);
  newest = v;
  if (!v->older)
    pool_.destroy(narrow);
  else
    replacing_.push_back(v); // where the narrow one stays too, until free_replaced() finds it empty
  return v;
}

void key_space::set(version* v, blob value) {
  bytes_ -= v->value.size();
  bytes_ += value.size();
  v->value = std::move(value);
}

bool key_space::put(std::string_view key, blob value, media_type type, end_mark end) {
  const key_probe probe{key};
  auto place = index_->keys.lower_bound(probe);
  if (place == index_->keys.end() || compare_keys{}(*place, probe) != 0) {
    place = index_->keys.emplace_hint(place, key_slot{compact_key{key}, nullptr});
    bytes_ += key.size();
  }
  const version* before = place->newest;
  const bool created = !before || before->tombstone();
  if (!created) {
    newest_bytes_ -= cost_of(key, *before);
    if (before->end()) ends_.remove(before->end(), key);
  }
  auto next = revision_ + 1;
  // Computed before add(), which may return the version that `before` points to. Overwriting a value of the
  // same revision does not increase the number.
  auto number = created ? std::uint64_t{1} : before->number() + (before->mod_revision == next ? 0 : 1);
  number = std::min(number, number_max);
  auto born = created ? next : before->create_revision;
  auto* v = add(place->newest, end);
  set(v, std::move(value));
  v->create_revision = born;
  v->set_value(type, number);
  if (auto* ending = ending_version::of(v)) ending->end = end;
  if (end) ends_.add(end, key);
  newest_bytes_ += cost_of(key, *v);
  keys_ += created ? 1 : 0;
  if (created) index_->counts.changed(probe, before ? 0 : 1, 1, next);
  return created;
}

/// Deletes an existing key. Returns false if it was created in the same transaction: no revision contains it,
/// and the caller removes it from the map.
bool key_space::bury(std::string_view key, version*& newest, bool expired) {
  --keys_;
  newest_bytes_ -= cost_of(key, *newest);
  if (newest->end()) ends_.remove(newest->end(), key);
  const bool vanishes = newest->mod_revision == revision_ + 1 && !newest->older;
  index_->counts.changed(key_probe{key}, vanishes ? -1 : 0, -1, revision_ + 1);
  if (vanishes) {
    drop(newest);
    bytes_ -= key.size();
    return false;
  }
  auto* v = add(newest, {});
  set(v, blob{key});
  v->create_revision = {};
  v->set_tombstone(expired);
  last_deletion_ = revision_ + 1;
  return true;
}

bool key_space::erase(std::string_view key) {
  auto place = index_->keys.find(key_probe{key});
  if (place == index_->keys.end() || place->newest->tombstone()) return false;
  if (!bury(place->key.view(), place->newest, false)) index_->keys.erase(place);
  return true;
}

std::size_t key_space::erase_ended(end_mark from, end_mark to, std::size_t keys_max, std::size_t bytes_max,
                                   const erase_visitor& before) {
  std::size_t erased = 0;
  std::size_t bytes = 0;
  for (; erased < keys_max && bytes < bytes_max; ++erased) {
    const auto key = ends_.first(from, to);
    if (!key) break;
    auto place = index_->keys.find(key_probe{*key});
    TROUPE_ASSERT(place != index_->keys.end(), "keys with an end exist");
    bytes += key->size();
    before(*key, *place->newest);
    if (!bury(*key, place->newest, true)) index_->keys.erase(place);
  }
  return erased;
}

std::size_t key_space::erase_range(std::string_view start, std::string_view end,
                                   const erase_visitor& before) {
  auto& keys = index_->keys;
  key_counts::iterator place = keys.lower_bound(key_probe{start});
  const key_probe bound{end};
  std::size_t erased = 0;
  std::size_t absent = 0;
  while (place != keys.end() && (end.empty() || compare_keys{}(*place, bound) < 0)) {
    const bool spared = deliberately(bug::spare_newest_of_range) && place->newest->mod_revision == revision_;
    if (place->newest->tombstone() || spared) {
      const bool skips = ++absent % key_counts::skip_period == 0;
      place = skips ? index_->counts.skip_deleted(place, keys.end(), revision_ + 1) : std::next(place);
      continue;
    }
    before(place->key.view(), *place->newest);
    if (bury(place->key.view(), place->newest, false))
      ++place;
    else
      place = keys.erase(place);
    ++erased;
  }
  return erased;
}

void key_space::rollback(const std::vector<std::string_view>& written) {
  for (; !replacing_.empty() && replacing_.back()->mod_revision > revision_; replacing_.pop_back())
    if (!replacing_.back()->older) pool_.destroy(replacing_.back()); // emptied by widen()
  for (auto key : written)
    revert(key);
}

/// Removes the key's version of revision() + 1, if it has one.
void key_space::revert(std::string_view key) {
  const key_probe probe{key};
  auto place = index_->keys.find(probe);
  if (place == index_->keys.end() || place->newest->mod_revision <= revision_) return;
  version* undone = place->newest;
  version* restored = undone->older;
  const bool exists = !undone->tombstone();
  const bool existed = restored && !restored->tombstone();
  if (exists) {
    --keys_;
    newest_bytes_ -= cost_of(key, *undone);
    if (undone->end() && !deliberately(bug::rollback_keeps_expiry)) ends_.remove(undone->end(), key);
  }
  if (existed) {
    ++keys_;
    newest_bytes_ += cost_of(key, *restored);
    if (restored->end()) ends_.add(restored->end(), key);
  }
  drop(undone);
  if (restored) {
    place->newest = restored;
  } else {
    bytes_ -= key.size();
    index_->keys.erase(place);
  }
  if (exists != existed) index_->counts.changed(probe, restored ? 0 : -1, existed ? 1 : -1, revision_ + 1);
}

void key_space::drop(version* v) {
  bytes_ -= version_charge + v->value.size();
  pool_.destroy(v);
}

const version* key_space::versions_of(std::string_view key) const {
  auto place = index_->keys.find(key_probe{key});
  return place == index_->keys.end() ? nullptr : place->newest;
}

void key_space::walk(history_position& position, revision_t from, revision_t to,
                     const version_visitor& visit) const {
  auto wanted = [from](const version* v) { return first_needed(v, from); };
  auto visit_rest_of_key = [&] {
    while (auto* v = position.next) {
      // Reads at `from` or later see no version older than the newest at or before `from`.
      position.next = v->mod_revision <= from ? nullptr : wanted(v->older);
      if (!visit(position.key, *v)) return false;
    }
    return true;
  };
  if (!visit_rest_of_key()) return;
  auto& keys = index_->keys;
  auto place = position.begun ? keys.upper_bound(key_probe{position.key}) : keys.begin();
  position.begun = true;
  for (std::size_t skips = 0; place != keys.end(); ++place) {
    const version* v = place->newest;
    while (v && v->mod_revision > to)
      v = v->older;
    position.key = place->key.view();
    position.next = wanted(v);
    if (!position.next && ++skips == walk_skips_max) return;
    if (!visit_rest_of_key()) return;
  }
  position.done = true;
}

result<void> key_space::begin_load(revision_t compacted, revision_t revision) {
  TROUPE_ASSERT(index_->keys.empty() && !revision_, "only an empty key space can be loaded");
  if (compacted > revision) return error{errc::corrupt, "compacted beyond its own revision"};
  compacted_ = compacted;
  revision_ = revision;
  return {};
}

/// Checks that walk() can return this version after last_loaded_.
result<void> key_space::check_loaded(bool same_key, const version& v, end_mark end) const {
  auto corrupt = [](const char* why) { return error{errc::corrupt, why}; };
  if (end && v.tombstone()) return corrupt("tombstone with an expiry");
  if (!same_key && end.lease() && !ends_.find(end.lease()))
    return corrupt("key on a lease that is not there");
  if (!v.mod_revision || v.mod_revision > revision_) return corrupt("version outside the history");
  if (v.tombstone() && v.mod_revision <= compacted_) return corrupt("tombstone before the history");
  if (!v.tombstone() && (!v.create_revision || v.create_revision > v.mod_revision || v.number() == 0))
    return corrupt("version with impossible numbers");
  // Each revision increases the number by at most one.
  if (!v.tombstone() && v.number() - 1 > v.mod_revision.value - v.create_revision.value)
    return corrupt("more versions than revisions");
  if (!same_key)
    return last_loaded_ && last_loaded_->tombstone() ? corrupt("tombstone of nothing") : result<void>{};
  if (v.mod_revision >= last_loaded_->mod_revision) return corrupt("versions out of order");
  if (last_loaded_->mod_revision <= compacted_) return corrupt("version before the history");
  if (v.tombstone() && last_loaded_->tombstone()) return corrupt("tombstone of a tombstone");
  return {};
}

result<void> key_space::load(std::string_view key, const version& v, end_mark end) {
  const auto last_key = last_loaded_ ? index_->keys.rbegin()->key.view() : std::string_view{};
  const bool same_key = last_loaded_ && key == last_key;
  if (key.empty() || (!same_key && key < last_key)) return error{errc::corrupt, "keys out of order"};
  if (auto ok = check_loaded(same_key, v, end); !ok) return ok;
  version* loaded = end ? pool_.make_ending() : pool_.make();
  loaded->mod_revision = v.mod_revision;
  loaded->create_revision = v.create_revision;
  loaded->value = v.value;
  if (v.tombstone())
    loaded->set_tombstone(v.expired());
  else
    loaded->set_value(v.type(), v.number());
  if (v.tombstone()) last_deletion_ = std::max(last_deletion_, v.mod_revision);
  if (auto* ending = ending_version::of(loaded)) ending->end = end;
  bytes_ += version_charge + v.value.size();
  if (same_key) {
    last_loaded_->older = loaded;
    replacing_.push_back(last_loaded_);
  } else {
    index_->keys.emplace_hint(index_->keys.end(), key_slot{compact_key{key}, loaded});
    index_->counts.loaded(key_probe{key}, !loaded->tombstone(), revision_);
    bytes_ += key.size();
    if (!loaded->tombstone()) {
      ++keys_;
      newest_bytes_ += cost_of(key, *loaded);
    }
    if (end) ends_.add(end, key);
  }
  last_loaded_ = loaded;
  return {};
}

result<void> key_space::finish_load() {
  if (last_loaded_ && last_loaded_->tombstone()) return error{errc::corrupt, "tombstone of nothing"};
  std::sort(replacing_.begin(), replacing_.end(),
            [](auto* a, auto* b) { return a->mod_revision < b->mod_revision; });
  last_loaded_ = nullptr;
  return {};
}

} // namespace troupe::storage
