#pragma once

// The actor that a node publishes on its peer port: passes the requests of CAF clients to the Raft actor and
// the answers back, and connects links of other nodes with this node's links. Another one serves the
// client port (node/client_port.hpp).

#include "actors/messages/client_endpoint_messages.hpp"
#include "actors/messages/raft_messages.hpp"
#include "actors/messages/side_worker_messages.hpp"
#include "command/access_advice.hpp"
#include "command/codec.hpp"
#include "command/write_warnings.hpp"
#include "messages/known_cluster.hpp"

#include <caf/all.hpp>

#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <unordered_map>

namespace troupe {

struct client_endpoint_options {
  command_bounds bounds;
  std::size_t clients_max = 1'024;
  std::size_t process_clients_max = 64;    ///< of one actor system that is not trusted
  std::size_t client_requests_max = 4'096; ///< of one client, unanswered
  std::uint32_t timeout_ms_max = 60'000;
  /// Bytes of answers that a client has not acknowledged: sent, and held back here. Beyond held_bytes_max its
  /// requests are dropped unread, because a refusal could not be sent either.
  std::size_t window_bytes = client_window_bytes;
  std::size_t held_bytes_max = 64u << 20;
  std::uint32_t range_items_max = 100'000; ///< of one page, whatever the client asks for
  std::uint32_t range_bytes_max = 64u << 20;
  /// Otherwise a client without a token counts as a member of the cluster, or, with untrusted_client_bit, as
  /// anonymous.
  bool needs_token = false;
  /// Hashes a token and reads the wall clock.
  std::function<credentials(std::string_view token)> identify = {};
  /// Answers to clients of feature level 9 name it. May be null.
  std::shared_ptr<const known_cluster> cluster = {};
  write_reviewer review = {};  ///< none: writes get no warnings
  bool values_on_disk = false; ///< held answers then have copies of their values
  login_port login = {};
  /// Checks the commands of a batch beyond its first `checked_at_once_bytes`. Null: this actor checks them
  /// all.
  side_worker_actor side_worker = {};
  std::size_t checked_at_once_bytes = 64u << 10;
  std::size_t unchecked_bytes_max = 256u << 20; ///< of the commands that wait for the side worker
};

struct client_endpoint_state {
  static inline const char* name = "client_endpoint";

  struct open_request {
    caf::actor_addr client;
    std::uint64_t id = 0; ///< as the client numbered it
  };
  struct held_answer {
    answer what;
    std::size_t bytes = 0; ///< approximate
    bool open = false;     ///< the request counts as open until this answer is sent
  };
  struct client {
    client_actor handle;
    feature_level level = client_level_oldest; ///< by which its answers are encoded
    std::size_t open = 0;                      ///< requests whose answers have not been sent
    std::deque<held_answer> held;
    std::size_t held_bytes = 0;
    std::uint64_t sent = 0; ///< messages with answers
    /// The bytes of each message that the client has not acknowledged; the newest, number `sent`, is last.
    std::deque<std::size_t> unacknowledged;
    std::size_t unacknowledged_bytes = 0;
    bool dropping = false; ///< its requests are dropped
    /// Its place in the order of arrival, until a request has been served: then 0.
    std::uint64_t unproven = 0;
  };

  client_endpoint_options options;
  raft_actor raft;
  link_manager_actor manager; ///< null until links_ready
  std::map<caf::actor_addr, client> clients;
  std::unordered_map<std::uint64_t, open_request> open; ///< by the id that the Raft actor knows
  std::uint64_t last_id = 0;
  std::uint64_t arrivals = 0;
  std::size_t unchecked_bytes = 0;
  bool refusing = false; ///< the newest client was refused
};
using client_endpoint_pointer = client_endpoint_actor::stateful_pointer<client_endpoint_state>;

client_endpoint_actor::behavior_type
client_endpoint_behavior(client_endpoint_pointer self, client_endpoint_options options, raft_actor raft);

} // namespace troupe
