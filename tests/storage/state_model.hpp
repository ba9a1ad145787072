#pragma once

// A model of the state machine that keeps a whole map for every revision, and random commands for both.

#include "tests/storage/state_driver.hpp"

#include <algorithm>
#include <cstdlib>
#include <limits>
#include <map>
#include <set>

namespace troupe::storage::testing {

using key_map = std::map<std::string, key_value>;

/// The end of a key: a log time, or a lease.
struct key_fate {
  std::int64_t time_ms = 0;
  lease_id lease = {};
};
using fate_map = std::map<std::string, key_fate>;

class model {
public:
  model() : history_{{0, {}}} {}

  void set_time(std::int64_t now_ms) { now_ms_ = now_ms; }
  const std::map<lease_id, std::int64_t>& leases() const { return leases_; }
  bool has_end(const std::string& key) const { return fates_.contains(key); }
  /// The log has an entry that changes nothing here.
  void skip_entry() { ++log_index_; }

  std::uint64_t revision() const { return history_.rbegin()->first; }
  std::uint64_t compacted() const { return compacted_; }
  const key_map& at(std::uint64_t revision) const { return history_.at(revision); }
  const key_map& newest() const { return history_.rbegin()->second; }

  /// A command with an idempotency key that was used before gets the first answer again.
  command_result apply(const command& c) {
    ++log_index_;
    if (!c.idempotency) return run(c);
    auto [place, first] = answered_.try_emplace(c.idempotency->key);
    if (first) return place->second = run(c);
    auto again = place->second;
    again.replayed = true;
    again.cause.clear();
    return again;
  }

  query_result range(const range_query& q, std::uint64_t revision) const {
    query_result r{query_outcome::ok, revision_t{revision}, revision_t{compacted_}, {}, false};
    std::vector<key_value> all;
    for (auto& [key, value] : at(revision))
      if (key >= q.start && (q.end.empty() || key < q.end)) all.push_back(value);
    if (q.reverse) std::reverse(all.begin(), all.end());
    std::size_t bytes = 0;
    for (auto& item : all) {
      if (q.keys_only) item.value = {};
      bytes += item.key.size() + item.value.size();
      if (r.items.size() == q.limit || (!r.items.empty() && bytes > q.bytes_max)) {
        r.more = true;
        break;
      }
      r.items.push_back(item);
    }
    return r;
  }

  /// As range(), with the ends of the items.
  query_result range_with_ends(const range_query& q, std::uint64_t revision) const {
    auto r = range(q, revision);
    r.changes_kept_after = r.compacted;
    for (std::uint32_t i = 0; i < r.items.size(); ++i) {
      auto& then = past_fates_.at(revision);
      if (auto fate = then.find(r.items[i].key); fate != then.end())
        r.ends.push_back({i,
                          fate->second.lease ? 0 : std::max<std::int64_t>(fate->second.time_ms - now_ms_, 0),
                          fate->second.lease});
    }
    return r;
  }

  /// What a watcher sees of one revision, found by comparing the states before and after.
  std::vector<key_event> events_at(std::uint64_t revision) const {
    std::vector<key_event> events;
    auto& before = at(revision - 1);
    auto& after = at(revision);
    auto old_value = [&](auto& key) {
      auto found = before.find(key);
      return found == before.end() ? std::nullopt : std::optional{found->second};
    };
    for (auto& [key, value] : after)
      if (value.mod_revision.value == revision)
        events.push_back({key_event::kind::put, key_event::match::none, value, old_value(key)});
    for (auto& [key, value] : before) {
      if (after.contains(key)) continue;
      const auto what = expired_.contains(revision) ? key_event::kind::expired : key_event::kind::deleted;
      events.push_back({what, key_event::match::none, {key, {}, {}, {}, revision_t{revision}, 0}, value});
    }
    std::ranges::sort(events, {}, [](auto& e) { return e.now.key; });
    return events;
  }

private:
  /// A transaction on its way: what it has changed so far.
  struct changes {
    const key_map& before;
    key_map now;
    fate_map fates;
    bool wrote = false;
    outcome code = outcome::applied;
  };

