#include "actors/raft/first_administrator.hpp"

#include "actors/raft/readiness.hpp"
#include "base/utc_text.hpp"

#include <spdlog/spdlog.h>

#include <utility>

namespace troupe {

void first_administrator::advance() {
  if (!ctx_.options.initial_token || !has_caught_up()) return;
  if (ctx_.facts.access.on_since()) {
    if (!std::exchange(settled_, true)) log_outcome();
  } else if (ctx_.facts.level >= level) {
    propose();
  } else if (level_is_kept_below(ctx_, level) && !std::exchange(warned_, true)) {
    spdlog::warn("--initial-admin-token-file: {}", why_no_administrator(ctx_));
  }
}

bool first_administrator::has_caught_up() {
  if (read_index_) return *read_index_ <= ctx_.facts.applied;
  if (!ctx_.has_leader() || std::exchange(asked_, true)) return false;
  reads_.confirm_leadership([this](std::optional<index_t> index) {
    read_index_ = index;
    asked_ = false;
  });
  return false;
}

void first_administrator::propose() {
  if (again_ && !again_->passed(ctx_.now_ms)) return;
  command c;
  c.body = access_change{initial_administrator{ctx_.options.initial_token()}};
  if (ctx_.propose_at_leader(c)) again_ = ctx_.due_in(propose_again_ms);
}

void first_administrator::log_outcome() const {
  const auto wanted = ctx_.options.initial_token();
  const auto* token = ctx_.facts.access.token(wanted.hash.id());
  if (!token || token->hash != wanted.hash)
    spdlog::warn("--initial-admin-token-file: ignored, because the cluster has an administrator; the token "
                 "in the file is not valid");
  else
    spdlog::warn("--initial-admin-token-file: the token of the user {} {} {}", token->user,
                 token->expires_s > wanted.created_s ? "is valid until" : "expired at",
                 utc_text(token->expires_s));
}

} // namespace troupe
