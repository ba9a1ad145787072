#include "tests/sim/key_holder.hpp"

#include "command/codec.hpp"

#include <algorithm>
#include <limits>

namespace troupe::simulation {

namespace {

constexpr std::int64_t never = std::numeric_limits<std::int64_t>::max();
/// Clocks and ticks of the simulation are whole milliseconds.
constexpr std::int64_t rounding_ms = 2;
constexpr std::uint32_t timeout_ms = 1'500;
constexpr std::int64_t retry_ms = 100;

write_request writing(decltype(command::body) what) {
  return {encode_command({{}, {}, std::move(what)})};
}

const command_result* written(const answer* a) {
  return a ? std::get_if<command_result>(&a->body) : nullptr;
}

} // namespace

key_holder::key_holder(surroundings& around, cluster& nodes, unsigned number)
    : around_(around), cluster_(nodes), caller_(around, nodes, number), number_(number) {}

std::string key_holder::key(const char* which) const {
  return "e/" + std::to_string(number_) + "/" + std::to_string(round_) + which;
}

void key_holder::start() {
  begin_later();
}

void key_holder::begin_later() {
  caller_.pause(retry_ms, [this] { begin(); });
}

void key_holder::begin() {
  idle_ = retired_;
  if (idle_) return;
  auto& random = around_.random;
  ++round_;
  lease_ = {};
  revoked_ms_ = never;
  renewals_left_ = static_cast<unsigned>(random.between(0, 12));
  ended_ = false;
  promised_from_ms_ = around_.time.now();
  if (random.one_in(3)) {
    ttl_ms_ = random.between(50, 3'000);
    write(key_end::after(ttl_ms_));
  } else {
    ttl_ms_ = random.between(1'000, 4'000);
    grant();
  }
}

/// The holder chooses half of the numbers, and leaves the others to the cluster.
void key_holder::grant() {
  const lease_id id{around_.random.one_in(2) ? number_ * 1'000'000 + round_ : 0};
  caller_.ask(writing(grant_lease{id, ttl_ms_}), timeout_ms, [this](const answer* a) {
    auto* r = written(a);
    if (!r) return learn_refusal(a);
    if (r->code != outcome::applied) return violated("a lease is not granted");
    lease_ = std::get<lease_result>(r->results.at(0)).id;
    write(key_end::with(lease_));
  });
}

/// A request that may not have been applied is never repeated, so the keys are written once.
void key_holder::write(const key_end& end) {
  transaction put{{}, {}, {}};
  for (auto* which : {"a", "b"})
    put.success.push_back(put_operation{key(which), blob{"held"}, {}, end});
  caller_.ask(writing(put), timeout_ms, [this](const answer* a) {
    auto* r = written(a);
    if (!r) return learn_refusal(a);
    if (r->code == outcome::applied) return lease_ ? tend() : look();
    around_.reached("lease ended before it had keys");
    if (around_.time.now() < promised_from_ms_ + ttl_ms_ * 1'000 / cluster_.fastest_clock())
      violated("lease " + std::to_string(lease_.value) + " is gone at once");
    begin_later();
  });
}

/// What was begun is left to itself: it ends without the holder.
void key_holder::learn_refusal(const answer* a) {
  auto* why = a ? std::get_if<refusal>(&a->body) : nullptr;
  if (why && why->kind == refusal_kind::not_possible) around_.reached("end of a key refused below its level");
  begin_later();
}

void key_holder::tend() {
  around_.time.in(ttl_ms_ / 3, [this] {
    if (renewals_left_ != 0 && !retired_) return renew();
    if (around_.random.one_in(2)) return revoke();
    look();
  });
}

void key_holder::renew() {
  caller_.ask(renew_leases_request{{lease_}}, timeout_ms, [this, sent = around_.time.now()](const answer* a) {
    auto* r = a ? std::get_if<query_result>(&a->body) : nullptr;
    if (!r) return caller_.pause(retry_ms, [this] { renew(); });
    ended_ = r->leases.empty();
    if (ended_) return look();
    around_.reached("lease renewed");
    promised_from_ms_ = sent;
    --renewals_left_;
    if (around_.random.one_in(3)) return look();
    tend();
  });
}

void key_holder::revoke() {
  revoked_ms_ = std::min(revoked_ms_, around_.time.now());
  caller_.ask(writing(revoke_lease{lease_}), timeout_ms, [this](const answer* a) {
    auto* r = written(a);
    if (!r) return caller_.pause(retry_ms, [this] { revoke(); });
    if (r->code == outcome::applied) around_.reached("lease revoked");
    ended_ = true;
    renew_in_vain();
  });
}

void key_holder::renew_in_vain() {
  caller_.ask(renew_leases_request{{lease_}}, timeout_ms, [this](const answer* a) {
    const auto* r = a != nullptr ? std::get_if<query_result>(&a->body) : nullptr;
    if (r != nullptr && !r->leases.empty()) return violated("its lease is renewed after it was revoked");
    look();
  });
}

void key_holder::look() {
  range_query both;
  both.start = key("a");
  both.end = key("c");
  caller_.ask(read_request{both, consistency::linearizable}, timeout_ms, [this](const answer* a) {
    if (auto* r = a ? std::get_if<query_result>(&a->body) : nullptr) return learn(*r);
    caller_.pause(retry_ms, [this] { look(); });
  });
}

void key_holder::learn(const query_result& r) {
  if (r.items.size() == 1) return violated("its keys do not end together");
  const bool there = !r.items.empty();
  auto* removed = around_.keys.removal_of(key("a"));
  if (there == (removed && removed->revision <= r.revision))
    return violated("revision " + std::to_string(r.revision.value) + " is read " +
                    (there ? "with keys that had ended" : "without its keys, which had not ended"));
  if (there && ended_) return violated("its keys are found after their end");
  if (there && renewals_left_ != 0 && lease_ && !retired_) return tend();
  if (there) return caller_.pause(retry_ms, [this] { look(); });
  if (!std::exchange(ended_, true)) return look(); // at another node
  judge_end();
  begin_later();
}

void key_holder::judge_end() {
  auto& first = *around_.keys.removal_of(key("a"));
  auto* second = around_.keys.removal_of(key("b"));
  if (!second || second->revision != first.revision) return violated("its keys end at different revisions");
  const auto speed = lease_ ? cluster_.clock_of_leader(first.term) : cluster_.fastest_clock();
  const auto promised = std::min(revoked_ms_, promised_from_ms_ + ttl_ms_ * 1'000 / speed - rounding_ms);
  around_.reached(lease_ ? "lease ended" : "key ended by its time");
  if (first.time_ms < promised)
    violated("its keys end at " + std::to_string(first.time_ms) + " ms and not after " +
             std::to_string(promised) + " ms");
}

void key_holder::violated(const std::string& what) {
  around_.check.violated("holder " + std::to_string(number_) + " of " + key("") + ": " + what);
}

} // namespace troupe::simulation
