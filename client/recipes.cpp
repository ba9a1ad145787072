#include "client/recipes.hpp"

#include "client/bounded_calls.hpp"
#include "client/clock.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
#include <thread>
#include <utility>
#include <vector>

namespace troupe::client {

namespace {

std::string this_program() {
  std::array<char, 256> host{};
  ::gethostname(host.data(), host.size() - 1);
  return std::string{host.data()} + ":" + std::to_string(::getpid());
}

/// The key of the one who waits with this lease.
std::string place_in(const std::string& folder, lease_id lease) {
  std::array<char, 17> digits{};
  std::snprintf(digits.data(), digits.size(), "%016llx", static_cast<unsigned long long>(lease.value));
  return folder + digits.data();
}

struct lock_queue {
  std::vector<key_value> items; ///< those who want the lock, in the order in which they came
  revision_t revision;          ///< that was read
};

result<lock_queue> read_queue(bounded_calls& calls, const std::string& folder) {
  lock_queue queue;
  range_query first;
  first.start = folder;
  first.end = prefix_end(folder);
  for (std::optional<range_query> range = first; range;) {
    auto page = calls.ask<query_result>(scan_request{*range});
    if (!page) return page.error();
    queue.revision = page->revision;
    for (auto& item : page->items)
      // Longer keys belong to the lock "a/b", whose folder is in that of the lock "a".
      if (item.key.size() == place_in(folder, {}).size()) queue.items.push_back(item);
    range = next_page(std::move(*range), *page);
  }
  std::ranges::sort(queue.items, {}, &key_value::create_revision);
  return queue;
}

/// Everybody who wants a lock has a key in its folder, which ends with a lease. The oldest key has the lock,
/// and the others wait each for the key before their own, so that the end of one wakes only the next.
class lock_seeker {
public:
  lock_seeker(client& store, std::string folder, const lock_options& options)
      : store_(store), folder_(std::move(folder)), options_(options), until_ms_(deadline_after(options.wait)),
        calls_(store, until_ms_) {}

  result<held_lock> take() {
    while (true) {
      const auto first = reach_front();
      if (first && *first) return held_lock{*std::move(lease_), std::move(key_), token_};
      const auto left = std::chrono::milliseconds(until_ms_ - now_ms());
      if (gives_up()) return given_up();
      if (first) {
        gone_ = true;
        if (left.count() <= 0)
          return failure{failure_kind::conflict,
                         "the lease expired or was revoked before the lock was acquired"};
      } else if (!is_outage(first.error())) {
        return first.error();
      } else if (left <= watch_chain::retry_after || !calls_.reached()) {
        if (lease_) lease_->release({});
        return failure{failure_kind::unavailable, first.error().detail};
      } else {
        std::this_thread::sleep_for(watch_chain::retry_after);
      }
    }
  }

private:
  bool gives_up() const { return options_.gives_up && options_.gives_up(); }
  static failure given_up() { return {failure_kind::conflict, "the wait for the lock was given up"}; }

  static bool is_outage(const failure& why) {
    if (why.no_room) return false;
    return why.kind == failure_kind::unavailable || why.kind == failure_kind::timed_out ||
           why.kind == failure_kind::outcome_unknown;
  }

  /// Waits until no older key is left. False: the own one is gone. After a failure it can go on at its place.
  result<bool> reach_front() {
    if (const auto held = hold_lease(); !held) return held.error();
    if (!token_) {
      put_request place{.key = key_,
                        .value = blob{options_.value.empty() ? this_program() : options_.value},
                        .type = media_type::text,
                        .end = lease_->end()};
      const auto put = calls_.ask<put_done>(std::move(place));
      if (!put && put.error().kind == failure_kind::conflict) return false;
      if (!put) return put.error();
    }
    while (!lease_->lost()) {
      const auto queue = read_queue(calls_, folder_);
      if (!queue) return queue.error();
      const auto own = std::ranges::find(queue->items, key_, &key_value::key);
      if (own == queue->items.end() || (token_ && own->create_revision != token_)) return false;
      token_ = own->create_revision;
      lease_->depend_on(key_, token_);
      if (own == queue->items.begin()) return !lease_->lost();
      if (const auto waited = wait_for_end(*std::prev(own), queue->revision); !waited) return waited.error();
    }
    return false;
  }

