#include "net/gateway/password_checks.hpp"

#include "net/api/problems.hpp"

#include <boost/asio/post.hpp>
#include <spdlog/spdlog.h>

#include <utility>

namespace troupe::net {

parsed<void> password_checks::begin(std::uint64_t id, password_step step, std::string address,
                                    clock::time_point now) {
  const auto is_alike = [&](auto& one) { return one.step.login.empty() == step.login.empty(); };
  if (std::cmp_greater_equal(std::ranges::count_if(open_, is_alike), open_max))
    return unavailable(problems::overloaded, "too many passwords wait to be checked", 1'000);
  if (!step.login.empty()) {
    const auto wait = std::max(by_name_.wait(step.login, now), by_address_.wait(address, now));
    if (wait > clock::duration{})
      return unavailable(
          problems::too_many_guesses,
          "too many logins of this user or from this address have failed or are open",
          static_cast<std::uint32_t>(std::chrono::ceil<std::chrono::milliseconds>(wait).count()));
    by_name_.charge(step.login, now);
    by_address_.charge(address, now);
  }
  open_.push_back({id, std::move(step), std::move(address)});
  return {};
}

bool password_checks::answered(std::uint64_t id, access_listing& listing) {
  const auto found = std::ranges::find(open_, id, &open_check::id);
  if (found == open_.end()) return false;
  found->listing = std::move(listing);
  start_next();
  return true;
}

void password_checks::start_next() {
  const auto next = std::ranges::find_if(open_, [](auto& one) { return one.listing.has_value(); });
  if (next == open_.end() || running_ == threads) return;
  if (!pool_) pool_.emplace(threads);
  ++running_;
  boost::asio::post(*pool_, [this, id = next->id, run = std::move(next->step.run),
                             listing = *std::move(next->listing)] {
    boost::asio::post(loop_, [this, id, made = run(listing)]() mutable { computed(id, std::move(made)); });
  });
  next->listing.reset();
}

void password_checks::computed(std::uint64_t id, parsed<http_call> next) {
  --running_;
  start_next();
  const auto found = std::ranges::find(open_, id, &open_check::id);
  if (found == open_.end()) return;
  if (!next && next.response().status == problems::unauthenticated.status) {
    spdlog::warn("login: failed for user={} from={}", found->step.login, found->address);
    open_.erase(found); // it stays charged
  }
  forget(id);
  done_(id, std::move(next));
}

void password_checks::forget(std::uint64_t id) {
  const auto found = std::ranges::find(open_, id, &open_check::id);
  if (found == open_.end()) return;
  if (!found->step.login.empty()) {
    by_name_.refund(found->step.login);
    by_address_.refund(found->address);
  }
  open_.erase(found);
}

void password_checks::time_passed(clock::time_point now) {
  by_name_.time_passed(now);
  by_address_.time_passed(now);
}

} // namespace troupe::net
