// Auth/Authenticate.

#include "net/etcd/methods.hpp"
#include "net/secrets/secrets.hpp"

namespace troupe::net::etcd {

namespace {

class authenticate_handler final : public unary_handler<pb::AuthenticateRequest> {
public:
  using unary_handler::unary_handler;

private:
  /// Clients with a password go on without a token if they are told that access control is off.
  void run() override {
    auto anonymous = request_of(status_request{});
    anonymous.from = {};
    submit(std::move(anonymous), [this](answer_body& body) {
      const auto* why = std::get_if<refusal>(&body);
      if (why && why->kind == refusal_kind::unauthenticated) return log_in();
      expect<cluster_status>(body);
      throw bad_request{errors::auth_not_enabled};
    });
  }

  void log_in() {
    auto token = draw_token(request_.name(), "login", login_ttl_default);
    token.command.evictable = true; // clients log in for each command and each stream
    response_.set_token(std::move(token.secret));
    front().login({std::move(token.command), request_.password()}, call().client_address(),
                  front().timeout_ms(), [this, alive = std::weak_ptr{alive_}](const password_result& result) {
                    if (!alive.expired()) guarded([&] { on_login(result.body); });
                  });
  }

  void on_login(answer_body body) {
    if (const auto* why = std::get_if<refusal>(&body); why && why->kind == refusal_kind::unauthenticated)
      throw bad_request{errors::auth_failed};
    respond(response_, expect<command_result>(body).revision);
  }

  pb::AuthenticateResponse response_;
  std::shared_ptr<void> alive_ = std::make_shared<bool>(); ///< a login cannot be cancelled
};

} // namespace

method_row authenticate_method() {
  return row<authenticate_handler, pb::AuthenticateResponse>({"/etcdserverpb.Auth/Authenticate"},
                                                             "auth/authenticate");
}

} // namespace troupe::net::etcd
