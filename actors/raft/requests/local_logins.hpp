#pragma once

// Logins that need no quorum, so that an operator with a password can see what is wrong. Only this process
// knows their tokens. Its access table may be out of date, so they allow nothing but the status.

#include "command/request.hpp"
#include "storage/state/access_table.hpp"

#include <vector>

namespace troupe {

class local_logins {
public:
  /// Beyond it the oldest one ends.
  static constexpr std::size_t count_max = 64;

  void add(const add_token& login);
  /// Null unless the request has the token of such a login.
  const add_token* find(const credentials& from) const;
  /// Sets the caller of the request, or refuses it.
  static std::optional<refusal> check(const add_token& login, const storage::access_table& table, request& r);

private:
  std::vector<add_token> logins_;
};

} // namespace troupe
