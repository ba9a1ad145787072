#include "actors/raft/first_administrator.hpp"

#include "actors/raft/readiness.hpp"
#include "base/utc_text.hpp"

#include <spdlog/spdlog.h>

#include <utility>

namespace troupe {

void first_administrator::advance() {
  const auto& first = ctx_.options.initial_token;
  if (!first || !first->make || !has_caught_up()) return;
  if (ctx_.facts.access.on_since()) {
    if (!std::exchange(settled_, true)) log_outcome();
  } else if (!ctx_.is_below_floor()) {
    propose();
  } else if (ctx_.facts.level_held) {
    warn_once(why_no_administrator(ctx_));
  }
}

void first_administrator::warn_once(const std::string& problem) {
  if (!std::exchange(warned_, true)) spdlog::warn("{}: {}", ctx_.options.initial_token->source, problem);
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
  const auto token = ctx_.options.initial_token->make();
  if (!token) return warn_once(why_no_administrator(ctx_) + ", and " + token.error().detail);
  command c;
  c.body = access_change{initial_administrator{*token}};
  if (level_of_format(format_of(c)) <= ctx_.facts.level && ctx_.propose_at_leader(c))
    again_ = ctx_.due_in(propose_again_ms);
}

void first_administrator::log_outcome() const {
  const auto& [source, make] = *ctx_.options.initial_token;
  const auto wanted = make();
  const auto* token = wanted ? ctx_.facts.access.token(wanted->hash.id()) : nullptr;
  if (!token || token->hash != wanted->hash)
    spdlog::warn("{}: ignored, because the cluster has an administrator; the token in the file is not valid",
                 source);
  else if (token->expires_s == add_token::never)
    spdlog::info("{} has the token of the user {}, which does not expire", source, token->user);
  else
    spdlog::warn("{}: the token of the user {} {} {}", source, token->user,
                 token->expires_s > wanted->created_s ? "is valid until" : "expired at",
                 utc_text(token->expires_s));
}

} // namespace troupe
