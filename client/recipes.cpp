#include "client/recipes.hpp"

#include "client/clock.hpp"

#include <unistd.h>

#include <algorithm>
#include <array>
#include <cstdio>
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

result<lock_queue> read_queue(client& store, const std::string& folder) {
  lock_queue queue;
  range_query first;
  first.start = folder;
  first.end = prefix_end(folder);
  for (std::optional<range_query> range = first; range;) {
    auto page = store.scan(*range);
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
      : store_(store), folder_(std::move(folder)), options_(options),
        until_ms_(options.wait ? now_ms() + options.wait->count() : INT64_MAX) {}

  result<held_lock> take() {
    while (true) {
      auto lease = store_.hold_lease(options_.ttl);
      if (!lease) return lease.error();
      auto key = place_in(folder_, lease->id());
      const auto value = options_.value.empty() ? this_program() : options_.value;
      const auto place = store_.put(key, value, media_type::text, {}, false, lease->end());
      if (!place) return place.error();
      const auto reached = reach_front(*lease, place->revision);
      if (!reached) return reached.error();
      if (*reached) return held_lock{*std::move(lease), std::move(key), place->revision};
      // A long disturbance has ended the lease, and with it the place in the queue.
      if (now_ms() >= until_ms_)
        return failure{failure_kind::conflict, "the lease ended before the lock was taken"};
    }
  }

private:
  /// Waits until no older key is left. False: the own one is gone.
  result<bool> reach_front(const held_lease& lease, revision_t place) {
    while (!lease.lost()) {
      const auto queue = read_queue(store_, folder_);
      if (!queue) return queue.error();
      const auto own = std::ranges::find(queue->items, place, &key_value::create_revision);
      if (own == queue->items.end()) return false;
      if (own == queue->items.begin()) return !lease.lost();
      if (const auto waited = wait_for_end(*std::prev(own), queue->revision, lease); !waited)
        return waited.error();
    }
    return false;
  }

  result<void> wait_for_end(const key_value& of, revision_t since, const held_lease& lease) {
    auto watch = store_.watch({.key = of.key, .from = since + 1, .values = false});
    while (!lease.lost()) {
      const auto left = std::chrono::milliseconds(until_ms_ - now_ms());
      if (left.count() <= 0)
        return failure{failure_kind::conflict,
                       std::string{of.value.view()} + " has the lock, or waits before this program"};
      const auto events = watch.next(std::min(left, lease.left()));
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
};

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
  const auto queue = read_queue(store, election_folder(name));
  if (!queue) return queue.error();
  if (queue->items.empty()) return std::optional<std::string>{};
  return std::optional<std::string>{queue->items.front().value.view()};
}

result<bool> within_rate(client& store, const std::string& name, std::uint64_t limit,
                         std::chrono::milliseconds per) {
  const auto key = "rate/" + name;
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
