#pragma once

// One node's end of the link to another node, across CAF's middleman.
//
//   down --(time to dial)--> dialing --(hello answered)--> up --(monitor says down, or a newer hello)--> down
//
// One side of each pair dials (config::dials), because links flap when both do. The other side dials only
// after it has had no link for patience_ms: the first side may not know it, or may not be able to reach it.
// If both dials meet, the first side's connection counts. Neither side dials while the link is up. A
// generation number identifies late answers to an earlier dial; the numbers of the second side have an extra
// bit.
//
// Messages are dropped when the link is down or its window is full; the consensus core repeats them.
// Proposals that do not fit into the window are refused as overloaded, as the leader would refuse them.
// Large messages wait in a send_queue and travel in slices, so that heartbeats pass them.

#include "actors/cluster/log_pace.hpp"
#include "actors/cluster/missing_link.hpp"
#include "actors/cluster/send_queue.hpp"
#include "actors/messages/peer_identity_messages.hpp"
#include "actors/messages/raft_messages.hpp"
#include "base/deadline.hpp"
#include "messages/dialer.hpp"
#include "messages/node_port.hpp"
#include "messages/slices.hpp"

#include <caf/all.hpp>

#include <deque>
#include <optional>
#include <random>
#include <string>

namespace troupe {

struct peer_link_options {
  std::string self_address; ///< normalised, as in the other node's list
  std::string peer_address;
  std::string peer_host;
  std::uint16_t peer_port = 0;
  std::string peer_name; ///< for the log, until the peer has identified itself; empty: not known
  std::string peer_http_address; ///< for the log, while the name is not known; may be empty too
  bool dials = false;    ///< at once; false: after redial_ms, or patience_ms if the peer has answered
  std::int64_t patience_ms = 3'000;
  /// The longest pause of either side while there may be no process at the address. One that starts there
  /// without its data directory has to hear of its cluster before it founds another (raft/bootstrap.hpp).
  std::int64_t redial_ms = 250;
  incarnation_t incarnation;
  std::uint64_t seed = 0; ///< of the jitter

  /// Both ends acknowledge at least this often, so that each notices when the other one has closed the link.
  std::int64_t acknowledge_ms = 1'000;
  /// Without anything from the other end for so long the link is down. The middleman closes connections
  /// on which no bytes arrive.
  std::int64_t silence_ms = 60'000;
  /// The same when the other end wants to open another connection, which it does only when it has none.
  std::int64_t doubt_ms = 2'000;

  std::int64_t backoff_min_ms = 50;
  std::int64_t backoff_max_ms = 500;
  /// Limits of what waits, or is sent and not acknowledged by the other end; more is dropped.
  std::size_t window_bytes = 64u << 20;
  std::size_t window_frames = 4'096;
  /// Messages are packed into frames of about this size.
  std::size_t frame_bytes = 4u << 20;
};

struct peer_link_state {
  static inline const char* name = "peer_link";

  peer_link_options options;
  dialer_actor dialer;
  peer_identity_actor peer_identity;
  raft_actor raft;

  std::mt19937_64 random;
  std::int64_t now_ms = 0;
  std::int64_t dial_at_ms = 0;
  std::int64_t backoff_ms = 0;
  bool started = false; ///< it has seen a tick
  bool dialing = false;
  bool greeting = false;        ///< the dial succeeded, and the hello is not answered yet
  std::uint64_t generation = 0; ///< number of the newest dial

  /// Set while the link is up.
  struct connection {
    explicit connection(const peer_link_options& o) : queue(o.window_bytes, o.window_frames) {}

    send_queue queue;
    slice_joiner slices; ///< of the other end
    caf::strong_actor_ptr remote;
    std::uint64_t number = 0;
    std::uint64_t serial = 0;
    std::uint64_t remote_incarnation = 0;
    std::uint64_t sent = 0;                 ///< frames
    std::uint64_t received = 0;             ///< frames
    std::uint64_t acknowledged_to = 0;      ///< received frames that were acknowledged
    std::size_t window_used = 0;            ///< bytes
    std::deque<std::size_t> unacknowledged; ///< bytes of the frames sent - size() + 1 .. sent
    std::uint64_t dropped = 0;
    std::uint64_t ping = 0;           ///< not reported yet; 0: none
    std::uint64_t ping_frame = 0;     ///< number of the frame with the ping
    deadline silent;                  ///< the link is down then, unless it hears something before
    bool doubted = false;             ///< silent has been brought forward to doubt_ms
    std::int64_t acknowledged_ms = 0; ///< when an acknowledgement was last sent without a frame
  };
  std::optional<connection> up;
  missing_link missing;                  ///< of interest while the link is down
  log_pace foreign_frames;               ///< warnings of them
  std::uint64_t ups = 0;                 ///< connections so far
  std::optional<link_identity> identity; ///< of this connection; the next one may lead to another folder
};
using peer_link_pointer = peer_link_actor::stateful_pointer<peer_link_state>;

peer_link_actor::behavior_type peer_link_behavior(peer_link_pointer self, peer_link_options options,
                                                  dialer_actor dialer, peer_identity_actor peer_identity,
                                                  raft_actor raft);

} // namespace troupe
