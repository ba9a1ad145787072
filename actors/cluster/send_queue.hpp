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

/// About the size of the encoded message.
std::size_t estimated_size(const peer_message& m);

/// One for each connection and direction. `in_flight` is always the bytes of all frames that were sent and
/// are not acknowledged.
class send_queue {
public:
  /// `bytes_max`: of what waits and is in flight together. `messages_max`: of what waits.
  send_queue(std::size_t bytes_max, std::size_t messages_max)
      : bytes_max_(bytes_max), messages_max_(messages_max) {}

  struct sorted {
    std::vector<peer_message> at_once; ///< to be sent before the next slice
    std::vector<peer_message> refused; ///< the queue is full
  };
  /// Keeps the messages that have to wait. Below levels::slices none does.
  sorted add(std::vector<peer_message> messages, feature_level level, std::size_t in_flight);

  /// The payload for the frame with this number, which the caller has to send. None: nothing waits, or the
  /// window is full.
  std::optional<std::string> next_slice(std::uint64_t frame, std::size_t in_flight);
  /// The other end has taken all frames up to this one; `bytes` of them since the last call.
  void acknowledged(std::uint64_t frame, std::size_t bytes);
  void time_passed(std::int64_t now_ms) { window_.time_passed(now_ms); }

private:
  /// The part of the log or of a snapshot that a message carries.
  struct extent {
    enum class kind { other, entries, chunk };
    kind of = kind::other;
    term_t term;
    index_t previous;         ///< entries: previous_index; chunk: the index of the snapshot
    index_t last;             ///< entries: equal to `previous` if there are none
    std::uint64_t offset = 0; ///< chunk
    friend bool operator==(const extent&, const extent&) = default;
  };
  struct item {
    extent carries;
    std::size_t size = 0; ///< estimated
    peer_message message; ///< until it is encoded
    feature_level level = feature_level_first;
    std::string encoded = {}; ///< empty until it is the first that waits
    std::size_t sent = 0;     ///< bytes of `encoded`
  };
  struct sent_item {
    extent carries;
    std::uint64_t last_frame = 0;
  };

  /// None: the message passes the queue.
  static std::optional<extent> extent_of(const peer_message& m);
  void drop_earlier_terms(const peer_message& m);
  template <class Predicate>
  void drop_waiting_if(Predicate is_useless);
  /// False: nothing is left to send.
  bool leave_out_repeated(peer_message& m);
  bool has_to_wait(const extent& e, std::size_t size, std::size_t in_flight) const;
  /// False: there is no room, and `next` is unchanged.
  bool keep(item& next, std::size_t in_flight);

  std::size_t bytes_max_;
  std::size_t messages_max_;
  pacing_window window_;
  std::deque<sent_item> in_transit_; ///< sent in slices, not acknowledged
  std::deque<item> waiting_;         ///< the first may be sent in part
  std::size_t waiting_bytes_ = 0;
  term_t term_;                   ///< the newest one of this node that the queue has seen
  std::uint64_t last_slice_ = 0;  ///< frame; 0: it is acknowledged
  std::uint64_t timed_slice_ = 0; ///< the frame whose round trip is measured; 0: none
  std::int64_t timed_since_ms_ = 0;
};

} // namespace troupe
