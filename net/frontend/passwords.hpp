#pragma once

// Requests with a password in the clear (frontend::login, frontend::set_password).

#include "net/frontend/reply_handler.hpp"

#include <functional>
#include <string>

namespace troupe::net {

struct login_request {
  add_token token; ///< of draw_token(); it names the user
  std::string password;
  bool local = false; ///< as access_request::local_login; it needs no quorum
};

struct password_change {
  put_user user;
  std::string password;
  /// In place of put_user, which creates or changes: one of the first two actions.
  std::optional<edit_user::action> edit = {};
};

struct password_result {
  /// A refusal, or the command_result of the write that adds the token or changes the user.
  answer_body body;
  /// The refusal, whose kind is `overloaded`, is that of the guess limit.
  bool too_many_guesses = false;
};
using password_handler = std::function<void(const password_result&)>;

/// It does not say which.
inline refusal wrong_login() {
  return {refusal_kind::unauthenticated, 0, "the user or the password is wrong"};
}

} // namespace troupe::net
