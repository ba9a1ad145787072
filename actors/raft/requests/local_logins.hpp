#pragma once

// Logins that need no quorum, so that an operator with a password can see what is wrong. Only this process
// knows their tokens. Its access table may be out of date, so they allow nothing but the status.

#include "command/request.hpp"
#include "storage/state/access_table.hpp"

#include <vector>

namespace troupe {

class local_logins {
public:
  /// The most logins that are kept. A further one ends the oldest.
  static constexpr std::size_t count_max = 64;

  /// Keeps the token of a login, and writes an audit line. The password must have been checked already.
  void add(const add_token& login);
  /// Returns the local login whose token the credentials have, even if it has expired; otherwise null.
  const add_token* find(const credentials& from) const;
  /// Authorises a request that has the token of `login`: sets its caller to that user, and returns nothing.
  /// Returns a refusal if the login has expired, its user is gone or has another password, the request is not
  /// for the status, or the user lacks the permission.
  static std::optional<refusal> check(const add_token& login, const storage::access_table& table, request& r);

private:
  std::vector<add_token> logins_;
};

} // namespace troupe