  command_result run(const command& c) {
    if (auto* compact = std::get_if<compact_history>(&c.body)) {
      compacted_ = std::clamp(compact->revision.value, compacted_, revision());
      history_.erase(history_.begin(), history_.find(compacted_));
      past_fates_.erase(past_fates_.begin(), past_fates_.lower_bound(compacted_));
      return answer();
    }
    if (auto* grant = std::get_if<grant_lease>(&c.body)) return run(*grant);
    if (auto* revoke = std::get_if<revoke_lease>(&c.body)) return run(*revoke);
    if (auto* due = std::get_if<expire_keys>(&c.body)) return run(*due);
    auto& t = std::get<transaction>(c.body);
    bool succeeded = std::all_of(t.compares.begin(), t.compares.end(), [&](auto& x) { return holds(x); });
    changes made{newest(), newest(), fates_};
    std::vector<operation_result> results;
    auto refusal = outcome::applied; // because of a value, which a missing lease or key outranks
    for (auto& op : succeeded ? t.success : t.failure) {
      if (!lease_exists(op)) return answer(outcome::lease_unknown);
      const auto* put = std::get_if<put_operation>(&op);
      if (put && put->end == key_end::kept() && !made.now.contains(put->key)) {
        auto refused = answer(outcome::key_absent);
        refused.cause = "the key " + quoted_key(put->key) + " has no TTL to keep; it may have expired";
        return refused;
      }
      results.push_back(run(op, made));
      if (refusal == outcome::applied) refusal = made.code;
    }
    if (refusal != outcome::applied) return answer(refusal);
    if (made.wrote) history_.emplace(revision() + 1, std::move(made.now));
    past_fates_[revision()] = fates_ = std::move(made.fates);
    auto r = answer();
    r.succeeded = succeeded;
    r.results = std::move(results);
    return r;
  }

  command_result answer(outcome code = outcome::applied) const {
    command_result r;
    r.code = code;
    r.revision = revision_t{revision()};
    return r;
  }

  bool lease_exists(const operation& op) const {
    const key_end* end = nullptr;
    if (auto* put = std::get_if<put_operation>(&op)) end = &put->end;
    if (auto* add = std::get_if<increment_operation>(&op)) end = &add->end;
    if (auto* touch = std::get_if<touch_operation>(&op)) end = &touch->end;
    return !end || end->when != key_end::kind::lease || leases_.contains(end->lease);
  }

  command_result run(const grant_lease& grant) {
    auto id = grant.id ? grant.id : lease_id{log_index_};
    while (!grant.id && leases_.contains(id))
      ++id;
    if (!leases_.emplace(id, grant.ttl_ms).second) return answer(outcome::lease_exists);
    auto r = answer();
    r.results.emplace_back(lease_result{id, 0});
    return r;
  }

  /// Removes the keys for which `is_over` is true, at a new revision.
  std::uint64_t remove(const std::vector<std::string>& over) {
    if (over.empty()) return 0;
    auto next = newest();
    for (auto& key : over) {
      next.erase(key);
      fates_.erase(key);
    }
    expired_.insert(revision() + 1);
    history_.emplace(revision() + 1, std::move(next));
    past_fates_[revision()] = fates_;
    return over.size();
  }
  std::vector<std::string> keys_on(lease_id id) const {
    std::vector<std::string> keys;
    for (auto& [key, fate] : fates_)
      if (fate.lease == id) keys.push_back(key);
    return keys;
  }

  command_result run(const revoke_lease& revoke) {
    if (leases_.erase(revoke.id) == 0) return answer(outcome::lease_unknown);
    const auto removed = remove(keys_on(revoke.id));
    auto r = answer();
    r.results.emplace_back(lease_result{revoke.id, removed});
    return r;
  }

  command_result run(const expire_keys& due) {
    std::vector<std::string> over;
    for (auto id : due.leases) {
      if (!leases_.contains(id)) continue;
      auto keys = keys_on(id);
      if (!over.empty() && over.size() + keys.size() > due.keys_max) break;
      over.insert(over.end(), keys.begin(), keys.end());
      leases_.erase(id);
    }
    std::vector<std::pair<std::int64_t, std::string>> timed;
    for (auto& [key, fate] : fates_)
      if (!fate.lease && fate.time_ms <= std::min(due.until_ms, now_ms_))
        timed.emplace_back(fate.time_ms, key);
    std::ranges::sort(timed);
    for (auto& [time, key] : timed)
      if (over.size() < due.keys_max) over.push_back(key);
    remove(over);
    return answer();
  }

