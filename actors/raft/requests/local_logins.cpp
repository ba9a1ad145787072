#include "actors/raft/requests/local_logins.hpp"

#include "actors/audit.hpp"
#include "storage/state/permissions.hpp"

#include <algorithm>

namespace troupe {

void local_logins::add(const add_token& login) {
  if (logins_.size() == count_max) logins_.erase(logins_.begin());
  logins_.push_back(login);
  audit("by=(member) {}, at this node only", describe({login}));
}

const add_token* local_logins::find(const credentials& from) const {
  if (!from.token) return nullptr;
  const auto found = std::ranges::find(logins_, *from.token, &add_token::hash);
  return found == logins_.end() ? nullptr : &*found;
}

std::optional<refusal> local_logins::check(const add_token& login, const storage::access_table& table,
                                           request& r) {
  const auto caller = table.certified_caller(login.user);
  if (!caller || r.from.unix_ms >= login.expires_s * 1000 ||
      table.list({false, login.user}, member_caller).users.front().password != login.password)
    return refusal{refusal_kind::unauthenticated, 0, "the local login has ended"};
  if (!std::holds_alternative<status_request>(r.body))
    return refusal{refusal_kind::forbidden, 0,
                   "the local login of " + login.user + " allows only the status and the metrics"};
  r.from.caller = *caller;
  return storage::authorize(table, r, feature_level_newest);
}

} // namespace troupe
