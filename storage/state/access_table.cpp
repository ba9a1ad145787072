#include "storage/state/access_table.hpp"

#include "base/hash.hpp"
#include "base/one_of.hpp"
#include "command/limits.hpp"
#include "command/query.hpp"
#include "command/role_keys.hpp"
#include "storage/state/sorted_rows.hpp"

#include <algorithm>
#include <iterator>

namespace troupe::storage {

namespace {

/// All users of a role share its keys.
struct known_role : access_role {
  explicit known_role(access_role defined)
      : access_role(std::move(defined)), readable(shared(readable_ranges(*this))),
        writable(shared(writable_ranges(*this))) {}

  static granted_keys::shared_ranges shared(std::vector<key_ranges::range> ranges) {
    return std::make_shared<const key_ranges>(key_ranges::union_of(std::move(ranges)));
  }
  void grant_to(access_rights& rights) const {
    rights.read.add(readable);
    rights.write.add(writable);
    rights.cluster.insert(rights.cluster.end(), cluster.begin(), cluster.end());
  }

  granted_keys::shared_ranges readable;
  granted_keys::shared_ranges writable;
};

const known_role& admin_role() {
  using enum permission;
  static const known_role role{{std::string{admin_name}, {""}, {""}, {monitor, members, snapshots, users}}};
  return role;
}

[[gnu::noinline]] access_rights rights_of_admin() {
  access_rights rights;
  admin_role().grant_to(rights);
  return rights;
}

const access_rights& all_rights() {
  static const auto rights = rights_of_admin();
  return rights;
}

/// A caller without a token is the id of its user with these bits. The id of a token may have them too, and
/// then stands for the token.
constexpr std::uint64_t certified_bits = std::uint64_t{0xFFFE} << 48;

struct known_user : access_user {
  access_rights rights;
  access_rights rights_while_off;

  bool has_role(std::string_view role) const { return std::ranges::find(roles, role) != roles.end(); }
};

struct known_token : add_token {
  user_id owner; ///< every request looks the user up, and numbers are compared faster than names
};

/// Gives the key by which each kind of row is sorted.
struct row_key {
  std::string_view operator()(const access_role& role) const { return role.name; }
  std::string_view operator()(const known_user& user) const { return user.name; }
  caller_id operator()(const add_token& token) const { return token.hash.id(); }
  std::pair<std::string_view, std::string_view> operator()(const signing_key& key) const {
    return {key.user, key.id};
  }
};

/// Describes what a signed token may read as a role.
access_role role_of_token(const key_ranges& readable) {
  access_role role{"token"};
  for (const auto& keys : readable.ranges())
    if (keys.end == prefix_end(keys.start))
      role.read.push_back(keys.start);
    else
      role.read_ranges.push_back(keys);
  return role;
}

struct access_rows {
  sorted_rows<known_role, row_key> roles;
  sorted_rows<known_user, row_key> users;
  sorted_rows<known_token, row_key> tokens;
  sorted_rows<signing_key, row_key> signing_keys;
  std::vector<const known_user*> users_by_id; ///< as of the last index_users()

  void index_users() {
    users_by_id.clear();
    for (auto& user : users.rows)
      users_by_id.push_back(user.get());
    std::ranges::sort(users_by_id, {}, &known_user::id);
  }
  /// Null: the caller is none of a user, or its token or user has gone.
  const known_user* user_of(caller_id caller) const {
    const auto* token = tokens.find(caller);
    const auto id = token ? token->owner : user_id{caller.value ^ certified_bits};
    const auto place = std::ranges::lower_bound(users_by_id, id, {}, &known_user::id);
    return place != users_by_id.end() && (*place)->id == id ? *place : nullptr;
  }

  /// Precondition: its user exists.
  void store_token(add_token token) {
    const auto owner = users.find(token.user)->id;
    tokens.put({std::move(token), owner});
  }

  const known_role* role(std::string_view name) const {
    return name == admin_name ? &admin_role() : roles.find(name);
  }

