#include "messages/peer_protocol.hpp"
#include "base/entry_archive.hpp"
#include "command/command_archive.hpp"
#include "raft/handshake_archive.hpp"
#include "raft/rpc_archive.hpp"

namespace troupe {

namespace raft {

constexpr bool is_valid(refusal r) {
  return r == refusal::none || r == refusal::not_leader || r == refusal::overloaded ||
         r == refusal::transferring;
}
template <class Archive>
void serialize(Archive& ar, proposal& v, unsigned) {
  ar& v.kind;
  ar& v.from;
  ar& v.payload;
}

} // namespace raft

constexpr bool is_valid(resource_limit v) {
  return v <= resource_limit::memory;
}

template <class Archive>
void serialize(Archive& ar, forward_proposals& v, unsigned) {
  ar& v.term;
  ar& v.proposals;
}
template <class Archive>
void serialize(Archive& ar, forward_refusal& v, unsigned) {
  ar& v.process;
  ar& v.numbers;
  ar& v.why;
  ar& v.of;
}
template <class Archive>
void serialize(Archive& ar, node_report& v, unsigned level) {
  ar& v.usage;
  ar& v.as_leader;
  ar& v.etcd_url;
  if (level >= levels::checked_writes) ar& v.models;
}
template <class Archive>
void serialize(Archive& ar, peer_health& v, unsigned) {
  ar& v.disk_full;
  ar& v.memory_quota;
  ar& v.report;
}

template <class Archive>
void serialize(Archive& ar, forward_transfer& v, unsigned) {
  ar& v.term;
  ar& v.to;
}

template <class Archive>
void serialize(Archive& ar, forward_member& v, unsigned) {
  ar& v.process;
  ar& v.number;
  ar& v.timeout_ms;
  ar& v.change;
}
template <class Archive>
void serialize(Archive& ar, member_answer& v, unsigned) {
  ar& v.process;
  ar& v.number;
  ar& v.outcome;
}

template <class Archive>
void serialize(Archive& ar, forward_renewal& v, unsigned) {
  ar& v.process;
  ar& v.number;
  serialize_bounded(ar, v.leases, limits::leases_at_once_max);
  ar& v.leases_of;
  ar& v.author;
}
template <class Archive>
void serialize(Archive& ar, renewal_counted& v, unsigned) {
  ar& v.process;
  ar& v.number;
  ar& v.index;
  ar& v.rights_differ;
}

template <class Archive>
void serialize(Archive& ar, lease_times_request& v, unsigned) {
  ar& v.process;
  ar& v.number;
  serialize_bounded(ar, v.leases, limits::leases_at_once_max);
  ar& v.after;
  ar& v.leases_of;
}
template <class Archive>
void serialize(Archive& ar, lease_time& v, unsigned) {
  ar& v.id;
  ar& v.left_ms;
}
template <class Archive>
void serialize(Archive& ar, lease_times_answer& v, unsigned) {
  ar& v.process;
  ar& v.number;
  ar& v.index;
  serialize_bounded(ar, v.times.counted, limits::leases_at_once_max);
  ar& v.times.more;
}

template <class Archive>
void serialize(Archive& ar, backup_progress& v, unsigned) {
  ar& v.status;
  ar& v.needed_after;
  ar& v.key_id;
}
template <class Archive>
void serialize(Archive&, forward_verify&, unsigned) {}
template <class Archive>
void serialize(Archive& ar, comparison_id& v, unsigned) {
  ar& v.term;
  ar& v.number;
}
template <class Archive>
void serialize(Archive& ar, hash_order& v, unsigned) {
  ar& v.of;
  ar& v.index;
}
template <class Archive>
void serialize(Archive& ar, hash_answer& v, unsigned) {
  ar& v.of;
  ar& v.index;
  ar& v.version;
  ar& v.hash;
  ar& v.why_not;
}
template <class Archive>
void serialize(Archive& ar, comparison_done& v, unsigned) {
  ar& v.of;
  ar& v.result;
}
template <class Archive>
void serialize(Archive& ar, replica_report& v, unsigned) {
  ar& v.state;
  ar& v.compared_unix_ms;
}
template <class Archive>
void serialize(Archive& ar, forward_flush& v, unsigned) {
  ar& v.process;
  ar& v.number;
}
template <class Archive>
void serialize(Archive& ar, flush_done& v, unsigned) {
  ar& v.of;
  ar& v.revision;
  ar& v.problem;
}
template <class Archive>
void serialize(Archive& ar, apply_backlog& v, unsigned) {
  ar& v.exists;
}

namespace {

/// About the size of the encoded entries. A string that grew to it would copy them twice more.
std::size_t room_for_entries(const std::vector<peer_message>& batch) {
  constexpr std::size_t head_bytes = 64; // of a message or an entry
  std::size_t bytes = 0;
  const auto add = [&](const auto& entries) {
    bytes += head_bytes;
    for (const auto& one : entries)
      bytes += head_bytes + one.payload.size();
  };
  for (const auto& message : batch) {
    if (const auto* append = std::get_if<raft::append_request>(std::get_if<raft::message>(&message)))
      add(append->entries);
    if (const auto* forwarded = std::get_if<forward_proposals>(&message)) add(forwarded->proposals);
  }
  return bytes;
}

template <class T>
std::string encode_at(const T& value, feature_level level, std::size_t room = 0) {
  std::string out;
  out.reserve(room);
  out.push_back(static_cast<char>(level));
  encode_to(out, value, level);
  return out;
}

/// Reads the feature level from the first byte. errc::foreign when it is above `known`.
result<feature_level> level_of(std::string_view bytes, feature_level known) {
  auto level = bytes.empty() ? feature_level{0} : feature_level{static_cast<std::uint8_t>(bytes[0])};
  if (level < feature_level_first) return error{errc::corrupt, "a message without its feature level"};
  if (level <= known) return level;
  return error{errc::foreign, "a message of feature level " + std::to_string(level) +
                                  "; this version supports levels up to " + std::to_string(known)};
}

template <class T>
result<T> decode_up_to(std::string_view bytes, feature_level known, std::string_view what) {
  auto level = level_of(bytes, known);
  if (!level) return level.error();
  return decode<T>(bytes.substr(1), what, *level);
}

} // namespace

std::string encode_peer_messages(const std::vector<peer_message>& batch, feature_level level) {
  return encode_at(batch, level, room_for_entries(batch));
}
result<std::vector<peer_message>> decode_peer_messages(std::string_view bytes, feature_level known) {
  return decode_up_to<std::vector<peer_message>>(bytes, known, "peer messages");
}

std::string encode_handshake(const raft::handshake_message& m, feature_level level) {
  return encode_at(m, level);
}
result<raft::handshake_message> decode_handshake(std::string_view bytes, feature_level known) {
  return decode_up_to<raft::handshake_message>(bytes, known, "handshake message");
}

} // namespace troupe
