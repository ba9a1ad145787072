#include "client/bounded_calls.hpp"

#include "client/clock.hpp"

#include <algorithm>
#include <random>

namespace troupe::client {

namespace {

/// The numbers that clusters choose are small and repeat in a cluster that is created again. With a random
/// one, the key of a lock and the condition that it is held mean nothing in any other cluster. Below 2^53,
/// because some readers of JSON round larger numbers.
lease_id random_lease_id() {
  std::random_device device;
  return lease_id{std::uniform_int_distribution<std::uint64_t>{1ULL << 48, (1ULL << 53) - 1}(device)};
}

} // namespace

call_result bounded_calls::perform(call what) {
  what.timeout_max_ms = std::min(what.timeout_max_ms, std::max(request_min_ms, until_ms_ - now_ms()));
  auto done = store_.perform(std::move(what));
  if (!done) return done.error();
  cluster_ = done->cluster;
  answered_ = answered_ || !std::holds_alternative<failure>(done->result);
  return std::move(done->result);
}

result<held_lease> bounded_calls::hold_lease(std::chrono::milliseconds ttl) {
  const auto sent_ms = now_ms();
  const auto granted = ask<lease_granted>(grant_lease{random_lease_id(), ttl.count()});
  if (!granted) return granted.error();
  return store_.keep_alive(granted->lease, std::make_shared<lease_clock>(ttl.count(), sent_ms));
}

std::int64_t deadline_after(std::optional<std::chrono::milliseconds> wait) {
  const auto now = now_ms();
  return wait && wait->count() < INT64_MAX - now ? now + std::max<std::int64_t>(0, wait->count()) : INT64_MAX;
}

} // namespace troupe::client