  /// Stores the user with the rights that its roles give now. False if one of them does not exist.
  bool store(access_user user) {
    access_rights rights{user.id, user.name, {}, {}, {}};
    for (auto& name : user.roles) {
      const auto* one = role(name);
      if (!one) return false;
      one->grant_to(rights);
    }
    auto& all = all_rights();
    users.put({user, std::move(rights), {user.id, user.name, all.read, all.write, all.cluster}});
    return true;
  }

  static bool administers(const known_user& user) { return user.rights.has(permission::users); }
  /// Whether an administrator has a password, a certificate or a token.
  bool can_be_administered() const {
    return users.count_if([](auto& user) { return administers(user) && (user.password || user.certified); }) >
               0 ||
           std::ranges::any_of(tokens.rows,
                               [&](auto& token) { return administers(*users.find(token->user)); });
  }

  outcome apply(const access_role& changed, index_t) {
    roles.put(known_role{changed});
    if (roles.rows.size() > limits::roles_max) return outcome::access_full;
    for (auto& user : std::vector{users.rows})
      if (user->has_role(changed.name)) store(*user);
    return outcome::applied;
  }
  outcome apply(const remove_role& gone, index_t) {
    if (users.count_if([&](auto& user) { return user.has_role(gone.name); }) > 0) return outcome::role_in_use;
    return roles.erase(gone.name) ? outcome::applied : outcome::role_unknown;
  }

  access_user user_or_new(const std::string& name, index_t entry) const {
    const access_user* known = users.find(name);
    return known ? *known : access_user{user_id{entry.value}, name, {}, {}};
  }
  outcome apply(const put_user& changed, index_t entry) {
    if (!users.find(changed.name) && users.rows.size() >= limits::users_max) return outcome::access_full;
    auto user = user_or_new(changed.name, entry);
    if (changed.roles) user.roles = *changed.roles;
    if (changed.password) {
      user.password = changed.password;
      tokens.erase_if([&](auto& token) { return token.user == user.name && token.password; });
    }
    return store(std::move(user)) ? outcome::applied : outcome::role_unknown;
  }
  outcome apply(const remove_user& gone, index_t) {
    tokens.erase_if([&](auto& token) { return token.user == gone.name; });
    signing_keys.erase_if([&](auto& key) { return key.user == gone.name; });
    return users.erase(gone.name) ? outcome::applied : outcome::user_unknown;
  }

  outcome apply(const add_token& added, index_t) {
    const auto* user = users.find(added.user);
    if (!user || (added.password && added.password != user->password)) return outcome::user_unknown;
    if (const add_token* known = tokens.find(added.hash.id()))
      return *known == added ? outcome::applied : outcome::malformed;
    if (added.evictable)
      evict_for(added);
    else if (!make_room_for(added))
      return outcome::access_full;
    store_token(added);
    return outcome::applied;
  }
  bool make_room_for(const add_token& added) {
    // Only when room is needed, so that a node with a wrong clock does not end tokens for good.
    const auto has_room = [&](std::size_t most, auto counts) {
      if (tokens.count_if(counts) < most) return true;
      tokens.erase_if([&](auto& token) { return counts(token) && token.expires_s <= added.created_s; });
      return tokens.count_if(counts) < most;
    };
    return has_room(limits::user_tokens_max,
                    [&](auto& token) { return !token.evictable && token.user == added.user; }) &&
           has_room(limits::tokens_max, [](auto& token) { return !token.evictable; });
  }
  void evict_for(const add_token& added) {
    tokens.erase_if([&](auto& token) { return token.evictable && token.expires_s <= added.created_s; });
    const auto evict_oldest = [&](std::size_t most, auto counts) {
      if (tokens.count_if(counts) < most) return;
      const auto age_order = [&](auto& row) { return std::pair{!counts(*row), row->created_s}; };
      tokens.rows.erase(std::ranges::min_element(tokens.rows, {}, age_order));
    };
    evict_oldest(limits::user_evictable_tokens_max,
                 [&](auto& token) { return token.evictable && token.user == added.user; });
    evict_oldest(limits::evictable_tokens_max, [](auto& token) { return token.evictable; });
  }
  outcome apply(const remove_token& gone, index_t) {
    return tokens.erase(gone.id) ? outcome::applied : outcome::token_unknown;
  }

