// The traits of commands. A new kind does not compile until it has its line here.

#include "command/command.hpp"

#include "base/one_of.hpp"

#include <algorithm>

namespace troupe {

namespace {

bool has_colon(std::string_view name) {
  return name.find(':') != std::string_view::npos;
}
bool needs_level_18(const one_of<access_role, remove_role, remove_user, edit_role> auto& named) {
  return has_colon(named.name);
}
bool needs_level_18(const put_user& user) {
  return has_colon(user.name) || (user.roles && std::ranges::any_of(*user.roles, has_colon));
}
bool needs_level_18(const edit_user& edit) {
  return has_colon(edit.name) || has_colon(edit.role);
}
bool needs_level_18(const add_token& token) {
  return has_colon(token.user);
}
bool needs_level_18(const switch_access& change) {
  return !change.certified_user.empty();
}
bool needs_level_18(const one_of<remove_token, reset_administrator, initial_administrator, signing_key,
                                 remove_signing_key> auto&) {
  return false;
}

struct format_of_body {
  template <class... Ts>
  format_version operator()(const std::variant<Ts...>& any) const {
    return std::visit(*this, any);
  }
  format_version operator()(const transaction& t) const { return t.format(); }
  format_version operator()(const compact_history& compact) const {
    if (compact.keep_changes) return command_format_version_keep_changes;
    return compact.exact ? command_format_version_rich : command_format_version;
  }
  format_version operator()(const one_of<open_session, close_session> auto&) const {
    return command_format_version;
  }
  format_version operator()(const set_embedding& set) const {
    if (!set.model.alias.empty()) return command_format_version_models;
    return set.model.has_text_settings() ? command_format_version_level_9 : command_format_version_embedding;
  }
  format_version operator()(const set_memory_alarm&) const { return command_format_version_alarm; }
  format_version operator()(const one_of<raise_feature_level, hold_feature_level> auto&) const {
    return command_format_version_level;
  }
  format_version operator()(const grant_lease& grant) const {
    return grant.shared ? command_format_version_level_18 : command_format_version_end;
  }
  format_version operator()(const one_of<revoke_lease, expire_keys> auto&) const {
    return command_format_version_end;
  }
  format_version operator()(const access_change& change) const {
    const auto own = (*this)(change.what);
    if (change.if_tag) return std::max(own, command_format_version_tags);
    const bool is_new = std::visit([](const auto& what) { return needs_level_18(what); }, change.what);
    return is_new ? command_format_version_level_18 : own;
  }
  format_version operator()(const one_of<signing_key, remove_signing_key> auto&) const {
    return command_format_version_signing_keys;
  }
  format_version operator()(const collection_change& change) const {
    if ((change.kept & metric_setting) != 0) return command_format_version_kept_metric;
    if (change.if_tag) return command_format_version_tags;
    if (change.kept != 0 || change.expose_keys) return command_format_version_level_25;
    if (change.drop_vectors || (change.settings && change.settings->model))
      return command_format_version_models;
    if (change.settings && change.settings->html_text) return command_format_version_html_text;
    return change.settings && needs_level_16(*change.settings) ? command_format_version_places
                                                               : command_format_version_level_11;
  }
  format_version operator()(const access_role& role) const {
    if (!role.read_ranges.empty() || !role.write_ranges.empty()) return command_format_version_level_15;
    const bool is_new = std::ranges::count(role.cluster, permission::collections) > 0;
    return is_new ? command_format_version_level_11 : command_format_version_access;
  }
  format_version operator()(const add_token& token) const {
    return token.evictable ? command_format_version_level_11 : command_format_version_access;
  }
  format_version operator()(
      const one_of<remove_role, put_user, remove_user, remove_token, reset_administrator> auto&) const {
    return command_format_version_access;
  }
  format_version operator()(const initial_administrator& first) const {
    return first.token.expires_s == add_token::never ? command_format_version_level_26
                                                     : command_format_version_level_9;
  }
  format_version operator()(const retry_embeddings&) const { return command_format_version_level_9; }
  format_version operator()(const set_archive&) const { return command_format_version_level_26; }
  format_version operator()(const one_of<edit_user, edit_role, switch_access, skip_to_revision> auto&) const {
    return command_format_version_level_15;
  }
};

struct body_may_grow {
  bool operator()(const transaction& t) const { return t.may_grow(); }
  bool operator()(const grant_lease&) const { return true; }
  /// Other settings are small, and may make room: they can take values out of the index.
  bool operator()(const collection_change& change) const {
    return change.settings && !(change.settings->synonyms.empty() && change.settings->rules.empty());
  }
  /// Only large roles take much memory. A node without any still lets users log in, and lose permissions.
  bool operator()(const access_change& change) const {
    constexpr std::size_t small_role_entries = 32;
    const auto* role = std::get_if<access_role>(&change.what);
    return role != nullptr &&
           role->read.size() + role->write.size() + role->read_ranges.size() + role->write_ranges.size() >
               small_role_entries;
  }
  bool operator()(const one_of<open_session, close_session, compact_history, set_embedding, set_memory_alarm,
                               raise_feature_level, hold_feature_level, revoke_lease, expire_keys,
                               retry_embeddings, skip_to_revision, set_archive> auto&) const {
    return false;
  }
};

} // namespace

format_version format_of(const command& c) {
  return format_of_body{}(c.body);
}

bool may_grow(const command& c) {
  return std::visit(body_may_grow{}, c.body);
}

} // namespace troupe
