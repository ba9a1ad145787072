#include "command/access.hpp"

#include "base/excess.hpp"
#include "base/utc_text.hpp"
#include "command/key_ranges.hpp"
#include "command/limits.hpp"

#include <algorithm>
#include <charconv>

namespace troupe {

namespace {

constexpr std::array<std::string_view, 5> permission_names{"monitor", "members", "snapshots", "users",
                                                           "collections"};
constexpr std::size_t token_id_digits = 16;

error wrong_change(std::string why) {
  return {errc::invalid_argument, std::move(why)};
}

result<void> check_name(std::string_view name, std::string_view of, const std::string& signs) {
  const auto may_begin = [](char c) {
    return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
  };
  const auto may_follow = [&](char c) { return may_begin(c) || signs.find(c) != std::string::npos; };
  if (!name.empty() && name.size() <= limits::access_name_bytes_max && may_begin(name.front()) &&
      std::ranges::all_of(name, may_follow))
    return {};
  return wrong_change("the name of " + std::string{of} + " has 1 to " +
                      std::to_string(limits::access_name_bytes_max) + " letters, digits and " + signs +
                      " and begins with a letter or digit");
}

result<void> check_change(const remove_role& role) {
  if (role.name == admin_name) return wrong_change("the role \"admin\" is built in, and cannot be changed");
  return validate_user_or_role(role.name, "a role");
}
result<void> check_range(const key_ranges::range& keys) {
  // The range of a single key ends at that key with a zero byte.
  for (const auto size : {keys.start.size(), keys.end.size() - (keys.end.ends_with('\0') ? 1 : 0)})
    if (size > limits::role_prefix_bytes_max)
      return wrong_change(describe_excess("a bound of a range", size, limits::role_prefix_bytes_max));
  if (!keys.end.empty() && keys.end <= keys.start)
    return wrong_change("the range " + range_text(keys) + " has no keys: its end must be after its start");
  return {};
}
result<void> check_change(const access_role& role) {
  for (auto* ranges : {&role.read_ranges, &role.write_ranges}) {
    if (ranges->size() > limits::role_prefixes_max)
      return wrong_change(
          describe_excess("the role", ranges->size(), limits::role_prefixes_max,
                          ranges == &role.read_ranges ? "ranges to read" : "ranges to write"));
    for (auto& keys : *ranges)
      if (auto ok = check_range(keys); !ok) return ok;
  }
  for (auto* prefixes : {&role.read, &role.write}) {
    if (prefixes->size() > limits::role_prefixes_max)
      return wrong_change(describe_excess("the role", prefixes->size(), limits::role_prefixes_max,
                                          prefixes == &role.read ? "prefixes to read" : "prefixes to write"));
    for (auto& prefix : *prefixes)
      if (prefix.size() > limits::role_prefix_bytes_max)
        return wrong_change(
            describe_excess("a prefix of the role", prefix.size(), limits::role_prefix_bytes_max));
  }
  if (role.cluster.size() > permission_names.size()) return wrong_change("a permission is given twice");
  return check_change(remove_role{role.name});
}
result<void> check_change(const put_user& user) {
  if (user.roles) {
    if (user.roles->size() > limits::user_roles_max)
      return wrong_change(describe_excess("the user", user.roles->size(), limits::user_roles_max, "roles"));
    for (auto& role : *user.roles)
      if (auto ok = validate_user_or_role(role, "a role"); !ok) return ok;
  }
  return validate_user_or_role(user.name, "a user");
}
result<void> check_change(const remove_user& user) {
  return validate_user_or_role(user.name, "a user");
}
result<void> check_change(const remove_token& token) {
  if (token.id == anonymous_caller || token.id >= signed_caller) return wrong_change("no token has this id");
  return {};
}
result<void> check_change(const add_token& token, bool may_last_for_ever = false) {
  const bool lasts_for_ever = may_last_for_ever && token.expires_s == add_token::never;
  if (token.created_s < 0 || token.expires_s <= token.created_s || token.expires_s > add_token::never ||
      (!lasts_for_ever && token.expires_s - token.created_s > limits::ttl_ms_max / 1000))
    return wrong_change("the TTL of a token must be between 1 second and 3650 days");
  if (token.evictable && !token.password) return wrong_change("only the token of a login is evictable");
  if (auto ok = validate_user_or_role(token.user, "a user"); !ok) return ok;
  if (auto ok = validate_name(token.name, "a token"); !ok) return ok;
  return check_change(remove_token{token.hash.id()});
}
result<void> check_change(const reset_administrator& reset, bool may_last_for_ever = false) {
  if (reset.token.user != admin_name || reset.token.password)
    return wrong_change("only the user \"admin\" is reset, without a password");
  return check_change(reset.token, may_last_for_ever);
}
result<void> check_change(const initial_administrator& first) {
  return check_change(reset_administrator{first.token}, /*may_last_for_ever=*/true);
}
result<void> check_change(const edit_user& edit) {
  if (edit.what >= edit_user::action::grant) {
    if (edit.password) return wrong_change("a change of roles has no password");
    return check_change(put_user{edit.name, {{edit.role}}});
  }
  if (!edit.role.empty()) return wrong_change("only a grant or a revocation names a role");
  if (edit.what == edit_user::action::set_password && !edit.password)
    return wrong_change("the password is missing");
  return validate_user_or_role(edit.name, "a user");
}
result<void> check_change(const edit_role& edit) {
  if (edit.what < edit_role::action::revoke && edit.keys != key_ranges::range{})
    return wrong_change("only a grant or a revocation names keys");
  if (auto ok = check_range(edit.keys); !ok) return ok;
  return check_change(remove_role{edit.name});
}
result<void> check_change(const switch_access& change) {
  if (change.certified_user.empty()) return {};
  if (!change.on) return wrong_change("turning access control off names no user");
  return validate_user_or_role(change.certified_user, "a user");
}
result<void> check_change(const remove_signing_key& key) {
  const auto fits = [](char c) { return c > ' ' && c <= '~' && c != '/' && c != '"' && c != '\\'; };
  if (key.id.find_first_not_of('.') == std::string::npos ||
      key.id.size() > limits::signing_key_id_bytes_max || !std::ranges::all_of(key.id, fits))
    return wrong_change("the id of a signing key has 1 to " +
                        std::to_string(limits::signing_key_id_bytes_max) +
                        " ASCII letters, digits and signs, without spaces, slashes and quotation marks, and "
                        "not only dots");
  return validate_user_or_role(key.user, "a user");
}
result<void> check_change(const signing_key& key) {
  if (key.public_key.empty()) return wrong_change("the public key is missing");
  if (key.public_key.size() > limits::public_key_bytes_max)
    return wrong_change(
        describe_excess("the public key", key.public_key.size(), limits::public_key_bytes_max));
  return check_change(remove_signing_key{key.user, key.id});
}

template <class Items, class Text>
std::string bracketed_list(const Items& items, Text text_of) {
  std::string out = "[";
  for (auto& item : items)
    out.append(out.size() > 1 ? "," : "").append(text_of(item));
  return out + "]";
}

std::string change_text(const access_role& role) {
  const auto whole = [](auto& prefix) { return quoted_key(prefix, limits::role_prefix_bytes_max); };
  const auto ranges = [](const char* label, auto& list) {
    return list.empty() ? "" : label + bracketed_list(list, range_text);
  };
  return "put role " + role.name + " read=" + bracketed_list(role.read, whole) +
         " write=" + bracketed_list(role.write, whole) + ranges(" read_ranges=", role.read_ranges) +
         ranges(" write_ranges=", role.write_ranges) +
         " cluster=" + bracketed_list(role.cluster, [](permission p) { return to_string(p); });
}
std::string change_text(const remove_role& role) {
  return "remove role " + role.name;
}
std::string change_text(const put_user& user) {
  return "put user " + user.name +
         (user.roles ? " roles=" + bracketed_list(*user.roles, std::identity{}) : "") +
         (user.password ? " with a new password" : "");
}
std::string change_text(const remove_user& user) {
  return "remove user " + user.name;
}
std::string change_text(const add_token& token) {
  return "add token " + token_id_text(token.hash.id()) + " user=" + token.user + " name=" + token.name +
         " expires=" + utc_text(token.expires_s) + (token.password ? " after a login" : "");
}
std::string change_text(const remove_token& token) {
  return "remove token " + token_id_text(token.id);
}
std::string change_text(const reset_administrator& reset) {
  return "reset user admin, " + change_text(reset.token);
}
std::string change_text(const initial_administrator& first) {
  return "create the first administrator, " + change_text(first.token);
}
std::string change_text(const edit_user& edit) {
  switch (edit.what) {
  case edit_user::action::create:
    return "create user " + edit.name + (edit.password ? " with a password" : "");
  case edit_user::action::set_password: return change_text(put_user{edit.name, {}, edit.password});
  case edit_user::action::grant: return "grant role " + edit.role + " to user " + edit.name;
  case edit_user::action::revoke: break;
  }
  return "revoke role " + edit.role + " from user " + edit.name;
}
std::string change_text(const edit_role& edit) {
  const auto keys = range_text(edit.keys);
  switch (edit.what) {
  case edit_role::action::create: return "create role " + edit.name;
  case edit_role::action::remove: return "remove role " + edit.name + ", also from its users";
  case edit_role::action::revoke: return "revoke " + keys + " from role " + edit.name;
  case edit_role::action::grant_read: return "grant read of " + keys + " to role " + edit.name;
  case edit_role::action::grant_write: return "grant write of " + keys + " to role " + edit.name;
  case edit_role::action::grant_both: break;
  }
  return "grant read and write of " + keys + " to role " + edit.name;
}
std::string change_text(const switch_access& change) {
  return change.on ? "turn access control on" : "turn access control off";
}
std::string change_text(const signing_key& key) {
  return "add signing key " + key.id + " user=" + key.user +
         " algorithm=" + std::string{to_string(key.algorithm)};
}
std::string change_text(const remove_signing_key& key) {
  return "remove signing key " + key.id + " user=" + key.user;
}

} // namespace

bool operator==(const token_hash& a, const token_hash& b) {
  std::uint64_t difference = 0;
  for (std::size_t i = 0; i < a.words.size(); ++i)
    difference |= a.words[i] ^ b.words[i];
  return difference == 0;
}

std::string token_id_text(caller_id id) {
  return hex128(id.value, 0).substr(0, token_id_digits);
}

result<caller_id> parse_token_id(std::string_view text) {
  caller_id id;
  const auto* end = text.data() + text.size();
  if (text.size() != token_id_digits || std::from_chars(text.data(), end, id.value, 16).ptr != end)
    return wrong_change("the id of a token has 16 hexadecimal digits; it is not the token itself");
  return id;
}

std::string_view to_string(permission p) {
  return permission_names[static_cast<std::size_t>(p)];
}

result<permission> parse_permission(std::string_view name) {
  const auto found = std::ranges::find(permission_names, name);
  if (found == permission_names.end())
    return wrong_change("a cluster permission must be monitor, members, snapshots, users or collections");
  return static_cast<permission>(found - permission_names.begin());
}

result<void> validate_name(std::string_view name, std::string_view of) {
  return check_name(name, of, "._@-");
}

result<void> validate_user_or_role(std::string_view name, std::string_view of) {
  return check_name(name, of, "._@-:");
}

result<void> validate(const access_change& change) {
  return std::visit([](auto& what) { return check_change(what); }, change.what);
}

definition_tag tag_of(const access_role& role, feature_level level) {
  tag_builder print{level};
  print.strings(role.read);
  print.strings(role.write);
  for (const auto* ranges : {&role.read_ranges, &role.write_ranges}) {
    print.number(ranges->size());
    for (const auto& one : *ranges)
      print.strings(std::array<std::string_view, 2>{one.start, one.end});
  }
  for (const auto one : role.cluster)
    print.number(static_cast<std::uint64_t>(one));
  return print.tag();
}

definition_tag tag_of(const std::vector<std::string>& roles, const std::optional<password_hash>& password,
                      feature_level level) {
  tag_builder print{level};
  print.strings(roles);
  // Each password has a random salt of its own.
  if (password)
    for (const auto byte : password->salt)
      print.number(byte);
  return print.tag();
}

std::string describe(const access_change& change) {
  return std::visit([](auto& what) { return change_text(what); }, change.what);
}

} // namespace troupe
