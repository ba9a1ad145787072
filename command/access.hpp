#pragma once

// Access control: who sends a request, and the commands that change users, roles and tokens. Part of feature
// level 7. docs/operate/security.md says what is protected; storage/state/permissions.hpp what each request
// needs.

#include "base/blob.hpp"
#include "base/compiled_variant.hpp"
#include "base/connection_guard.hpp"
#include "base/ids.hpp"
#include "base/result.hpp"
#include "command/definition_tag.hpp"
#include "command/key_ranges.hpp"
#include "command/signed_token.hpp"

#include <array>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace troupe {

/// Who asks: the id of a token, that of a user whom a certificate names (storage/state/access_table.hpp), or
/// one of the values below.
using caller_id = strong_u64<struct caller_tag>;
/// Has no token. May do everything while access control is off, and nothing afterwards.
inline constexpr caller_id anonymous_caller{0};
/// A node itself, or a process that a peer port trusts. May do everything.
inline constexpr caller_id member_caller{UINT64_MAX};
/// Has a signed token. It may do nothing by this id, so that no check can overlook what the token leaves out.
inline constexpr caller_id signed_caller{UINT64_MAX - 1};

/// A caller together with its signed token, if it has one. Reads are checked by it.
struct principal {
  principal(caller_id caller = anonymous_caller, std::shared_ptr<const signed_token> shown = nullptr)
      : id(caller), token(std::move(shown)) {}

  /// Returns the filter that confines the caller, or an empty one.
  std::string_view filter() const { return token ? std::string_view{token->claims.filter} : ""; }

  caller_id id;
  std::shared_ptr<const signed_token> token; ///< set if, and only if, `id` is signed_caller

  friend bool operator==(const principal&, const principal&) = default;
};

/// The SHA-256 of a token. The token itself is neither stored nor logged.
struct token_hash {
  std::array<std::uint64_t, 4> words{};

  /// Names the token in lists and in the log. It is no secret.
  caller_id id() const { return caller_id{words[0]}; }
  /// In constant time.
  friend bool operator==(const token_hash& a, const token_hash& b);
};
/// 16 hexadecimal digits.
std::string token_id_text(caller_id id);
result<caller_id> parse_token_id(std::string_view text);

/// Of argon2id with the costs that docs/internals/formats.md names. Other costs need another feature level.
struct password_hash {
  std::array<std::uint8_t, 16> salt{};
  std::array<std::uint8_t, 32> hash{};

  friend bool operator==(const password_hash&, const password_hash&) = default;
};

/// What a gateway or client endpoint knows of the sender of a request. Never encoded, so no client can set
/// it.
struct credentials {
  /// With a token, the Raft actor sets it when it has found the token valid.
  caller_id caller = anonymous_caller;
  std::optional<token_hash> token = {};
  std::int64_t unix_ms = 0; ///< with a token: the wall clock when the request arrived
  /// The token has not the form of drawn ones. Unless the cluster knows it, it may be meant for a proxy.
  bool maybe_for_proxy = false;
  bool readiness_probe = false; ///< the request is refused unless the node serves its clients
  connection_guard guard = {};
  /// The name in the sender's verified certificate. Without a token it is the user, whom the Raft actor looks
  /// up. Part of feature level 11.
  blob certified_name = {};
  std::shared_ptr<const signed_token> jwt = {}; ///< what `token` says, if it has the form of a signed one

  principal who() const { return {caller, caller == signed_caller ? jwt : nullptr}; }
  friend bool operator==(const credentials&, const credentials&) = default;
};

/// What a role allows beside reading and writing keys.
enum class permission : std::uint8_t {
  monitor = 0,     ///< status and metrics. Each of the others includes it
  members = 1,     ///< change members and the leader, hold the feature level
  snapshots = 2,   ///< write snapshots and copy them, with all keys in them
  users = 3,       ///< change users, roles and tokens, the own ones too: an administrator
  collections = 4, ///< change collections. `users` includes it. Part of feature level 11
};
std::string_view to_string(permission p);
result<permission> parse_permission(std::string_view name);

/// The role that always exists and allows everything, and the user that reset_administrator makes.
inline constexpr std::string_view admin_name = "admin";

/// As a command: creates the role, or replaces it.
struct access_role {
  std::string name;
  std::vector<std::string> read = {}; ///< prefixes of keys; an empty one stands for all keys
  std::vector<std::string> write = {};
  std::vector<permission> cluster = {};
  /// Keys beside those of the prefixes. Part of feature level 15.
  std::vector<key_ranges::range> read_ranges = {};
  std::vector<key_ranges::range> write_ranges = {};

  friend bool operator==(const access_role&, const access_role&) = default;
};
/// Refused while a user has the role.
struct remove_role {
  std::string name;
  friend bool operator==(const remove_role&, const remove_role&) = default;
};

/// Creates a user, or changes what is given. The first user with permission::users turns access control on.
struct put_user {
  std::string name;
  std::optional<std::vector<std::string>> roles = {};
  std::optional<password_hash> password = {}; ///< ends the tokens that the former one was exchanged for

  friend bool operator==(const put_user&, const put_user&) = default;
};
/// Ends the tokens of the user too, and removes its signing keys.
struct remove_user {
  std::string name;
  friend bool operator==(const remove_user&, const remove_user&) = default;
};

struct add_token {
  /// The `expires_s` of a token that does not expire: the end of the year 9999. Only initial_administrator
  /// may have it. Part of feature level 26.
  static constexpr std::int64_t never = 253'402'300'799;