  outcome apply(const signing_key& added, index_t) {
    if (!users.find(added.user)) return outcome::user_unknown;
    if (const auto* known = signing_keys.find({added.user, added.id}))
      return *known == added ? outcome::applied : outcome::signing_key_exists;
    const auto own = signing_keys.count_if([&](auto& key) { return key.user == added.user; });
    if (own >= limits::user_signing_keys_max || signing_keys.rows.size() >= limits::signing_keys_max)
      return outcome::signing_keys_full;
    signing_keys.put(added);
    return outcome::applied;
  }
  outcome apply(const remove_signing_key& gone, index_t) {
    return signing_keys.erase({gone.user, gone.id}) ? outcome::applied : outcome::signing_key_unknown;
  }

  /// Works in a full table too, which then has one user and one token more than the limits.
  outcome apply(const reset_administrator& reset, index_t entry) {
    const auto& name = reset.token.user;
    store({user_or_new(name, entry).id, name, {name}, {}});
    tokens.erase_if([&](auto& token) { return token.user == name; });
    signing_keys.erase_if([&](auto& key) { return key.user == name; });
    store_token(reset.token);
    return outcome::applied;
  }
  outcome apply(const initial_administrator& first, index_t entry) {
    return can_be_administered() ? outcome::applied : apply(reset_administrator{first.token}, entry);
  }

  outcome apply(const edit_user& edit, index_t entry) {
    using enum edit_user::action;
    const auto* user = users.find(edit.name);
    if (edit.what == create && user) return outcome::user_exists;
    if (edit.what != create && !user) return outcome::user_unknown;
    if (edit.what == create || edit.what == set_password)
      return apply(put_user{edit.name, {}, edit.password}, entry);
    auto held = user->roles;
    if (edit.what == revoke && std::erase(held, edit.role) == 0) return outcome::role_not_granted;
    if (edit.what == grant && !user->has_role(edit.role)) held.push_back(edit.role);
    if (held.size() > limits::user_roles_max) return outcome::grants_full;
    return apply(put_user{edit.name, std::move(held)}, entry);
  }
  outcome apply(const edit_role& edit, index_t entry) {
    using enum edit_role::action;
    const auto* known = roles.find(edit.name);
    if (edit.what == create) return known ? outcome::role_exists : apply(access_role{edit.name}, entry);
    if (!known) return outcome::role_unknown;
    if (edit.what == remove) {
      for (auto& user : std::vector{users.rows})
        if (user->has_role(edit.name))
          apply(edit_user{edit_user::action::revoke, user->name, edit.name}, entry);
      return apply(remove_role{edit.name}, entry);
    }
    access_role changed = *known;
    const bool had = set_role_keys(changed, edit.keys, edit.what == grant_read || edit.what == grant_both,
                                   edit.what == grant_write || edit.what == grant_both);
    if (edit.what == revoke && !had) return outcome::keys_not_granted;
    return validate({changed}) ? apply(changed, entry) : outcome::grants_full;
  }
  outcome apply(const switch_access& change, index_t entry) {
    if (change.certified_user.empty()) return outcome::applied;
    if (!users.find(change.certified_user)) return outcome::user_unknown;
    auto user = user_or_new(change.certified_user, entry);
    user.certified = true;
    store(std::move(user));
    return outcome::applied;
  }

  // Whether access control is on after a change that was applied. While it is off, only edits can have made
  // administrators, and those wait for a change that is about them.
  bool is_on_after(const switch_access& change, bool) const { return change.on; }
  bool is_on_after(const one_of<reset_administrator, initial_administrator> auto&, bool) const {
    return true;
  }
  bool is_on_after(const put_user& user, bool on) const { return on || administers(*users.find(user.name)); }
  bool is_on_after(const access_role& role, bool on) const {
    return on ||
           users.count_if([&](auto& user) { return user.has_role(role.name) && administers(user); }) > 0;
  }
  bool is_on_after(const one_of<remove_role, remove_user, add_token, remove_token, edit_user, edit_role,
                                signing_key, remove_signing_key> auto&,
                   bool on) const {
    return on;
  }

