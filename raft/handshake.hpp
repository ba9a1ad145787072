#pragma once

// The messages that two nodes exchange on a new link before either of them accepts consensus messages from
// the other: their identities and, until the cluster exists, the messages that form it (raft/bootstrap.hpp).
// raft/handshake_archive.hpp has the encoding.

#include "base/entry.hpp"
#include "base/feature_level.hpp"
#include "raft/output.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

namespace troupe::raft {

/// What a data folder says about its cluster. Written as a whole, atomically and durably.
struct bootstrap_record {
  /// The first membership that this folder accepted. It changes only when the folder must not be used again:
  /// if the node was removed from the cluster, to the membership without the node; if the disk lost entries
  /// that the node had acknowledged, to without_storage() of the membership.
  std::optional<membership> accepted;
  bool formed = false; ///< every member has accepted it

  friend bool operator==(const bootstrap_record&, const bootstrap_record&) = default;
};

/// The first message on a link; repeated while its sender waits for an answer.
struct hello {
  member self;
  std::vector<std::string> addresses; ///< peer addresses of the whole cluster, sorted
  bootstrap_record record;
  bool joining = false; ///< the folder is empty, and its node waits to be added to a cluster
  /// The newest membership in the sender's log that names the sender. None while its log has not begun. A
  /// read replica gives its last committed entry instead, at which it is still a member.
  log_position listed_at = {};
  feature_level known_level = feature_level_newest; ///< the newest one that the sender's build knows
  std::string version = {};                         ///< of the sender's build, for people

  friend bool operator==(const hello&, const hello&) = default;
};

struct propose_membership {
  membership proposed;
  friend bool operator==(const propose_membership&, const propose_membership&) = default;
};

/// The sender has durably accepted this membership.
struct accepted_membership {
  membership accepted;
  friend bool operator==(const accepted_membership&, const accepted_membership&) = default;
};

/// Every member has accepted this membership. Or, to a node that waits to be added: the membership is
/// committed and names that node.
struct formed_membership {
  membership formed;
  log_position at = {}; ///< of its entry in the log; none: it is the first entry
  friend bool operator==(const formed_membership&, const formed_membership&) = default;
};

enum class hello_verdict : std::uint8_t {
  accept = 0,          ///< a member, with the storage id that the log knows
  foreign_cluster = 1, ///< the receiver belongs to another cluster
  /// The receiver has the id or address of a member but another storage id, or the storage id of a process
  /// that already takes part. It must not take part.
  replaced_storage = 2,
  not_a_member = 3, ///< neither the id nor the address is known
  stale_list = 4,   ///< the receiver's address is not on the sender's list
  removed = 5,      ///< the receiver was a member. It must stop for good
  waiting = 6,      ///< the receiver waits to be added, and nobody has added it yet
  old_version = 7,  ///< the receiver's build does not know the feature level in force. It must stop
  /// The receiver's disk lost entries that the receiver had acknowledged as durable. It must stop for good.
  /// Sent to builds that know feature level 2; others are sent replaced_storage.
  lost_log = 8,
};

std::string_view to_string(hello_verdict verdict);

/// Refuses the receiver. With `accept` it is only a warning.
struct hello_refused {
  hello_verdict reason = hello_verdict::not_a_member;
  std::string sentence;              ///< the reason, for people
  std::optional<membership> members; ///< that the sender has accepted, if any
  friend bool operator==(const hello_refused&, const hello_refused&) = default;
};

using handshake_message =
    std::variant<hello, propose_membership, accepted_membership, formed_membership, hello_refused>;

struct handshake_envelope {
  std::string to; ///< peer address
  handshake_message body;
  friend bool operator==(const handshake_envelope&, const handshake_envelope&) = default;
};

} // namespace troupe::raft
