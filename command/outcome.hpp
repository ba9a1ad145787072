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
  // From feature level 10 on; see explain_refusal(). Nothing was applied.
  result_too_large, ///< beyond limits::result_bytes_max
  scan_too_large,   ///< beyond limits::ranges_max or limits::scanned_keys_max
  revision_compacted,
  revision_in_future,
  key_absent, ///< a JSON Patch, or a write with must_exist, found no key
  not_json,   ///< a patch found a value that is no JSON
  bad_patch,
  value_too_large, ///< beyond the value_bytes_max of a patch
  // From feature level 11 on; likewise.
  collection_unknown,
  collections_overlap,
  collections_full,
  // From feature level 15 on; likewise.
  user_exists,
  role_exists,
  role_not_granted,
  keys_not_granted,
  grants_full,
  // From feature level 22 on; likewise.
  model_unknown,
  drops_vectors,
  // From feature level 25 on; likewise.
  loses_vector,      ///< a put would drop a client's vector, and does not say so
  patch_misfits,     ///< a patch would replace the value, or add a stray member
  exposes_keys,      ///< a change of a collection would have its former keys indexed or embedded
  settings_conflict, ///< the named settings of a collection do not fit those that it keeps
  // From feature level 27 on; likewise.
  tag_differs, ///< a user, role or collection lacks the definition_tag that the change requires
  // From feature level 29 on; likewise.
  signing_key_unknown,
  signing_key_exists,
  signing_keys_full,
  // From feature level 30 on, of a JSON Patch; likewise.
  bad_json_patch,
  test_failed,
  path_misfits,   ///< a path leads nowhere, or `incr` finds no number that it can add to
  value_too_deep, ///< beyond json_patch_operation::depth_max
};

struct refusal_explanation {
  enum class kind : std::uint8_t { invalid, conflict, too_large, compacted, future };
  kind what;
  std::string_view text; ///< one sentence for people
};

