#pragma once

// The encoding of the values in command/access.hpp. docs/internals/formats.md, "Access control", describes
// the bytes.

#include "base/archive.hpp"
#include "base/feature_level.hpp"
#include "command/access.hpp"

namespace troupe {

constexpr bool is_valid(permission v) {
  return v <= permission::collections;
}

constexpr bool is_valid(signature_algorithm v) {
  return v <= signature_algorithm::rs256;
}
constexpr bool is_valid(edit_user::action v) {
  return v <= edit_user::action::revoke;
}
constexpr bool is_valid(edit_role::action v) {
  return v <= edit_role::action::grant_both;
}

template <class Archive>
void serialize(Archive& ar, key_ranges::range& v, unsigned) {
  ar& v.start;
  ar& v.end;
}
template <class Archive>
void serialize(Archive& ar, token_hash& v, unsigned) {
  for (auto& word : v.words)
    ar& word;
}
template <class Archive>
void serialize(Archive& ar, password_hash& v, unsigned) {
  for (auto& byte : v.salt)
    ar& byte;
  for (auto& byte : v.hash)
    ar& byte;
}
template <class Archive>
void serialize(Archive& ar, access_role& v, unsigned level) {
  ar& v.name;
  ar& v.read;
  ar& v.write;
  ar& v.cluster;
  if (level < levels::access_edits) return;
  ar& v.read_ranges;
  ar& v.write_ranges;
}
template <class Archive>
void serialize(Archive& ar, remove_role& v, unsigned) {
  ar& v.name;
}
template <class Archive>
void serialize(Archive& ar, put_user& v, unsigned) {
  ar& v.name;
  ar& v.roles;
  ar& v.password;
}
template <class Archive>
void serialize(Archive& ar, remove_user& v, unsigned) {
  ar& v.name;
}
template <class Archive>
void serialize(Archive& ar, add_token& v, unsigned level) {
  ar& v.hash;
  ar& v.user;
  ar& v.name;
  ar& v.created_s;
  ar& v.expires_s;
  ar& v.password;
  if (level >= levels::evictable_tokens) ar& v.evictable;
}
template <class Archive>
void serialize(Archive& ar, remove_token& v, unsigned) {
  ar& v.id;
}
template <class Archive>
void serialize(Archive& ar, reset_administrator& v, unsigned) {
  ar& v.token;
}
template <class Archive>
void serialize(Archive& ar, initial_administrator& v, unsigned) {
  ar& v.token;
}
template <class Archive>
void serialize(Archive& ar, edit_user& v, unsigned) {
  ar& v.what;
  ar& v.name;
  ar& v.role;
  ar& v.password;
}
template <class Archive>
void serialize(Archive& ar, edit_role& v, unsigned) {
  ar& v.what;
  ar& v.name;
  ar& v.keys;
}
template <class Archive>
void serialize(Archive& ar, switch_access& v, unsigned level) {
  ar& v.on;
  if (level >= levels::certificate_names) ar& v.certified_user;
}
template <class Archive>
void serialize(Archive& ar, signing_key& v, unsigned) {
  ar& v.user;
  ar& v.id;
  ar& v.algorithm;
  ar& v.public_key;
}
template <class Archive>
void serialize(Archive& ar, remove_signing_key& v, unsigned) {
  ar& v.user;
  ar& v.id;
}
template <class Archive>
void serialize(Archive& ar, access_change& v, unsigned level) {
  ar& v.what;
  if (level >= levels::definition_tags) ar& v.if_tag;
  if constexpr (Archive::is_loading::value)
    if (auto valid = validate(v); !valid) throw archive_error(valid.error().detail);
}

template <class Archive>
void serialize(Archive& ar, access_request& v, unsigned) {
  ar& v.own;
  ar& v.user;
}
template <class Archive>
void serialize(Archive& ar, user_status& v, unsigned) {
  ar& v.name;
  ar& v.roles;
  ar& v.has_password;
}
template <class Archive>
void serialize(Archive& ar, token_status& v, unsigned) {
  ar& v.id;
  ar& v.user;
  ar& v.name;
  ar& v.created_s;
  ar& v.expires_s;
}
template <class Archive>
void serialize(Archive& ar, access_listing& v, unsigned level) {
  ar& v.on;
  ar& v.roles;
  ar& v.users;
  ar& v.tokens;
  if (level >= levels::signing_keys) ar& v.signing_keys;
  if (level >= levels::checked_writes) ar& v.level;
}

} // namespace troupe