  token_hash hash;
  std::string user;
  std::string name;           ///< says what it is for; need not be unique
  std::int64_t created_s = 0; ///< Unix time. Tokens that have ended by then make room if there is none
  std::int64_t expires_s = 0;
  /// Of a login: the password that was checked. Refused if the user has another one by now.
  std::optional<password_hash> password = {};
  /// Of a login by a program that logs in again whenever it needs to. Such tokens have limits of their own,
  /// at which the oldest one ends. Part of feature level 11.
  bool evictable = false;

  friend bool operator==(const add_token&, const add_token&) = default;
};
struct remove_token {
  caller_id id;
  friend bool operator==(const remove_token&, const remove_token&) = default;
};

/// Gives the user "admin" the role "admin", no password, no signing key, and only this token. For members
/// alone.
struct reset_administrator {
  add_token token;
  friend bool operator==(const reset_administrator&, const reset_administrator&) = default;
};

/// As reset_administrator while there is no administrator. Afterwards it only turns access control on, so it
/// never revives a revoked token. Part of feature level 9.
struct initial_administrator {
  add_token token;
  friend bool operator==(const initial_administrator&, const initial_administrator&) = default;
};

// The next three are part of feature level 15. They take the steps of etcd's protocol, each of which depends
// on what is there. Only switch_access turns access control on.

struct edit_user {
  enum class action : std::uint8_t {
    create = 0,       ///< refused if the user exists
    set_password = 1, ///< as put_user
    grant = 2,
    revoke = 3,
  };
  action what = action::create;
  std::string name;
  std::string role = {};                      ///< to grant or revoke
  std::optional<password_hash> password = {}; ///< to create or set_password

  friend bool operator==(const edit_user&, const edit_user&) = default;
};

struct edit_role {
  enum class action : std::uint8_t {
    create = 0, ///< refused if the role exists
    remove = 1, ///< also from its users
    // These replace what the role says of exactly these keys. All keys of a prefix are stored as that prefix.
    revoke = 2, ///< refused if it says nothing
    grant_read = 3,
    grant_write = 4,
    grant_both = 5,
  };
  action what = action::create;
  std::string name;
  key_ranges::range keys = {};

  friend bool operator==(const edit_role&, const edit_role&) = default;
};

/// Users, roles and tokens stay. A node proposes `off` only if its configuration allows that.
struct switch_access {
  bool on = true;
  /// With `on`: this user has a certificate, and so counts as an administrator without a password or a token.
  /// Part of feature level 18.
  std::string certified_user = {};
  friend bool operator==(const switch_access&, const switch_access&) = default;
};

struct access_change {
  compiled_variant<access_role, remove_role, put_user, remove_user, add_token, remove_token,
                   reset_administrator, initial_administrator, edit_user, edit_role, switch_access,
                   signing_key, remove_signing_key>
      what;
  /// The user or role must have this tag. Only for the first four kinds of change.
  std::optional<definition_tag> if_tag = {};

  friend bool operator==(const access_change&, const access_change&) = default;
};

/// errc::invalid_argument unless it has 1 to limits::access_name_bytes_max letters, digits and ._@- and
/// begins with a letter or digit. `of`: "a token", for the message.
result<void> validate_name(std::string_view name, std::string_view of);
/// Those of users and roles may have colons too, from feature level 18 on.
result<void> validate_user_or_role(std::string_view name, std::string_view of);
/// Checks names, times and the limits of command/limits.hpp; errc::invalid_argument.
result<void> validate(const access_change& change);
definition_tag tag_of(const access_role& role, feature_level level);
/// The tag of a user. It changes with the password, and tells nothing about that.
definition_tag tag_of(const std::vector<std::string>& roles, const std::optional<password_hash>& password,
                      feature_level level);
/// For the audit log: one line, without secrets.
std::string describe(const access_change& change);

/// Asks for users with their roles and tokens. Linearizable; answered by an access_listing.
struct access_request {
  bool own = false;      ///< only the caller's user, which needs no permission
  std::string user = {}; ///< otherwise only this one; empty: all users and all roles
  /// From the node itself: a login that only this node is to accept, and only for its status. Never encoded.
  std::shared_ptr<const add_token> local_login = {};

  friend bool operator==(const access_request&, const access_request&) = default;
};

struct user_status {
  std::string name;
  std::vector<std::string> roles;
  bool has_password = false;
  std::optional<password_hash> password = {}; ///< for the node's own check of a login. Never encoded
  definition_tag tag = tag_of_absent;         ///< Never encoded

  friend bool operator==(const user_status&, const user_status&) = default;
};
struct token_status {
  caller_id id;
  std::string user;
  std::string name;
  std::int64_t created_s = 0;
  std::int64_t expires_s = 0;

  friend bool operator==(const token_status&, const token_status&) = default;
};
struct access_listing {
  bool on = false;                            ///< access control
  std::vector<access_role> roles;             ///< by name
  std::vector<user_status> users;             ///< by name
  std::vector<token_status> tokens;           ///< by id
  std::vector<signing_key> signing_keys = {}; ///< by user and id. Part of feature level 29
  /// The level in force, on which the tags of the roles depend. Part of feature level 31.
  feature_level level = feature_level_floor;
  /// Set if the caller has asked for its own access with this token. The only role is then what the token may
  /// read. Never encoded.
  std::shared_ptr<const signed_token> own_token = {};
  // For etcd's protocol. Never encoded.
  index_t version = {};     ///< the entry of the last change
  revision_t revision = {}; ///< of the key space

  friend bool operator==(const access_listing&, const access_listing&) = default;
};

} // namespace troupe
