#include "actors/cluster/peer_identity_actor.hpp"

#include "actors/cluster/identity_driver.hpp"

#include <utility>

namespace troupe {

/// Holds the driver of the peer identity actor, and sends its messages.
class peer_identity_parts final : identity_outbox {
public:
  peer_identity_parts(peer_identity_pointer self, peer_identity_options options, raft_actor raft,
                      supervisor_actor supervisor)
      : driver(std::move(options), *this), self_(self), raft_(std::move(raft)),
        supervisor_(std::move(supervisor)) {}

  identity_driver driver;

private:
  void send(identity_news news) override {
    std::visit([this](auto& one) { self_->send(raft_, std::move(one)); }, news);
  }
  void send(fatal_failure m) override { self_->send(supervisor_, std::move(m)); }
  void send(const peer_link_actor& link, link_send_handshake m) override { self_->send(link, std::move(m)); }
  void send(const peer_link_actor& link, link_identity m) override { self_->send(link, std::move(m)); }
  void send(const link_manager_actor& manager, wanted_peers m) override {
    self_->send(manager, std::move(m));
  }

  peer_identity_pointer self_;
  raft_actor raft_;
  supervisor_actor supervisor_;
};

peer_identity_actor::behavior_type peer_identity_behavior(peer_identity_pointer self,
                                                          peer_identity_options options, raft_actor raft,
                                                          supervisor_actor supervisor) {
  self->state.parts =
      std::make_shared<peer_identity_parts>(self, std::move(options), std::move(raft), std::move(supervisor));
  auto& driver = self->state.parts->driver;
  driver.start();
  return {
      [&driver](links_ready& ready) { driver.handle(std::move(ready)); },
      [&driver](const link_state& l) { driver.handle(l); },
      [&driver](const handshake_received& r) { driver.handle(r); },
      [&driver](const link_answered& a) { driver.handle(a); },
      [&driver](log_started) -> caf::result<log_started> {
        if (!driver.record_log_start())
          return caf::make_error(caf::sec::runtime_error, "node.id was not written");
        return log_started{};
      },
      [&driver](const level_in_force& l) { return level_in_force{driver.record_level(l.level)}; },
      [&driver](const members_known& m) { driver.handle(m); },
      [&driver](const log_lost& l) { driver.handle(l); },
      [&driver](const tick& t) { driver.handle(t); },
  };
}

} // namespace troupe
