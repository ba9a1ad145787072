#pragma once

// The results of commands. They depend on the log alone, so every node computes the same.

#include "command/transaction.hpp"

#include <optional>
#include <string>

namespace troupe {

enum class outcome : std::uint8_t {
  applied = 0,          ///< the command took effect (a transaction may still have taken its failure branch)
  session_unknown,      ///< never opened, closed or expired: not applied, open a new one
  sequence_forgotten,   ///< below lowest_outstanding: applied or not is no longer known; not applied again
  too_many_outstanding, ///< more than limits::session_results_max numbers outstanding: not applied
  sessions_full,        ///< limits::sessions_max sessions are open: not applied
  idempotency_conflict, ///< the key was used with another body: not applied
  idempotency_full,     ///< limits::idempotency_keys_max keys remembered: not applied
  malformed,            ///< the bytes are no command of a known version: not applied
  repeated, ///< the same proposal of the same process was applied before: not applied again; no client sees
            ///< this
  proposal_forgotten, ///< proposed again too late: applied or not is no longer known; not applied again
  not_a_number,     ///< an increment found a value that is no number: nothing of the transaction was applied
  counter_overflow, ///< the sum of an increment does not fit 64 bits: likewise
  range_too_large,  ///< deleted ranges have more keys than limits::deleted_range_keys_max: likewise
  lease_unknown,    ///< a key was to hang on a lease that does not exist, or no longer: likewise
  lease_exists,     ///< the id of a new lease is in use: likewise
  lease_full,       ///< limits::lease_keys_max keys, or their bytes, would hang on one lease: likewise
  leases_full,      ///< limits::leases_max leases exist: likewise
  // From feature level 7 on. Nothing was applied.
  denied, ///< the author may not do this; the client gets a refusal that says why
  user_unknown,
  role_unknown,
  token_unknown,
  role_in_use,
  last_administrator,
  access_full,
};

/// For people: why a change of users, roles or tokens was not applied. Empty for other outcomes.
constexpr std::string_view describe_access_outcome(outcome code) {
  switch (code) {
  case outcome::user_unknown: return "there is no such user";
  case outcome::role_unknown: return "there is no such role";
  case outcome::token_unknown: return "there is no token with this id";
  case outcome::role_in_use: return "users have this role; take it from them first";
  case outcome::last_administrator: return "no administrator would have a password or a token after this";
  case outcome::access_full: return "there are as many users, roles or tokens as there may be";
  default: return {};
  }
}

struct command_result {
  outcome code = outcome::applied;
  bool replayed = false; ///< this is the remembered answer of an earlier application
  /// `results` were omitted because they are too large to return or, if `replayed`, to remember; or
  /// because they would tell of a key that the caller may only write.
  bool truncated = false;
  bool succeeded = false;                ///< transaction: all compares held
  revision_t revision;                   ///< of the key space right after the (first) application
  session_id session;                    ///< open_session: the new session
  std::vector<operation_result> results; ///< one lease_result for grant_lease and revoke_lease
  /// For people: which of the written values search will not find, and what to do. Added by the node that was
  /// asked, so neither replicated nor remembered.
  std::vector<std::string> warnings = {};

  friend bool operator==(const command_result&, const command_result&) = default;
};

} // namespace troupe
