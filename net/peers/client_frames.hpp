#pragma once

#include <caf/actor_system.hpp>

#include <cstdint>
#include <set>
#include <span>
#include <string>
#include <string_view>

namespace troupe::net {

/// CAF trusts the other side of a connection. This looks at the frames of its protocol (BASP) before CAF
/// does, and passes only what a client of troupe has to send, in exactly that form. One for each connection
/// to a client port, and for each connection of another user to a peer port without TLS.
class client_frames {
public:
  /// Of all frames but those with requests.
  static constexpr std::size_t small_bytes_max = 512;
  /// Actors that have sent requests and have not ended. CAF keeps a proxy for each.
  static constexpr std::size_t senders_max = 1'024;

  enum class verdict { pass, skip, close };

  /// `endpoint`: the only actor that may get messages, on the node `server`.
  client_frames(caf::actor_system& system, const caf::node_id& server, caf::actor_id endpoint);

  /// A header, or the payload that it has announced. Precondition: they are next_bytes() bytes.
  verdict received(std::string_view bytes);
  std::size_t next_bytes() const;
  /// Sets untrusted_client_bit in the bytes that have just passed, if they are requests.
  void mark_untrusted(std::span<char> passed) const;

private:
  enum class part { header, handshake, requests, monitor, down, skipped };
  verdict header(std::string_view bytes);
  bool is_node_id(std::string_view bytes) const;
  bool is_requests(std::string_view bytes) const;
  bool is_down(std::string_view bytes) const;

  caf::actor_id endpoint_;
  std::string requests_begin_; ///< what the payloads of all messages of type client_requests begin with
  std::string server_;         ///< its node id, encoded
  std::string no_error_;       ///< encoded
  std::string plain_error_;    ///< one with only a code and a category, encoded
  std::string node_;           ///< the payload of the first handshake, which names the client
  std::set<caf::actor_id> senders_;
  part last_ = part::header;
  part next_ = part::header;
  std::size_t payload_bytes_ = 0;
};

} // namespace troupe::net
