#include "node/admin_expiry.hpp"

#include "base/utc_text.hpp"
#include "net/frontend/registered.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <limits>

namespace troupe {

namespace {

constexpr double no_expiry = std::numeric_limits<double>::infinity();

} // namespace

admin_expiry::admin_expiry(prometheus::Registry& metrics)
    : gauge_(net::gauge(metrics, "troupe_admin_token_expiry_timestamp_seconds",
                        "Unix time at which the last token of an administrator without a password expires")) {
  gauge_.Set(no_expiry);
}

void admin_expiry::read(const storage::access_table& table) {
  version_ = table.version();
  has_password_ = false;
  const auto rights = table.rights_of_users();
  std::map<std::string, std::int64_t> newest; // 0: the user has no token
  for (std::size_t place = 0; place < table.items(); ++place) {
    const auto item = table.item_at(place);
    if (const auto* user = std::get_if<storage::access_user>(&item)) {
      if (!table.on_since() || !rights.at(user->id)->has(permission::users)) continue;
      if (user->password)
        has_password_ = true;
      else
        newest[user->name] = 0;
    } else if (const auto* token = std::get_if<add_token>(&item)) {
      if (newest.empty()) break; // tokens come last
      if (const auto found = newest.find(token->user); found != newest.end())
        found->second = std::max(found->second, token->expires_s);
    }
  }
  last_tokens_.clear();
  for (const auto& [user, expires] : newest)
    if (expires != 0) last_tokens_.emplace(expires, user);
}

void admin_expiry::show(const raft_report& report, std::int64_t now) {
  if (report.facts.access.version() != version_) read(report.facts.access);
  if (report.status.leader)
    current_from_ = std::min(current_from_.value_or(report.status.last), report.status.last);
  auto next = last_tokens_.upper_bound(now);
  const bool locked_out = next == last_tokens_.end() && !last_tokens_.empty() && !has_password_;
  if (locked_out) --next;
  if (next == last_tokens_.end()) return gauge_.Set(no_expiry);
  const auto& [expires, user] = *next;
  gauge_.Set(static_cast<double>(expires));
  if (!current_from_ || report.status.applied < *current_from_ || !warning_.is_due(expires, now)) return;
  if (locked_out)
    spdlog::error(
        "access: the last token of the administrator {} expired at {}, and no administrator has a password: "
        "restart a node with --admin-token-file",
        user, utc_text(expires));
  else
    spdlog::warn(
        "access: the last token of the administrator {}, who has no password, expires in {} days, at {}: "
        "set a password, create a token, or remove the user",
        user, (expires - now) / expiry_warning::day, utc_text(expires));
}

} // namespace troupe