  /// Keeps the lease if it can still be used, and otherwise takes a new one.
  result<void> hold_lease() {
    if (lease_ && !gone_ && !lease_->lost()) return {};
    if (lease_) {
      // After an outage the cluster gives it its full TTL again, and its key would hold up the queue.
      const auto revoked = calls_.ask<lease_revoked>(revoke_lease{lease_->id()});
      if (!revoked && revoked.error().kind != failure_kind::conflict) return revoked.error();
      lease_.reset();
    }
    auto granted = calls_.hold_lease(options_.ttl);
    // A cluster that has replaced the one of the last lease refuses leases until its feature level has risen.
    if (!granted && granted.error().kind == failure_kind::conflict && !key_.empty())
      return failure{failure_kind::unavailable, granted.error().detail};
    if (!granted) return granted.error();
    lease_.emplace(*std::move(granted));
    key_ = place_in(folder_, lease_->id());
    token_ = {};
    gone_ = false;
    return {};
  }

  result<void> wait_for_end(const key_value& of, revision_t since) {
    auto watch = store_.watch({.key = of.key, .from = since + 1, .values = false});
    while (!lease_->lost()) {
      const auto left = std::chrono::milliseconds(until_ms_ - now_ms());
      if (left.count() <= 0)
        return failure{failure_kind::conflict,
                       std::string{of.value.view()} + " has the lock, or waits before this program"};
      if (gives_up()) return given_up();
      const auto step = options_.gives_up ? std::chrono::milliseconds{100} : left;
      const auto events = watch.next(std::min({left, step, lease_->left()}));
      if (events && events->changes.front().what != key_event::kind::put) return {};
      if (!events && events.error().kind == failure_kind::compacted) return {}; // the caller looks again
      if (!events && events.error().kind != failure_kind::timed_out) return events.error();
    }
    return {};
  }

  client& store_;
  std::string folder_;
  const lock_options& options_;
  std::int64_t until_ms_;
  bounded_calls calls_;
  std::optional<held_lease> lease_;
  std::string key_;   ///< of lease_
  revision_t token_;  ///< at which key_ was created; 0: it has not been seen yet
  bool gone_ = false; ///< key_ has lost its place in the queue
};

/// Gives a counter that somebody has written without a TTL its TTL back.
result<void> ensure_expiry(client& store, const std::string& key, std::chrono::milliseconds ttl) {
  const auto read = store.get(key);
  if (!read) return read.error();
  if (!read->found || read->end) return {};
  transaction expire;
  expire.compares.push_back(
      {key, compare_target::create_revision, compare_op::equal, {}, read->found->create_revision.value});
  expire.success.emplace_back(touch_operation{key, key_end::after(ttl.count())});
  if (const auto done = store.transact(std::move(expire)); !done) return done.error();
  return {};
}

std::string election_folder(const std::string& name) {
  return "election/" + name + "/";
}

} // namespace

compare held_lock::still_held() const {
  return {key_, compare_target::create_revision, compare_op::equal, {}, token_.value};
}

result<held_lock> take_lock(client& store, const std::string& name, const lock_options& options) {
  return lock_seeker{store, "lock/" + name + "/", options}.take();
}

result<held_lock> become_leader(client& store, const std::string& name, std::string value,
                                lock_options options) {
  options.value = std::move(value);
  return lock_seeker{store, election_folder(name), options}.take();
}

result<std::optional<std::string>> leader_of(client& store, const std::string& name) {
  bounded_calls calls{store};
  const auto queue = read_queue(calls, election_folder(name));
  if (!queue) return queue.error();
  if (queue->items.empty()) return std::optional<std::string>{};
  return std::optional<std::string>{queue->items.front().value.view()};
}

result<bool> within_rate(client& store, const std::string& name, std::uint64_t limit,
                         std::chrono::milliseconds per) {
  const auto key = "rate/" + name;
  // First, so that a failure leaves the call uncounted.
  if (const auto expires = ensure_expiry(store, key, per); !expires) return expires.error();
  transaction count;
  count.compares.push_back({key, compare_target::exists, compare_op::equal, {}, 0});
  count.success.emplace_back(increment_operation{key, 1, key_end::after(per.count())});
  count.failure.emplace_back(increment_operation{key, 1});
  const auto done = store.transact(std::move(count));
  if (!done) return done.error();
  const auto* sum = done->results.empty() ? nullptr : std::get_if<increment_result>(&done->results.front());
  return sum && static_cast<std::uint64_t>(sum->value) <= limit;
}

} // namespace troupe::client
