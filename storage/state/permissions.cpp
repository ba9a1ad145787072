#include "storage/state/permissions.hpp"

#include "base/one_of.hpp"
#include "command/access_advice.hpp"
#include "command/codec.hpp"

#include <algorithm>

namespace troupe::storage {

namespace {

/// The rules. Each returns whether the caller may; if not, `missing` continues the sentence "the user ada
/// ...".
class permission_check {
public:
  permission_check(const access_table& table, const access_rights& rights) : table_(table), rights_(rights) {}

  std::string missing;
  feature_level level = feature_level_newest;

  template <class... Ts>
  bool may(const std::variant<Ts...>& any) {
    return std::visit([this](auto& one) { return this->may(one); }, any);
  }

  // Compares and operations.
  bool may(const key_footprint& f) {
    return (f.writes == write_kind::none || writes(f.keys)) && (!f.reads || reads(f.keys));
  }

  // Commands.
  bool may(const transaction& t) {
    if (rights_.is_filtered())
      return t.only_reads() ? lacks("has a filter, and so may not run transactions") : writes_some();
    const auto is_denied = [this](const auto& part) { return !this->may(part.footprint()); };
    if (any_part(t, is_denied)) return false;
    const bool may_read_only = level >= levels::rich_transactions && !rights_.read.empty();
    return (may_read_only && t.only_reads()) || writes_some();
  }
  bool may(const one_of<open_session, close_session> auto&) {
    return rights_.has(permission::members) || rights_.has(permission::collections) || writes_some();
  }
  bool may(const one_of<grant_lease, revoke_lease, renew_leases_request, lease_query, lease_keys_query,
                        restore_notice> auto&) {
    return writes_some();
  }
  bool may(const compact_history& compact) {
    return compact.exact ? rights_.write.all() || lacks("may not write all keys") : is_member();
  }
  bool may(const one_of<set_embedding, set_memory_alarm, raise_feature_level, expire_keys,
                        reset_administrator, initial_administrator> auto&) {
    return is_member();
  }
  bool may(const skip_to_revision&) { return rights_.write.all() || lacks("may not write all keys"); }
  bool may(const collection_change&) { return has(permission::collections); }
  bool may(const access_change& change) { return may(change.what); }
  bool may(const one_of<access_role, remove_role, put_user, remove_user, add_token, edit_user, edit_role,
                        switch_access, signing_key, remove_signing_key> auto&) {
    return has(permission::users);
  }
  bool may(const remove_token& gone) {
    const auto* token = table_.token(gone.id);
    return (token && !rights_.token && token->user == rights_.name) || has(permission::users);
  }

  // Requests.
  bool may(const write_request& write) {
    if (!rights_.write.empty()) return true;
    const auto decoded = decode_command(write.command.view());
    return decoded ? may(decoded->body) : writes_some();
  }
  bool may(const read_request& read) { return may(read.body); }
  bool may(const get_query& get) { return reads(key_span::one(get.key)) && (!get.at || reads_history()); }
  bool may(const versions_query& get) { return reads(key_span::one(get.key)) && reads_history(); }
  bool may(const range_query& range) {
    return reads(range.start, range.end) && (!range.at || range.continues || reads_history());
  }
  bool may(const directory_query& range) {
    return reads(range.start, range.end) &&
           (!rights_.is_filtered() || lacks("has a filter, and so may not list keys with a delimiter"));
  }
  bool may(const watch_request& watch) { return reads(watch.start, watch.end); }
  bool may(const search_request&) {
    return !rights_.read.empty() ||
           lacks(rights_.token ? "may not read any key, since its user may read none of the prefixes in read"
                               : "may not read any key");
  }
  bool may(const collections_request&) { return true; } // the answer has what the caller may see
  bool may(const one_of<status_request, verify_request, key_hash_request> auto&) {
    return has(permission::monitor);
  }
  bool may(const one_of<transfer_request, member_request, hold_feature_level, retry_embeddings> auto&) {
    return has(permission::members);
  }
  bool may(const one_of<snapshot_now_request, backup_request, flush_request, set_archive> auto&) {
    return has(permission::snapshots);
  }
  bool may(const access_request& asked) { return asked.own || has(permission::users); }