  operation_result run(const operation& op, changes& made) const {
    if (auto* one = std::get_if<put_operation>(&op))
      return put_result{put(one->key, one->value, one->type, one->end, made)};
    if (auto* touch = std::get_if<touch_operation>(&op)) {
      auto found = made.now.find(touch->key);
      if (found == made.now.end()) return touch_result{false};
      put(touch->key, blob{found->second.value}, found->second.type, touch->end, made);
      return touch_result{true};
    }
    if (auto* add = std::get_if<increment_operation>(&op)) return increment(*add, made);
    if (auto* gone = std::get_if<delete_operation>(&op)) {
      bool deleted = made.now.erase(gone->key) > 0;
      made.fates.erase(gone->key);
      made.wrote = made.wrote || deleted;
      return delete_result{deleted};
    }
    if (auto* range = std::get_if<delete_range_operation>(&op)) {
      auto deleted = std::erase_if(made.now, [&](auto& item) {
        const bool in_range = item.first >= range->start && (range->end.empty() || item.first < range->end);
        if (in_range) made.fates.erase(item.first);
        return in_range;
      });
      made.wrote = made.wrote || deleted > 0;
      return delete_range_result{deleted};
    }
    auto found = made.now.find(std::get<get_operation>(op).key);
    return found == made.now.end() ? get_result{} : get_result{found->second};
  }

  /// Returns whether the key was absent.
  bool put(const std::string& key, const blob& value, media_type type, const key_end& end,
           changes& made) const {
    made.wrote = true;
    if (end.when != key_end::kind::keep) made.fates.erase(key);
    if (end.when == key_end::kind::after) made.fates[key] = {now_ms_ + end.ttl_ms, {}};
    if (end.when == key_end::kind::lease) made.fates[key] = {0, end.lease};
    revision_t next{revision() + 1};
    auto [place, created] = made.now.try_emplace(key);
    auto& v = place->second;
    if (created) {
      v = {key, value, type, next, next, 1};
    } else {
      auto old = made.before.find(key);
      bool fresh = v.create_revision == next;
      v = {key, value, type, v.create_revision, next, fresh ? 1 : old->second.version + 1};
    }
    if (auto fate = made.fates.find(key); fate != made.fates.end()) v.lease = fate->second.lease;
    return created;
  }

  /// A number is what comes back as the same text.
  operation_result increment(const increment_operation& add, changes& made) const {
    std::int64_t number = 0;
    auto type = media_type::json;
    if (auto found = made.now.find(add.key); found != made.now.end()) {
      std::string text{found->second.value.view()};
      number = std::strtoll(text.c_str(), nullptr, 10);
      type = found->second.type;
      if (std::to_string(number) != text) return refused(outcome::not_a_number, made);
    }
    using limits = std::numeric_limits<std::int64_t>;
    if (add.by > 0 ? number > limits::max() - add.by : number < limits::min() - add.by)
      return refused(outcome::counter_overflow, made);
    put(add.key, blob{std::to_string(number + add.by)}, type, add.end, made);
    return increment_result{number + add.by};
  }
  static operation_result refused(outcome code, changes& made) {
    made.code = code;
    return increment_result{};
  }

  bool holds(const compare& c) const {
    auto found = newest().find(c.key);
    bool there = found != newest().end();
    if (c.target == compare_target::value) {
      if (!there) return c.op == compare_op::not_equal;
      return ordered(found->second.value.view().compare(c.value.view()), c.op);
    }
    std::uint64_t number = 0;
    if (there) {
      auto& v = found->second;
      number = c.target == compare_target::exists         ? 1
               : c.target == compare_target::version      ? v.version
               : c.target == compare_target::mod_revision ? v.mod_revision.value
                                                          : v.create_revision.value;
    }
    return ordered(number < c.number ? -1 : number > c.number ? 1 : 0, c.op);
  }
  static bool ordered(int order, compare_op op) {
    switch (op) {
    case compare_op::equal: return order == 0;
    case compare_op::not_equal: return order != 0;
    case compare_op::less: return order < 0;
    default: return order > 0;
    }
  }

  std::map<std::uint64_t, key_map> history_;
  std::uint64_t compacted_ = 0;
  std::map<std::uint64_t, fate_map> past_fates_; ///< by revision
  fate_map fates_;                               ///< of the newest values
  std::map<lease_id, std::int64_t> leases_;
  std::set<std::uint64_t> expired_; ///< revisions that removed keys because of their ends
  std::int64_t now_ms_ = 0;
  std::uint64_t log_index_ = 0;
  std::map<std::string, command_result> answered_; ///< by idempotency key
};

/// Only a state of this level has ends of keys in its snapshots.
inline command raising() {
  return {{}, {}, raise_feature_level{feature_level_newest}};
}

/// Random commands on few keys, so that they interact. Some keys are long, are prefixes of others, or contain
/// zeros.
class generator {
public:
  explicit generator(std::uint64_t seed) : random_(seed) {
    for (int i = 0; i < 12; ++i)
      keys_.push_back("k" + std::to_string(i));
    for (int i = 0; i < 6; ++i)
      keys_.push_back("a-key-that-does-not-fit-in-place/" + std::to_string(i));
    keys_.insert(keys_.end(), {"k", std::string("k\0", 2), std::string("k\0\0", 3), "\xff\xff", "k1\xff",
                               std::string(23, 'x'), std::string(24, 'x'), std::string(300, 'x')});
  }

