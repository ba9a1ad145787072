#include "actors/cluster/link_manager_actor.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <utility>

namespace troupe {

namespace {

void announce(link_manager_pointer self) {
  auto& s = self->state;
  links_ready ready;
  for (auto& [address, kept] : s.links)
    ready.links[address] = kept.link;
  ready.manager = link_manager_actor{self};
  self->send(s.peer_identity, std::move(ready));
}

deadline new_patience(const link_manager_state& s) {
  return {s.now_ms, s.options.unwanted_ms};
}

/// False: the address is not valid.
bool begin(link_manager_pointer self, const std::string& address, unsigned restarts) {
  auto& s = self->state;
  auto link = s.options.make(address);
  if (!link) {
    spdlog::warn("link: {} is not a valid node address", address);
    return false;
  }
  self->monitor(link);
  self->link_to(link); // so that it ends with the manager, however that ends
  s.made.insert(link.address());
  s.links.insert_or_assign(address, link_manager_state::kept{std::move(link), restarts, new_patience(s)});
  return true;
}

void end(link_manager_pointer self, std::map<std::string, link_manager_state::kept>::iterator place) {
  auto& s = self->state;
  self->demonitor(place->second.link.address());
  self->unlink_from(place->second.link);
  s.made.erase(place->second.link.address());
  self->send_exit(place->second.link, caf::exit_reason::user_shutdown);
  self->send(s.peer_identity, link_state{place->first, false});
  s.links.erase(place);
}

void on_down(link_manager_pointer self, const caf::down_msg& down) {
  auto& s = self->state;
  auto place = std::find_if(s.links.begin(), s.links.end(),
                            [&](auto& entry) { return entry.second.link.address() == down.source; });
  if (place == s.links.end()) return;
  auto reason = self->system().render(down.reason);
  auto address = place->first;
  auto restarts = place->second.restarts + 1;
  if (restarts > s.options.restarts_max) {
    spdlog::error("link: the link to {} failed too often ({})", address, reason);
    return self->quit(caf::sec::runtime_error);
  }
  spdlog::error("link: the link to {} failed ({}), restarting it ({} of {})", address, reason, restarts,
                s.options.restarts_max);
  self->send(s.peer_identity, link_state{address, false});
  s.links.erase(place);
  begin(self, address, restarts);
  announce(self);
}

void on_wanted(link_manager_pointer self, wanted_peers& w) {
  auto& s = self->state;
  bool more = false;
  for (auto& [address, kept] : s.links)
    if (s.wanted.contains(address) && !w.addresses.contains(address)) kept.unwanted = new_patience(s);
  s.wanted = std::move(w.addresses);
  for (auto& address : s.wanted)
    if (!s.links.contains(address)) more = begin(self, address, 0) || more;
  if (more) announce(self);
}

/// The link for a node that says hello; null: there are too many links that are not wanted.
peer_link_actor link_of(link_manager_pointer self, const std::string& address) {
  auto& s = self->state;
  if (auto known = s.links.find(address); known != s.links.end()) return known->second.link;
  auto strangers = std::count_if(s.links.begin(), s.links.end(),
                                 [&](auto& entry) { return !s.wanted.contains(entry.first); });
  if (static_cast<std::size_t>(strangers) >= s.options.strangers_max || !begin(self, address, 0)) return {};
  announce(self);
  return s.links.at(address).link;
}

void on_tick(link_manager_pointer self, const tick& t) {
  auto& s = self->state;
  s.now_ms = t.steady_ms;
  bool fewer = false;
  for (auto place = s.links.begin(); place != s.links.end();) {
    auto here = place++;
    bool over = !s.wanted.contains(here->first) && here->second.unwanted.passed(s.now_ms);
    if (over)
      end(self, here), fewer = true;
    else
      self->send(here->second.link, t);
  }
  if (fewer) announce(self);
}

} // namespace

link_manager_actor::behavior_type link_manager_behavior(link_manager_pointer self,
                                                        link_manager_options options,
                                                        peer_identity_actor peer_identity) {
  auto& s = self->state;
  s.options = std::move(options);
  s.peer_identity = std::move(peer_identity);
  s.wanted = s.options.addresses;
  self->set_down_handler([=](caf::down_msg& down) { on_down(self, down); });
  // The down handler deals with links that ended.
  self->set_exit_handler([=](caf::exit_msg& e) {
    if (self->state.made.erase(e.source) == 0) self->quit(e.reason);
  });
  for (auto& address : s.wanted)
    begin(self, address, 0);
  announce(self);
  return {
      [=](const link_hello& hello,
          const caf::strong_actor_ptr& remote) -> caf::result<link_hello, caf::strong_actor_ptr> {
        auto link = link_of(self, hello.from);
        if (!link) {
          auto& s = self->state;
          if (s.refused.is_due(hello.from, s.now_ms))
            spdlog::warn("link: refused an unknown node that claims to be {}", hello.from);
          return caf::make_error(caf::sec::invalid_argument, "not a node of this cluster: " + hello.from);
        }
        return self->delegate(link, hello, remote);
      },
      [=](wanted_peers& w) { on_wanted(self, w); },
      [=](const tick& t) { on_tick(self, t); },
  };
}

} // namespace troupe
