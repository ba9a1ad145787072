#pragma once

// Network protocol between CAF-based clients and a node's client_endpoint. The payloads are batches in the
// encoding of command/codec.hpp, so that everything from outside passes one bounded, version-checked decoder
// and CAF only carries a byte string.

#include "base/feature_level.hpp"
#include "base/ids.hpp"

#include <caf/meta/type_name.hpp>
#include <caf/typed_actor.hpp>

#include <cstdint>
#include <string>
#include <string_view>

namespace troupe {

/// Version of this protocol. client_requests::version adds the newest feature level that the client knows;
/// answers are encoded at that level, or at the node's newest if that is lower.
inline constexpr std::uint16_t client_protocol_version = 2;
/// A peer port sets this bit in client_requests::version if the sender is another user of the machine
/// (net/peers/client_frames.hpp). A client that sets it only loses the permissions of a member.
inline constexpr std::uint16_t untrusted_client_bit = 0x8000;
/// A larger batch is refused as a whole.
inline constexpr std::size_t client_batch_bytes_max = 20 * 1024 * 1024;

/// A node sends no more answers while this many bytes of them are unacknowledged by the client.
inline constexpr std::size_t client_window_bytes = 16 * 1024 * 1024;

/// The requests of one client turn, encoded by encode_requests(). An empty payload only acknowledges answers.
struct client_requests {
  std::uint16_t version = client_protocol_version + feature_level_newest;
  std::string payload;
  /// The number of client_answers messages that this client has processed since it started.
  std::uint64_t acknowledged = 0;
};

/// Answers that became available since the last message, encoded by encode_answers(). The id of the
/// cluster precedes them, once the node knows it.
struct client_answers {
  std::string payload;
};

/// Puts the id of a cluster before an encoded batch of answers: the byte 1, then the high and the low half,
/// each little-endian.
std::string with_cluster(cluster_id cluster, std::string_view answers);
/// Removes the id from the front of such bytes, and returns it; none if they have none.
cluster_id take_cluster(std::string_view& answers);
/// The newest level that both the node and the client know. Precondition: the bytes are not empty.
feature_level level_of_answers(std::string_view answers);

template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, client_requests& x) {
  return f(caf::meta::type_name("troupe::client_requests"), x.version, x.payload, x.acknowledged);
}
template <class Inspector>
typename Inspector::result_type inspect(Inspector& f, client_answers& x) {
  return f(caf::meta::type_name("troupe::client_answers"), x.payload);
}

/// A client actor. Answers arrive in any order. When the client sees the endpoint go down, the outcome of its
/// open writes is unknown.
using client_actor = caf::typed_actor<
    // answers to requests that came from this actor
    caf::reacts_to<client_answers>>;

/// The actor of a node that accepts requests of clients. The sender must be a client_actor, because answers
/// are sent to it.
using client_port_actor = caf::typed_actor<
    // a batch of requests from the sending client_actor
    caf::reacts_to<client_requests>>;

} // namespace troupe