  bool load(access_role&& one, index_t) {
    if (!users.rows.empty() || !roles.follows_all(one.name) || !validate({one})) return false;
    roles.put(known_role{std::move(one)});
    return true;
  }
  bool load(access_user&& one, index_t version) {
    return tokens.rows.empty() && users.follows_all(one.name) && one.id && one.id.value <= version.value &&
           validate({put_user{one.name, one.roles}}) && store(std::move(one));
  }
  bool load(add_token&& one, index_t) {
    const auto made_by =
        one.expires_s == add_token::never ? access_change{initial_administrator{one}} : access_change{one};
    if (!tokens.follows_all(one.hash.id()) || !users.find(one.user) || !validate(made_by)) return false;
    store_token(std::move(one));
    return true;
  }
  bool load(signing_key&& one, index_t version) {
    return signing_keys.follows_all({one.user, one.id}) && validate({one}) &&
           apply(one, version) == outcome::applied;
  }
};

} // namespace

struct access_table::content : access_rows {};

bool access_rights::has(permission p) const {
  return includes(cluster, p);
}

party_id access_rights::party() const {
  if (!token) return party_id{user.value};
  return party_id{hash_of_bytes(token->claims.subject, user.value)};
}

const access_table::content& access_table::now() const {
  static const content nothing;
  return content_ ? *content_ : nothing;
}

const access_rights* access_table::rights_of(caller_id caller) const {
  if (caller == member_caller || (caller == anonymous_caller && !on_since_)) return &all_rights();
  const auto* user = now().user_of(caller);
  if (!user) return nullptr;
  return on_since_ ? &user->rights : &user->rights_while_off;
}

std::shared_ptr<const access_rights> access_table::rights_of(const principal& caller) const {
  if (!caller.token) return {std::shared_ptr<void>{}, rights_of(caller.id)};
  const auto& claims = caller.token->claims;
  const auto* key = now().signing_keys.find({claims.user, claims.key_id});
  if (key == nullptr || !caller.token->is_signed_by(*key).value_or(false)) return nullptr;
  const auto& user = *now().users.find(claims.user);
  const auto& granted = (on_since_ ? user.rights : user.rights_while_off).read;
  const auto is_granted = [&](const auto& keys) { return granted.covers(keys.start, keys.end); };
  access_rights rights{user.id, user.name, {}, {}, {}, caller.token};
  rights.read.add(std::ranges::all_of(claims.read.ranges(), is_granted)
                      ? granted_keys::shared_ranges{caller.token, &claims.read}
                      : std::make_shared<const key_ranges>(claims.read.intersection(*granted.merged())));
  return std::make_shared<const access_rights>(std::move(rights));
}

shared_signing_key access_table::signing_key_of(std::string_view user, std::string_view id) const {
  const auto& keys = now().signing_keys;
  return keys.find({user, id}) ? *keys.place_of({user, id}) : nullptr;
}

std::map<user_id, const access_rights*> access_table::rights_of_users() const {
  std::map<user_id, const access_rights*> all;
  for (auto& user : now().users.rows)
    all[user->id] = on_since_ ? &user->rights : &user->rights_while_off;
  return all;
}

const add_token* access_table::token(caller_id id) const {
  return content_ ? content_->tokens.find(id) : nullptr;
}

std::optional<caller_id> access_table::certified_caller(std::string_view name) const {
  const auto* user = now().users.find(name);
  if (!user) return std::nullopt;
  const caller_id caller{user->id.value ^ certified_bits};
  return token(caller) ? std::nullopt : std::optional{caller};
}

std::string access_table::name_of(const principal& who) const {
  if (who.token) return who.token->claims.user + "/" + quoted_key(who.token->claims.subject);
  const auto caller = who.id;
  if (auto* found = token(caller)) return found->user + "/" + token_id_text(caller);
  if (auto* user = now().user_of(caller)) return user->name + "/certificate";
  return caller == member_caller ? "(member)" : "(anonymous)";
}

access_listing access_table::list(const access_request& asked, const principal& caller,
                                  feature_level level) const {
  auto& c = now();
  const auto only = asked.own ? rights_of(caller)->name : asked.user;
  const bool all = !asked.own && only.empty();
  const auto* chosen = c.users.find(only);
  access_listing out;
  out.on = static_cast<bool>(on_since_);
  out.version = version_;
  out.level = level;
  if (caller.token) {
    out.roles = {role_of_token(*rights_of(caller)->read.merged())};
    out.users = {{only, {out.roles.front().name}}};
    out.own_token = caller.token;
    return out;
  }
  auto roles = c.roles;
  roles.put(admin_role());
  for (auto& role : roles.rows)
    if (all || (chosen && chosen->has_role(role->name))) out.roles.push_back(*role);
  for (auto& user : c.users.rows) {
    if (!all && user.get() != chosen) continue;
    out.users.push_back({user->name,
                         user->roles,
                         user->password.has_value(),
                         {},
                         tag_of(user->roles, user->password, level)});
    if (caller.id == member_caller) out.users.back().password = user->password;
  }
  for (auto& t : c.tokens.rows)
    if (all || t->user == only)
      out.tokens.push_back({t->hash.id(), t->user, t->name, t->created_s, t->expires_s});
  for (auto& key : c.signing_keys.rows)
    if (all || key->user == only) out.signing_keys.push_back(*key);
  return out;
}

bool access_table::has_tag_for(const access_change& change, feature_level level) const {
  const auto present = [this, level]<class Change>(const Change& what) {
    if constexpr (std::is_same_v<Change, access_role> || std::is_same_v<Change, remove_role>) {
      if (what.name == admin_name) return tag_of(admin_role(), level);
      if (const auto* role = now().roles.find(what.name)) return tag_of(*role, level);
    } else if constexpr (std::is_same_v<Change, put_user> || std::is_same_v<Change, remove_user>) {
      if (const auto* user = now().users.find(what.name)) return tag_of(user->roles, user->password, level);
    }
    return tag_of_absent;
  };
  return !change.if_tag || tag_holds(change.if_tag, std::visit(present, change.what));
}

outcome access_table::apply(const access_change& change, index_t entry, feature_level level) {
  if (!has_tag_for(change, level)) return outcome::tag_differs;
  auto next = std::make_shared<content>(now());
  const auto code = std::visit([&](auto& what) { return next->apply(what, entry); }, change.what);
  if (code != outcome::applied) return code;
  const bool was_on = static_cast<bool>(on_since_);
  const bool on = std::visit([&](auto& what) { return next->is_on_after(what, was_on); }, change.what);
  if (on && !next->can_be_administered()) return outcome::last_administrator;
  next->index_users();
  content_ = std::move(next);
  version_ = entry;
  if (on != was_on) on_since_ = on ? entry : index_t{};
  return outcome::applied;
}

std::size_t access_table::items() const {
  return now().roles.rows.size() + now().users.rows.size() + now().tokens.rows.size() +
         now().signing_keys.rows.size();
}

access_table::item access_table::item_at(std::size_t place) const {
  auto& c = now();
  if (place < c.roles.rows.size()) return static_cast<const access_role&>(*c.roles.rows[place]);
  place -= c.roles.rows.size();
  if (place < c.users.rows.size()) return static_cast<const access_user&>(*c.users.rows[place]);
  place -= c.users.rows.size();
  if (place < c.tokens.rows.size()) return static_cast<const add_token&>(*c.tokens.rows[place]);
  return *c.signing_keys.rows[place - c.tokens.rows.size()];
}

result<access_table> access_table::load(index_t version, index_t on_since, std::vector<item> items,
                                        feature_level level) {
  auto loaded = std::make_shared<content>();
  for (auto& one : items)
    if (!std::visit([&](auto& row) { return loaded->load(std::move(row), version); }, one))
      return error{errc::corrupt, "an invalid role, user, token or signing key"};
  if (level < levels::signing_keys && !loaded->signing_keys.rows.empty())
    return error{errc::corrupt, "a signing key below its feature level"};
  const bool must_be_on = level < levels::access_edits && loaded->users.count_if(content::administers) > 0;
  if (on_since > version || (on_since ? !loaded->can_be_administered() : must_be_on))
    return error{errc::corrupt, "access control does not fit the administrators"};
  loaded->index_users();
  access_table table;
  table.content_ = std::move(loaded);
  table.version_ = version;
  table.on_since_ = on_since;
  return table;
}

} // namespace troupe::storage
