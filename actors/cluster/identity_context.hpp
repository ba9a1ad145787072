#pragma once

// What the parts of the peer identity actor share: the options, the time, and the way to the other actors.

#include "actors/cluster/log_pace.hpp"
#include "actors/cluster/peer_identity_actor.hpp"

#include <spdlog/spdlog.h>

#include <string>
#include <utility>
#include <variant>

namespace troupe {

/// A message to the Raft actor.
using identity_news = std::variant<cluster_forming, cluster_formed, peer_state, joiner_state>;

/// Sends the messages of the parts, in the order of the calls. The peer identity actor implements it.
class identity_outbox {
public:
  virtual ~identity_outbox() = default;
  virtual void send(identity_news news) = 0;
  virtual void send(fatal_failure to_supervisor) = 0;
  virtual void send(const peer_link_actor& link, link_send_handshake message) = 0;
  virtual void send(const peer_link_actor& link, link_identity identity) = 0;
  virtual void send(const link_manager_actor& manager, wanted_peers wanted) = 0;
};

/// Owned by identity_driver; each part holds a reference.
class identity_context {
public:
  identity_context(peer_identity_options with, identity_outbox& to) : options(std::move(with)), out(to) {}

  /// Asks the supervisor to stop the node. The call returns, and messages may arrive until the node stops.
  void stop_node(exit_code code, std::string why) const { out.send(fatal_failure{code, std::move(why)}); }
  /// Logs a warning, but the same one at most once a minute.
  void warn(const std::string& sentence) {
    if (warnings_.is_due(sentence, now_ms)) spdlog::warn("cluster: {}", sentence);
  }

  /// Its `identity` and `record` are those at the start; identity_file has the present ones.
  const peer_identity_options options;
  identity_outbox& out;
  std::int64_t now_ms = 0; ///< of the last tick, on the node's steady clock

private:
  log_pace warnings_;
};

} // namespace troupe
