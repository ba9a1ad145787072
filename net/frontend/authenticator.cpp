#include "net/frontend/authenticator.hpp"

#include "command/access_advice.hpp"
#include "command/codec.hpp"
#include "net/frontend/lost_answer.hpp"
#include "net/secrets/secrets.hpp"

#include <spdlog/spdlog.h>

#include <utility>

namespace troupe::net {

namespace {

refusal cannot_hash(const error& why) {
  return {refusal_kind::overloaded, 1'000, why.detail};
}

refusal invalid_access_change(const error& why) {
  return {refusal_kind::invalid, 0, why.detail};
}

} // namespace

void authenticator::login(login_request asked, std::string address, std::uint32_t timeout_ms,
                          password_handler reply) {
  if (asked.guard.refuses_credentials) return reply({refusal_by_guard(credentials_need_tls)});
  if (asked.password.size() > password_bytes_max) return reply({wrong_login()});
  asked.token.password.emplace(); // the user's, once it is known
  if (auto valid = validate(access_change{asked.token}); !valid)
    return reply({invalid_access_change(valid.error())});
  const auto user = asked.token.user;
  const bool of_program = asked.token.evictable;
  const bool local = asked.local;
  auto verify = [asked = std::move(asked)](const access_listing& known) -> hashed {
    auto token = asked.token;
    token.password = known.users.empty() ? std::nullopt : known.users.front().password;
    const auto right = verify_password(asked.password, token.password);
    if (!right) return cannot_hash(right.error());
    if (!*right) return wrong_login();
    return access_change{std::move(token)};
  };
  const credentials as_member{member_caller};
  const auto number = admit({user, std::move(address), as_member, timeout_ms, std::move(reply),
                             std::move(verify), of_program, local});
  if (!number) return;
  requests_.submit({0, timeout_ms, access_request{false, user}, as_member, {.without_leader = local}},
                   {.whole_answer = true},
                   [this, number = *number](answer_body& body) { on_listed(number, body); });
}

void authenticator::set_password(password_change asked, const credentials& from, std::uint32_t timeout_ms,
                                 password_handler reply) {
  auto valid = validate(access_change{asked.user});
  if (valid) valid = validate_password(asked.password);
  if (!valid) return reply({invalid_access_change(valid.error())});
  const auto user = asked.user.name;
  auto hash = [asked = std::move(asked)](const access_listing&) -> hashed {
    const auto made = hash_password(asked.password);
    if (!made) return cannot_hash(made.error());
    if (asked.edit) return access_change{edit_user{*asked.edit, asked.user.name, {}, *made}};
    return access_change{put_user{asked.user.name, asked.user.roles, *made}, asked.if_tag};
  };
  // The listing is refused unless the caller may manage users. It is admitted only then, so that strangers
  // can neither have passwords hashed nor take the slots of administrators.
  auto next = std::make_unique<check>(check{{}, {}, from, timeout_ms, std::move(reply), std::move(hash)});
  requests_.submit({0, timeout_ms, access_request{false, user}, from}, {.whole_answer = true},
                   [this, next = std::move(next)](answer_body& body) {
                     if (!std::holds_alternative<access_listing>(body)) return next->reply({std::move(body)});
                     if (const auto number = admit(std::move(*next))) on_listed(*number, body);
                   });
}

std::optional<std::uint64_t> authenticator::admit(check&& next) {
  const auto is_alike = [&](const check& one) { return one.login.empty() == next.login.empty(); };
  if (std::cmp_greater_equal(std::ranges::count_if(open_, is_alike), open_max)) {
    next.reply({refusal{refusal_kind::overloaded, 1'000, "too many passwords wait to be checked"}});
    return std::nullopt;
  }
  if (!next.login.empty()) {
    if (const auto refused = over_guess_limit(next)) {
      next.reply(*refused);
      return std::nullopt;
    }
    if (!next.charged_late) charge(next);
  }
  next.deadline = loop_.now() + std::chrono::milliseconds{next.timeout_ms} + answer_grace;
  next.number = ++last_number_;
  open_.push_back(std::move(next));
  return last_number_;
}

std::optional<password_result> authenticator::over_guess_limit(const check& login) const {
  const auto now = loop_.now();
  const auto wait = std::max({by_client_.wait(login.client(), now), by_name_.wait(login.login, now),
                              by_address_.wait(login.address, now)});
  if (wait <= clock::duration{}) return std::nullopt;
  const auto wait_ms = std::chrono::ceil<std::chrono::milliseconds>(wait).count();
  return password_result{refusal{refusal_kind::overloaded, static_cast<std::uint32_t>(wait_ms),
                                 "too many logins of this user or from this address have failed or are open"},
                         true};
}

void authenticator::charge(check& login) {
  by_client_.charge(login.client(), loop_.now());
  by_name_.charge(login.login, loop_.now());
  by_address_.charge(login.address, loop_.now());
  login.charged = true;
}

void authenticator::on_listed(std::uint64_t number, answer_body& body) {
  const auto found = std::ranges::find(open_, number, &check::number);
  if (found == open_.end()) return;
  auto* listing = std::get_if<access_listing>(&body);
  if (!listing) return take(found).reply({std::move(body)});
  found->listing = std::move(*listing);
  hash_next();
}

void authenticator::hash_next() {
  while (hashing_ < loop_services::worker_threads) {
    const auto found = std::ranges::find_if(open_, [](const check& one) { return one.listing.has_value(); });
    if (found == open_.end()) return;
    auto& next = *found;
    if (next.charged_late) {
      if (const auto refused = over_guess_limit(next)) {
        take(found).reply(*refused);
        continue;
      }
      charge(next);
    }
    ++hashing_;
    auto made = std::make_shared<hashed>();
    loop_.offload(
        [made, hash = std::move(next.hash), known = std::move(*next.listing)] { *made = hash(known); },
        [this, made, number = next.number] { on_hashed(number, std::move(*made)); });
    next.listing.reset();
  }
}

void authenticator::on_hashed(std::uint64_t number, hashed&& made) {
  --hashing_;
  const auto found = std::ranges::find(open_, number, &check::number);
  if (found == open_.end()) return hash_next();
  auto* refused = std::get_if<refusal>(&made);
  const bool wrong_guess = refused && refused->kind == refusal_kind::unauthenticated;
  auto done = take(found, wrong_guess);
  hash_next();
  if (wrong_guess) spdlog::warn("login: failed for user={} from={}", done.login, done.address);
  if (refused) return done.reply({std::move(*refused)});
  if (done.local)
    return add_locally(std::get<add_token>(std::get<access_change>(made).what), std::move(done));
  write_request write{encode_command({{}, {}, std::get<access_change>(std::move(made))})};
  requests_.submit({0, done.timeout_ms, std::move(write), done.from}, {},
                   [reply = std::move(done.reply), is_login = !done.login.empty()](answer_body& body) {
                     // The user has gone, or has another password by now.
                     const auto* result = std::get_if<command_result>(&body);
                     if (is_login && result && result->code == outcome::user_unknown) body = wrong_login();
                     reply({std::move(body)});
                   });
}

void authenticator::add_locally(const add_token& token, check&& done) {
  access_request adding{false, token.user, std::make_shared<const add_token>(token)};
  requests_.submit({0, done.timeout_ms, std::move(adding), done.from, {.without_leader = true}},
                   {.whole_answer = true}, [reply = std::move(done.reply)](answer_body& body) {
                     if (std::holds_alternative<access_listing>(body)) body = command_result{};
                     reply({std::move(body)});
                   });
}

authenticator::check authenticator::take(check_list::iterator done, bool wrong_guess) {
  auto taken = std::move(*done);
  open_.erase(done);
  if (taken.charged && !wrong_guess) {
    by_client_.refund(taken.client());
    by_name_.refund(taken.login);
    by_address_.refund(taken.address);
  }
  return taken;
}

void authenticator::give_up(clock::time_point due, bool stopping) {
  // Searches anew each time, because a handler may log in again.
  const auto is_due = [due](const check& one) { return one.deadline <= due; };
  for (auto late = std::ranges::find_if(open_, is_due); late != open_.end();
       late = std::ranges::find_if(open_, is_due))
    take(late).reply({lost_answer(false, stopping)});
}

void authenticator::time_passed(clock::time_point now) {
  give_up(now, false);
  by_client_.time_passed(now);
  by_name_.time_passed(now);
  by_address_.time_passed(now);
}

void authenticator::close() {
  give_up(clock::time_point::max(), true);
}

} // namespace troupe::net
