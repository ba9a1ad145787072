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
                        switch_access> auto&) {
    return has(permission::users);
  }
  bool may(const remove_token& gone) {
    const auto* token = table_.token(gone.id);
    return (token && token->user == rights_.name) || has(permission::users);
  }

  // Requests.
  bool may(const write_request& write) {
    if (!rights_.write.empty()) return true;
    const auto decoded = decode_command(write.command.view());
    return decoded ? may(decoded->body) : writes_some();
  }
  bool may(const read_request& read) { return may(read.body); }
  bool may(const one_of<get_query, versions_query> auto& get) { return reads(key_span::one(get.key)); }
  bool may(const one_of<range_query, directory_query, watch_request> auto& range) {
    return reads(range.start, range.end);
  }
  bool may(const search_request&) { return !rights_.read.empty() || lacks("may not read any key"); }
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
           lacks("may not read " + all_keys(start, end) + "; name a prefix or range that its roles allow");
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
  bool is_member() { return !rights_.user || lacks("is not a member of the cluster"); }
  bool writes_some() { return !rights_.write.empty() || lacks("may not write any key"); }
  bool has(permission p) {
    return rights_.has(p) || lacks("lacks the permission " + std::string{to_string(p)});
  }

  const access_table& table_;
  const access_rights& rights_;
};

std::optional<refusal> check_caller(const access_table& table, caller_id caller, auto allowed,
                                    feature_level level = feature_level_newest) {
  const auto* rights = table.rights_of(caller);
  if (!rights) return unauthenticated(caller);
  if (!rights->user) return std::nullopt;
  permission_check check{table, *rights};
  check.level = level;
  if (allowed(check)) return std::nullopt;
  return refusal{refusal_kind::forbidden, 0, "the user " + rights->name + " " + check.missing};
}

} // namespace

refusal unauthenticated(caller_id caller) {
  return {refusal_kind::unauthenticated, 0,
          caller == anonymous_caller ? std::string{token_is_missing}
                                     : "the token is not known, or was revoked"};
}

std::optional<refusal> authorize(const access_table& table, const request& r, feature_level level) {
  return check_caller(
      table, r.from.caller, [&](auto& check) { return check.may(r.body); }, level);
}
std::optional<refusal> authorize(const access_table& table, const command& c, feature_level level) {
  return check_caller(
      table, c.author, [&](auto& check) { return check.may(c.body); }, level);
}
std::optional<refusal> authorize(const access_table& table, caller_id caller, const transaction& t) {
  return check_caller(table, caller, [&](auto& check) { return check.may(t); });
}
std::optional<refusal> authorize(const access_table& table, caller_id caller, const query& q) {
  return check_caller(table, caller, [&](auto& check) { return check.may(q); });
}
std::optional<refusal> authorize(const access_table& table, caller_id caller, const search_request& s) {
  return check_caller(table, caller, [&](auto& check) { return check.may(s); });
}
std::optional<refusal> authorize(const access_table& table, caller_id caller, const collections_request& r) {
  return check_caller(table, caller, [&](auto& check) { return check.may(r); });
}
std::optional<refusal> authorize_range(const access_table& table, caller_id caller, std::string_view start,
                                       std::string_view end) {
  return check_caller(table, caller, [&](auto& check) { return check.reads(start, end); });
}

bool hides_results(const access_rights& rights, const transaction& t) {
  return !rights.read.all() && any_operation(t, [&](const auto& op) {
    const auto f = op.footprint();
    return !f.reads && !rights.read.contains(f.keys.start);
  });
}

} // namespace troupe::storage
