#pragma once

// Decides what a link sends at once and what waits, so that heartbeats, votes and answers never wait behind
// large messages.
//
// Appends, snapshot chunks and forwarded proposals keep their order. Those that do not fit into the pacing
// window wait here and leave in slices (messages/slices.hpp). Other messages pass them, unless they are large
// themselves. The consensus core knows nothing of this, so the queue sees to three things:
//
// * An append is a heartbeat too, and carries the read round and the lease promise. If it has to wait, a copy
//   without entries goes ahead. The copy has previous_index 0, which matches every log: the follower would
//   refuse one that names entries that it has not received yet.
// * The core repeats probes and chunks that are not answered in time. What is still in transit is left out.
// * What the core has given up, because it went back in its log or a new term began, is dropped.
//
// Each message that results is one that the core might have sent itself, and the core allows for loss,
// repetition and reordering (raft/rpc.hpp). A lease begins before its round is handed to the link, and a
// promise when the round arrives, so no delay here makes a lease outlast a promise.

#include "actors/cluster/pacing_window.hpp"
#include "messages/peer_protocol.hpp"

#include <cstddef>
#include <cstdint>
#include <deque>
#include <optional>
#include <string>
#include <vector>

namespace troupe {

/// Returns roughly how many bytes the message has when it is encoded, without encoding it.
std::size_t estimated_size(const peer_message& m);

/// There is one queue for each connection and direction. It sends nothing itself. In all methods, the caller
/// passes as `in_flight` the bytes of all frames that it has sent and that are not acknowledged.
class send_queue {
public:
  /// A message is queued only if the bytes that wait and those in flight stay within `bytes_max` together,
  /// and at most `messages_max` messages wait. Neither limit holds back a message that need not wait.
  send_queue(std::size_t bytes_max, std::size_t messages_max)
      : bytes_max_(bytes_max), messages_max_(messages_max) {}

  struct sorted {
    std::vector<peer_message> at_once; ///< The caller has to send these before the next slice.
    std::vector<peer_message> refused; ///< These would have to wait, but the queue is full.
  };
  /// Queues the messages that have to wait, and returns the others in `at_once`, together with the heartbeat
  /// that goes ahead of waiting appends. Those for which the queue has no room are returned in `refused`.
  /// Repeated snapshot chunks and entries are left out, and waiting messages that the new ones supersede are
  /// dropped. `level` is the feature level at which the messages are encoded.
  sorted add(std::vector<peer_message> messages, feature_level level, std::size_t in_flight);

  /// Returns the next slice of the first waiting message, which the caller has to send as the frame with the
  /// number `frame`. Returns nothing if no message waits, or if the window is full while an earlier slice is
  /// not acknowledged.
  std::optional<std::string> next_slice(std::uint64_t frame, std::size_t in_flight);
  /// Records that the other end has received all frames up to `frame`. `bytes` is the size of those that it
  /// has acknowledged since the last call.
  void acknowledged(std::uint64_t frame, std::size_t bytes);
  void time_passed(std::int64_t now_ms) { window_.time_passed(now_ms); }

private:
  /// The part of the log or of a snapshot that a message carries.
  struct extent {
    enum class kind { other, entries, chunk };
    kind of = kind::other;
    term_t term;
    index_t previous;         ///< entries: previous_index; chunk: the index of the snapshot
    index_t last;             ///< entries: the last index; equal to `previous` if there are none
    std::uint64_t offset = 0; ///< chunk: its position in the snapshot file
    friend bool operator==(const extent&, const extent&) = default;
  };
  /// A message that waits.
  struct item {
    extent carries;
    std::size_t size = 0; ///< estimated
    peer_message message; ///< moved out when it is encoded
    feature_level level = feature_level_first;
    std::string encoded = {}; ///< empty until next_slice() first finds it at the front
    std::size_t sent = 0;     ///< the bytes of `encoded` that have left in slices
  };
  /// A message whose slices have all been sent, the last of them in `last_frame`.
  struct sent_item {
    extent carries;
    std::uint64_t last_frame = 0;
  };

  /// Returns what the message carries; its kind is `other` unless it is an append or a snapshot chunk.
  /// Returns nothing for a message that overtakes the queue: one of at most 16 KiB that is neither of these,
  /// nor forwarded proposals.
  static std::optional<extent> extent_of(const peer_message& m);
  /// If `m` shows that this node has entered a new term, drops the waiting appends and snapshot chunks of
  /// earlier terms. Proposals are never dropped: nobody would repeat them.
  void drop_earlier_terms(const peer_message& m);
  /// Drops the waiting messages for whose extent `is_useless` returns true, even one that is partly sent.
  template <class Predicate>
  void drop_waiting_if(Predicate is_useless);
  /// Removes from an append the leading entries that already wait or are in transit, and drops the waiting
  /// messages that `m` supersedes. Returns false if `m` is not to be sent, because it is a snapshot chunk
  /// that already waits or is in transit. An append that loses all its entries is still sent, as a heartbeat.
  bool leave_out_repeated(peer_message& m);
  /// Returns whether a message must be queued: if others wait, or if its `size` and `in_flight` together
  /// exceed half of the window. An append without entries waits only behind other appends, and not if its
  /// previous_index is 0.
  bool has_to_wait(const extent& e, std::size_t size, std::size_t in_flight) const;
  /// Moves `next` to the end of the queue; a heartbeat replaces an equal one that waits there. Returns false,
  /// and leaves `next` unchanged, if the queue has no room.
  bool keep(item& next, std::size_t in_flight);

  std::size_t bytes_max_;
  std::size_t messages_max_;
  pacing_window window_;
  std::deque<sent_item> in_transit_; ///< sent in slices, not acknowledged
  std::deque<item> waiting_;         ///< the first may be sent in part
  std::size_t waiting_bytes_ = 0;
  term_t term_;                   ///< the newest term of this node that the queue has seen
  std::uint64_t last_slice_ = 0;  ///< the frame of the last slice; 0 once that is acknowledged
  std::uint64_t timed_slice_ = 0; ///< the frame whose round trip is measured; 0: none
  std::int64_t timed_since_ms_ = 0;
};

} // namespace troupe