/// For the outcomes from feature level 10 on, so that protocols and clients need no case for each.
constexpr std::optional<refusal_explanation> explain_refusal(outcome code) {
  using kind = refusal_explanation::kind;
  switch (code) {
  case outcome::result_too_large:
    return {
        {kind::too_large, "the results would have more than 16 MiB; nothing was applied. Read less at once"}};
  case outcome::scan_too_large:
    return {{kind::too_large, "the transaction would visit more than 128 ranges, a million keys or 64 MB of "
                              "values; nothing was applied"}};
  case outcome::revision_compacted:
    return {{kind::compacted, "the revision is compacted; nothing was applied"}};
  case outcome::revision_in_future:
    return {{kind::future, "the revision does not exist yet; nothing was applied"}};
  case outcome::key_absent: return {{kind::conflict, "a required key does not exist; nothing was applied"}};
  case outcome::not_json:
    return {{kind::conflict, "the key holds no JSON value to patch; nothing was applied"}};
  case outcome::bad_patch:
    return {{kind::invalid,
             "the patch is not JSON, or has more than 100,000 members or 1,024 levels; nothing was applied"}};
  case outcome::value_too_large:
    return {{kind::too_large, "the patched value would exceed the size limit, which is [limits] value_bytes "
                              "(8 MiB by default) unless the patch has a lower one; nothing was applied"}};
  case outcome::collection_unknown: return {{kind::conflict, "there is no such collection"}};
  case outcome::collections_overlap:
    return {{kind::conflict, "the prefix overlaps that of another collection; nothing was applied"}};
  case outcome::collections_full:
    return {{kind::conflict,
             "there would be more than 4,096 collections, or more than 8 MiB of their settings; "
             "nothing was applied"}};
  case outcome::user_exists: return {{kind::conflict, "a user of this name exists"}};
  case outcome::role_exists: return {{kind::conflict, "a role of this name exists"}};
  case outcome::role_not_granted: return {{kind::conflict, "the user does not have this role"}};
  case outcome::keys_not_granted: return {{kind::conflict, "the role has no such prefix or range"}};
  case outcome::grants_full:
    return {{kind::conflict, "a user may have 16 roles, and a role 64 prefixes and 64 ranges to read, and as "
                             "many to write; nothing was applied"}};
  case outcome::model_unknown:
    return {{kind::invalid, "model: the configuration of this node has no such table in [embedding.models]; "
                            "nothing was applied"}};
  case outcome::drops_vectors:
    return {{kind::conflict, "keys would lose the vectors that clients gave them; nothing was applied. "
                             "Confirm that with drop_vectors=true or --drop-vectors"}};
  case outcome::loses_vector:
    return {{kind::conflict, "the vector that a client has stored would be lost; nothing was applied. Send a "
                             "new one, or add vector=keep or vector=drop (--keep-vector, --drop-vector)"}};
  case outcome::patch_misfits:
  case outcome::path_misfits:
    return {{kind::conflict, "the patch does not fit the stored value; nothing was applied"}};
  case outcome::exposes_keys:
    return {{kind::conflict,
             "keys that the collection keeps from an index or a model would reach it; nothing "
             "was applied. Confirm that with expose_keys=true or --expose-keys"}};
  case outcome::settings_conflict:
    return {{kind::invalid, "this does not fit the collection's other settings; nothing was applied"}};
  case outcome::tag_differs:
    return {{kind::conflict, "it was changed, created or removed since it was read; nothing was applied"}};
  case outcome::signing_key_unknown: return {{kind::conflict, "the user has no signing key with this id"}};
  case outcome::signing_key_exists:
    return {{kind::conflict, "the user has another signing key with this id; choose a new id, or remove that "
                             "key first, which ends its tokens"}};
  case outcome::signing_keys_full:
    return {{kind::conflict, "a user may have 16 signing keys, and all users together 4,096"}};
  case outcome::bad_json_patch: return {{kind::invalid, "the JSON Patch is invalid; nothing was applied"}};
  case outcome::test_failed: return {{kind::conflict, "a test of the patch has failed; nothing was applied"}};
  case outcome::value_too_deep:
    return {{kind::too_large, "the patched value would have more than 128 levels; nothing was applied"}};
  case outcome::applied:
  case outcome::session_unknown:
  case outcome::sequence_forgotten:
  case outcome::too_many_outstanding:
  case outcome::sessions_full:
  case outcome::idempotency_conflict:
  case outcome::idempotency_full:
  case outcome::malformed:
  case outcome::repeated:
  case outcome::proposal_forgotten:
  case outcome::not_a_number:
  case outcome::counter_overflow:
  case outcome::range_too_large:
  case outcome::lease_unknown:
  case outcome::lease_exists:
  case outcome::lease_full:
  case outcome::leases_full:
  case outcome::denied:
  case outcome::user_unknown:
  case outcome::role_unknown:
  case outcome::token_unknown:
  case outcome::role_in_use:
  case outcome::last_administrator:
  case outcome::access_full: break;
  }
  return std::nullopt;
}

constexpr bool is_valid(outcome v) {
  return v <= outcome::access_full || explain_refusal(v).has_value();
}

/// For people: why a change of users, roles or tokens was not applied. Empty for other outcomes.
constexpr std::string_view describe_access_outcome(outcome code) {
  switch (code) {
  case outcome::user_unknown: return "there is no such user";
  case outcome::role_unknown: return "there is no such role";
  case outcome::token_unknown: return "there is no token with this id";
  case outcome::role_in_use: return "the role is assigned to users; remove it from them first";
  case outcome::last_administrator: return "no administrator would have a password or a token after this";
  case outcome::access_full: return "the maximum number of users, roles or tokens is reached";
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
  /// For people: what the write has done that was probably not meant, and what to do. They come from the node
  /// that was asked, and are neither replicated nor remembered.
  std::vector<std::string> warnings = {};
  /// With outcome::lease_unknown: the lease exists, but not for this user. Never encoded.
  bool foreign_lease = false;
  /// For people: the key or the setting that a refusal is about, if any. It is not remembered either.
  std::string cause = {};

  friend bool operator==(const command_result&, const command_result&) = default;
};

/// Returns the text of explain_refusal(), followed by the cause. Precondition: the outcome has such a text.
std::string refusal_text(const command_result& r);

/// The revision of the key space after each operation, in the order of `results`. A nested transaction comes
/// before its own operations, and has the revision after the last of them. Precondition: not `truncated`.
std::vector<revision_t> revisions_of_results(const command_result& r);

} // namespace troupe
