// Auth/Authenticate.

#include "net/etcd/methods.hpp"
#include "net/secrets/secrets.hpp"

namespace troupe::net::etcd {

namespace {

class authenticate_handler final : public unary_handler<pb::AuthenticateRequest> {
public:
  using unary_handler::unary_handler;

private:
  void run() override {
    turn_.emplace(context().logins, [this] { check_enabled(); });
  }

  /// Clients with a password go on without a token if they are told that access control is off.
  void check_enabled() {
    // Linearizable, because a node that has just started may not know yet that it is on.
    auto listing = request_of(access_request{false, std::string{admin_name}});
    listing.from = {member_caller};
    submit(std::move(listing), [this](answer_body& body) {
      if (!expect<access_listing>(body).on) throw bad_request{errors::auth_not_enabled};
      log_in();
    });
  }

  void log_in() {
    if (!validate_user_or_role(request_.name(), "a user")) throw bad_request{errors::auth_failed};
    auto token = draw_token(request_.name(), "etcd-login", login_ttl_default);
    // etcdctl logs in for each command, and Go's client for each stream.
    token.command.evictable = true;
    response_.set_token(std::move(token.secret));
    login_request asked{std::move(token.command), request_.password()};
    asked.guard = call().metadata().from.guard;
    front().login(std::move(asked), call().client_address(), front().timeout_ms(),
                  [this, alive = std::weak_ptr{alive_}](const password_result& result) {
                    if (!alive.expired()) guarded([&] { on_login(result); });
                  });
  }

  void on_login(password_result result) {
    const auto* why = std::get_if<refusal>(&result.body);
    if (why && why->kind == refusal_kind::unauthenticated) throw bad_request{errors::auth_failed};
    if (why && result.too_many_guesses) throw bad_request{{rpc_code::resource_exhausted, why->detail}};
    respond(response_, expect<command_result>(result.body).revision);
  }

  pb::AuthenticateResponse response_;
  std::shared_ptr<void> alive_ = std::make_shared<bool>(); ///< a login cannot be cancelled
  std::optional<semaphore::ticket> turn_;
};

} // namespace

method_row authenticate_method() {
  return row<authenticate_handler, pb::AuthenticateResponse>({"/etcdserverpb.Auth/Authenticate"},
                                                             "auth/authenticate");
}

} // namespace troupe::net::etcd