  std::uint64_t time_ms = 1'000; ///< log time, which the caller lets pass

  std::uint64_t below(std::uint64_t n) { return random_() % n; }
  const std::string& key() { return keys_[below(keys_.size())]; }
  std::string value() {
    if (below(2) == 0) return std::string(below(40), static_cast<char>('a' + below(3)));
    return below(20) == 0 ? "007" : std::to_string(number());
  }

  command next(const model& m) {
    if (below(25) == 0) return compacting(m.compacted() + below(m.revision() - m.compacted() + 3));
    if (below(20) == 0) return {{}, {}, grant_lease{lease_id{below(2) == 0 ? 0 : 1 + below(9)}, 1'000}};
    if (below(30) == 0) return {{}, {}, revoke_lease{lease(m)}};
    if (below(10) == 0) return expiry(m);
    // A client that got no answer sends the same again.
    if (!keyed_.empty() && below(15) == 0) return keyed_[below(keyed_.size())];
    transaction t;
    for (auto n = below(4) == 0 ? 1 + below(2) : 0; n > 0; --n)
      t.compares.push_back(condition(m));
    for (auto n = 1 + (below(3) == 0 ? below(5) : 0); n > 0; --n)
      t.success.push_back(one(m));
    for (auto n = below(3); n > 0; --n)
      t.failure.push_back(one(m));
    auto c = command_of(std::move(t));
    if (below(10) != 0) return c;
    c.idempotency = idempotency_stamp{"key " + std::to_string(keyed_.size()), 1, 2};
    keyed_.push_back(c);
    return c;
  }

  range_query range() {
    range_query q;
    if (below(4) != 0) q.start = key();
    if (below(3) != 0) q.end = below(2) == 0 ? key() : prefix_end(key());
    q.limit = static_cast<std::uint32_t>(1 + below(30));
    q.bytes_max = static_cast<std::uint32_t>(below(2) == 0 ? 1 + below(200) : 1'000'000);
    q.keys_only = below(3) == 0;
    q.reverse = below(2) == 0;
    return q;
  }

private:
  /// Small, or so large that sums may not fit.
  std::int64_t number() {
    auto small = static_cast<std::int64_t>(below(7)) - 3;
    if (below(4) != 0) return small;
    return small < 0 ? std::numeric_limits<std::int64_t>::min() - small
                     : std::numeric_limits<std::int64_t>::max() - small;
  }
  /// Mostly one that exists.
  lease_id lease(const model& m) {
    auto& known = m.leases();
    if (known.empty() || below(20) == 0) return lease_id{1 + below(9)};
    return std::next(known.begin(), static_cast<std::ptrdiff_t>(below(known.size())))->first;
  }
  command expiry(const model& m) {
    expire_keys due;
    for (auto n = below(3); n > 0; --n)
      due.leases.push_back(lease(m));
    due.until_ms = static_cast<std::int64_t>(time_ms + 50 - below(200));
    due.keys_max = static_cast<std::uint32_t>(1 + below(6));
    return {{}, {}, std::move(due)};
  }
  key_end end(const model& m) {
    switch (below(6)) {
    case 0: return key_end::kept();
    case 1: return key_end::after(static_cast<std::int64_t>(1 + below(500)));
    case 2: return key_end::with(lease(m));
    default: return {};
    }
  }
  operation one(const model& m) {
    if (below(12) == 0) return touch_operation{key(), end(m)};
    if (below(12) == 0) {
      auto q = range();
      return delete_range_operation{q.start, q.end};
    }
    switch (below(7)) {
    case 0:
    case 1: return put_operation{key(), blob{value()}, static_cast<media_type>(below(3)), end(m)};
    case 2:
    case 3: return delete_operation{key()};
    case 4:
    case 5: return increment_operation{key(), number(), below(3) == 0 ? end(m) : key_end::kept()};
    default: return get_operation{key()};
    }
  }
  compare condition(const model& m) {
    return {key(), static_cast<compare_target>(below(5)), static_cast<compare_op>(below(4)), blob{value()},
            below(2) == 0 ? below(3) : m.revision() - below(m.revision() + 1)};
  }

  std::mt19937_64 random_;
  std::vector<std::string> keys_;
  std::vector<command> keyed_; ///< with idempotency keys
};

} // namespace troupe::storage::testing