  bool reads(std::string_view start, std::string_view end) {
    return rights_.read.covers(start, end) ||
           lacks("may not read " + all_keys(start, end) + "; name a prefix or range that " +
                 (rights_.token ? "it allows" : "its roles allow"));
  }

private:
  static std::string all_keys(std::string_view start, std::string_view end) {
    return "all keys from " + quoted_key(start) + (end.empty() ? " on" : " to " + quoted_key(end));
  }
  bool lacks(std::string what) {
    missing = std::move(what);
    return false;
  }
  bool reads(const key_span& keys) {
    if (keys.is_range) return reads(keys.start, keys.end);
    return rights_.read.contains(keys.start) || lacks("may not read the key " + quoted_key(keys.start));
  }
  bool writes(const key_span& keys) {
    if (keys.is_range)
      return rights_.write.covers(keys.start, keys.end) ||
             lacks("may not write " + all_keys(keys.start, keys.end));
    return rights_.write.contains(keys.start) || lacks("may not write the key " + quoted_key(keys.start));
  }
  bool reads_history() {
    return !rights_.is_filtered() || lacks("has a filter, and so may not read old revisions");
  }
  bool is_member() { return !rights_.user || lacks("is not a member of the cluster"); }
  bool writes_some() { return !rights_.write.empty() || lacks("may not write any key"); }
  bool has(permission p) {
    return rights_.has(p) || lacks("lacks the permission " + std::string{to_string(p)});
  }

  const access_table& table_;
  const access_rights& rights_;
};

std::optional<refusal> check_caller(const access_table& table, const principal& caller, auto allowed,
                                    feature_level level = feature_level_newest) {
  const auto rights = table.rights_of(caller);
  if (!rights) return unauthenticated(caller);
  if (!rights->user) return std::nullopt;
  permission_check check{table, *rights};
  check.level = level;
  if (allowed(check)) return std::nullopt;
  const auto who = rights->token ? "the signed token" : "the user " + rights->name;
  return refusal{refusal_kind::forbidden, 0, who + " " + check.missing};
}

} // namespace

refusal unauthenticated(const principal& caller) {
  if (caller.token) {
    const auto& claims = caller.token->claims;
    return {refusal_kind::unauthenticated, 0,
            "the user " + quoted_key(claims.user) + " (iss) has no signing key " + quoted_key(claims.key_id) +
                " (kid); it was never added, or was removed"};
  }
  return {refusal_kind::unauthenticated, 0,
          caller.id == anonymous_caller ? std::string{token_is_missing}
                                        : "the token is not known, or was revoked"};
}

std::optional<refusal> authorize(const access_table& table, const request& r, feature_level level) {
  return check_caller(
      table, r.from.who(), [&](auto& check) { return check.may(r.body); }, level);
}
std::optional<refusal> authorize(const access_table& table, const command& c, feature_level level) {
  return check_caller(
      table, c.author, [&](auto& check) { return check.may(c.body); }, level);
}
std::optional<refusal> authorize(const access_table& table, const principal& caller, const transaction& t) {
  return check_caller(table, caller, [&](auto& check) { return check.may(t); });
}
std::optional<refusal> authorize(const access_table& table, const principal& caller, const query& q) {
  return check_caller(table, caller, [&](auto& check) { return check.may(q); });
}
std::optional<refusal> authorize(const access_table& table, const principal& caller,
                                 const search_request& s) {
  return check_caller(table, caller, [&](auto& check) { return check.may(s); });
}
std::optional<refusal> authorize(const access_table& table, const principal& caller,
                                 const collections_request& r) {
  return check_caller(table, caller, [&](auto& check) { return check.may(r); });
}
std::optional<refusal> authorize_range(const access_table& table, const principal& caller,
                                       std::string_view start, std::string_view end) {
  return check_caller(table, caller, [&](auto& check) { return check.reads(start, end); });
}

bool hides_results(const access_rights& rights, const transaction& t) {
  return !rights.read.all() && any_operation(t, [&](const auto& op) {
    const auto f = op.footprint();
    return !f.reads && !rights.read.contains(f.keys.start);
  });
}

} // namespace troupe::storage
