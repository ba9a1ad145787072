#pragma once

// A key with its value, as reads return it.

#include "base/blob.hpp"
#include "base/feature_level.hpp"
#include "base/ids.hpp"

#include <cstdint>
#include <string>

namespace troupe {

/// The type of a value. The bytes are stored exactly as received.
enum class media_type : std::uint8_t {
  bytes = 0, ///< application/octet-stream
  text = 1,  ///< text/plain, valid UTF-8
  json = 2,  ///< application/json, parsed without error
};

/// One version of one key.
struct key_value {
  std::string key;
  blob value; ///< empty when only keys were asked for
  media_type type = media_type::bytes;
  revision_t create_revision; ///< when the key came into being (since it was last absent)
  revision_t mod_revision;    ///< when this value was written
  std::uint64_t version = 0;  ///< 1 for the first value since create_revision
  lease_id lease = {}; ///< that the key was attached to in this version; 0: none. From feature level 10 on

  friend bool operator==(const key_value&, const key_value&) = default;
};

constexpr bool is_valid(media_type v) {
  return v <= media_type::json;
}

template <class Archive>
void serialize(Archive& ar, key_value& v, unsigned level) {
  ar& v.key;
  ar& v.value;
  ar& v.type;
  ar& v.create_revision;
  ar& v.mod_revision;
  ar& v.version;
  if (level >= levels::rich_transactions) ar& v.lease;
}

} // namespace troupe
