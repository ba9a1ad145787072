#pragma once

// The encoding of command/replicas.hpp and command/backup_status.hpp.

#include "base/archive.hpp"
#include "command/backup_status.hpp"
#include "command/replicas.hpp"

namespace troupe {

constexpr bool is_valid(replica_state v) {
  return v <= replica_state::not_compared;
}

template <class Archive>
void serialize(Archive&, verify_request&, unsigned) {}
template <class Archive>
void serialize(Archive&, flush_request&, unsigned) {}
template <class Archive>
void serialize(Archive& ar, replica_result& v, unsigned) {
  ar& v.id;
  ar& v.state;
  ar& v.hash;
  ar& v.why_not;
}
template <class Archive>
void serialize(Archive& ar, comparison& v, unsigned) {
  ar& v.index;
  ar& v.revision;
  ar& v.unix_ms;
  ar& v.nodes;
}
template <class Archive>
void serialize(Archive& ar, key_hash_request& v, unsigned) {
  ar& v.revision;
}
template <class Archive>
void serialize(Archive& ar, key_hash& v, unsigned) {
  ar& v.revision;
  ar& v.compacted;
  ar& v.hashed;
  ar& v.hash;
}
template <class Archive>
void serialize(Archive& ar, backup_status& v, unsigned) {
  ar& v.target;
  ar& v.revision;
  ar& v.restorable_unix_ms;
  ar& v.full_unix_ms;
  ar& v.problem;
}
template <class Archive>
void serialize(Archive& ar, restore_notice& v, unsigned) {
  ar& v.source;
  ar& v.revision;
  ar& v.prefix;
  ar& v.replaces;
}

} // namespace troupe
