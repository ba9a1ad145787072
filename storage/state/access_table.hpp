#pragma once

// Users, roles, tokens and signing keys: a part of the replicated state that other actors need too. It looks
// at no clock.

#include "base/fair_shares.hpp"
#include "base/feature_level.hpp"
#include "command/access.hpp"
#include "command/granted_keys.hpp"
#include "command/outcome.hpp"

#include <map>
#include <memory>

namespace troupe::storage {

/// What a caller may do: all that the roles of its user allow.
struct access_rights {
  user_id user;     ///< 0: a member, or an anonymous caller while access control is off
  std::string name; ///< of the user
  granted_keys read;
  granted_keys write;
  std::vector<permission> cluster;
  /// If set, `read` is cut down to what this token names, and the caller may do nothing else.
  std::shared_ptr<const signed_token> token = {};

  bool has(permission p) const;
  /// Returns whether a filter hides some of the values in `read`.
  bool is_filtered() const { return token && !token->claims.filter.empty(); }
  /// Each user is a party, and so is each subject of its signed tokens.
  party_id party() const;
  /// The user whose leases the caller may use. 0: those of all users, since it reads and writes all keys.
  user_id leases_of() const { return read.all() && write.all() ? user_id{} : user; }
};

struct access_user {
  user_id id;
  std::string name;
  std::vector<std::string> roles;
  std::optional<password_hash> password;
  bool certified = false; ///< as switch_access::certified_user
};

/// A value that is cheap to copy: copies share their content, which never changes, so they may go to other
/// threads. A change takes time in proportion to items(). Pointers that the functions return
/// are valid until this copy is changed or destroyed.
class access_table {
public:
  /// Access control is off, and there are no users.
  access_table() = default;

  /// The entry of the log that turned access control on; 0: it is off.
  index_t on_since() const { return on_since_; }
  /// The entry of the last change; 0: there was none.
  index_t version() const { return version_; }

  /// Null: the caller may do nothing. Does not look at the end of a token.
  const access_rights* rights_of(caller_id caller) const;
  /// The same for a caller who may have a signed token, which needs a key of this table that has signed it.
  /// Only the rights of such a token belong to the pointer; others are valid as long as those above.
  std::shared_ptr<const access_rights> rights_of(const principal& caller) const;
  /// Returns null if the user has no key with this id.
  shared_signing_key signing_key_of(std::string_view user, std::string_view id) const;
  std::map<user_id, const access_rights*> rights_of_users() const;
  /// The command that added the token; null if there is none.
  const add_token* token(caller_id id) const;
  /// Stands for the user of this name when it asks without a token. It ends with the user, and a later one of
  /// that name has another. None: there is no such user.
  std::optional<caller_id> certified_caller(std::string_view name) const;
  /// For the audit log: "ada/0123456789abcdef", "ada/certificate", "(member)" or "(anonymous)". The subject
  /// of a signed token follows its user in quotation marks.
  std::string name_of(const principal& caller) const;
  /// Precondition: `caller` may ask this.
  access_listing list(const access_request& asked, const principal& caller,
                      feature_level level = feature_level_newest) const;

  /// Whether the user or role has the tag that the change requires, if it requires one.
  bool has_tag_for(const access_change& change, feature_level level) const;
  /// Changes nothing unless the outcome is `applied`. Precondition: validate() accepts the change.
  outcome apply(const access_change& change, index_t entry, feature_level level = feature_level_newest);

  /// For snapshots: roles, users, tokens and signing keys, in this order. Without the built-in role.
  using item = std::variant<access_role, access_user, add_token, signing_key>;
  std::size_t items() const;
  item item_at(std::size_t place) const;
  /// errc::corrupt for items that no table has.
  static result<access_table> load(index_t version, index_t on_since, std::vector<item> items,
                                   feature_level level = feature_level_newest);

private:
  struct content;
  const content& now() const;

  std::shared_ptr<const content> content_; ///< null: as at the beginning
  index_t version_;
  index_t on_since_;
};

} // namespace troupe::storage
