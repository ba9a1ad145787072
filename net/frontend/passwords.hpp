#pragma once

// Requests with a password in the clear (frontend::login, frontend::set_password).

#include "net/frontend/reply_handler.hpp"

#include <functional>
#include <string>

namespace troupe::net {

struct login_request {
  add_token token; ///< made by draw_token(); it names the user, and becomes valid if the password is right
  std::string password;
  /// Only this node is to accept the token, and only for its status (access_request::local_login). Such a
  /// login needs no quorum.
  bool local = false;
  connection_guard guard = {};
};

struct password_change {
  put_user user; ///< name and roles; the hash is made from `password`
  std::string password;
  /// If set, an edit_user with this action is written, which must be `create` or `set_password`, and the
  /// roles of `user` are ignored. Otherwise a put_user is written, which creates or changes the user.
  std::optional<edit_user::action> edit = {};
  std::optional<definition_tag> if_tag = {}; ///< of a put_user
};

struct password_result {
  /// A refusal, or the command_result of the write that adds the token or changes the user. Check its code:
  /// the write has succeeded only if that is `applied`. A successful local login has a default
  /// command_result.
  answer_body body;
  /// True if `body` is a refusal by the limit on password guesses. Its kind is `overloaded`, as for other
  /// limits.
  bool too_many_guesses = false;
};
using password_handler = std::function<void(const password_result&)>;

/// Returns the refusal of a failed login. It does not reveal whether the user or the password is wrong.
inline refusal wrong_login() {
  return {refusal_kind::unauthenticated, 0, "the user or the password is wrong"};
}

} // namespace troupe::net
