#include "actors/cluster/peer_link_actor.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <chrono>
#include <utility>

namespace troupe {

namespace {

/// Longer than the dialer needs, which knows why there is no connection.
constexpr auto dial_timeout = std::chrono::seconds(5);
constexpr auto hello_timeout = std::chrono::seconds(2);
/// An acknowledgement is sent without a frame after so many received frames.
constexpr std::uint64_t frames_per_acknowledgement = 64;
/// Set in the numbers of connections that were dialed by the side that usually waits. Each side counts its
/// own dials, and connection numbers have to be unique.
constexpr std::uint64_t dialed_by_waiting_side = std::uint64_t{1} << 63;

bool is_of_waiting_side(std::uint64_t connection) {
  return (connection & dialed_by_waiting_side) != 0;
}

link_hello greeting(const peer_link_state& s, std::uint64_t connection) {
  return {peer_protocol_version, s.options.self_address, s.options.peer_address, s.options.incarnation.value,
          connection};
}

/// The peer as the log names it.
std::string name_of(const peer_link_state& s) {
  auto& o = s.options;
  if (!o.peer_name.empty()) return o.peer_name + " at " + o.peer_address;
  if (o.peer_http_address.empty()) return "the node at " + o.peer_address;
  return "the node at " + o.peer_http_address + " (its peer port is " + std::to_string(o.peer_port) + ")";
}

/// Why this end may not answer the hello; empty if it may. The other node logs the same text.
std::string objection(const peer_link_state& s, const link_hello& h) {
  if (h.version != peer_protocol_version)
    return "the two nodes speak versions " + std::to_string(h.version) + " and " +
           std::to_string(peer_protocol_version) + " of the peer protocol";
  if (h.from != s.options.peer_address) return "it claims to be " + h.from;
  if (h.to != s.options.self_address) return "it expects " + h.to;
  return {};
}

/// Why a connection dialed by the other side is refused; empty if it is accepted. If both sides have dialed,
/// the connection of the side that usually dials counts.
std::string why_not_taken(const peer_link_state& s, const link_hello& theirs) {
  if (auto why = objection(s, theirs); !why.empty()) return why;
  if (is_of_waiting_side(theirs.connection) != s.options.dials) return "both sides act as the dialer";
  if (s.options.dials && s.greeting) return "this side's own connection is about to open";
  if (!s.up || s.up->remote_incarnation != theirs.incarnation) return {};
  bool same_dialer = is_of_waiting_side(s.up->number) == is_of_waiting_side(theirs.connection);
  if (same_dialer && theirs.connection <= s.up->number)
    return "a newer connection of the same process is open";
  if (!same_dialer && s.options.dials) return "this side's own connection is open";
  return {};
}

void schedule_dial(peer_link_pointer self, bool may_be_gone) {
  auto& s = self->state;
  s.backoff_ms = std::clamp(s.backoff_ms * 2, s.options.backoff_min_ms, s.options.backoff_max_ms);
  // Random in the upper half, so that nodes that lost their links at the same time do not dial at the same
  // time.
  s.dial_at_ms = s.now_ms + s.backoff_ms / 2 + static_cast<std::int64_t>(s.random() % (s.backoff_ms / 2 + 1));
  // This side dials rarely, so that it hardly ever meets a dial of the other side.
  if (!s.options.dials) s.dial_at_ms += s.options.patience_ms;
  if (may_be_gone) s.dial_at_ms = std::min(s.dial_at_ms, s.now_ms + s.options.redial_ms);
}

/// Abandons an unfinished dial: a late answer to it has an old generation.
void forget_dial(peer_link_state& s) {
  s.dialing = s.greeting = false;
  ++s.generation;
}

void go_down(peer_link_pointer self, std::string_view why) {
  auto& s = self->state;
  if (!s.up) return;
  spdlog::warn("link: down peer={} node={} reason=\"{}\" dropped={}", s.options.peer_address,
               s.options.peer_name, why, s.up->dropped);
  self->demonitor(caf::actor_cast<caf::actor_addr>(s.up->remote));
  s.up.reset();
  s.identity.reset();
  s.missing = missing_link{s.now_ms};
  s.backoff_ms = 0;
  schedule_dial(self, /*may_be_gone=*/true);
  self->send(s.peer_identity, link_state{s.options.peer_address, false});
}

deadline new_patience(const peer_link_state& s) {
  return {s.now_ms, s.options.silence_ms};
}

void go_up(peer_link_pointer self, const link_hello& theirs, caf::strong_actor_ptr remote) {
  auto& s = self->state;
  if (s.up) go_down(self, "replaced by a new connection");
  self->monitor(caf::actor_cast<caf::actor_addr>(remote));
  s.up.emplace(s.options);
  s.up->queue.time_passed(s.now_ms);
  s.up->remote = std::move(remote);
  s.up->number = theirs.connection;
  s.up->serial = ++s.ups;
  s.up->remote_incarnation = theirs.incarnation;
  s.up->silent = new_patience(s);
  s.up->acknowledged_ms = s.now_ms;
  s.backoff_ms = 0;
  spdlog::info("link: up peer={}{}{} connection={} incarnation={:016x}", s.options.peer_address,
               s.options.peer_name.empty() ? "" : " node=", s.options.peer_name, theirs.connection,
               theirs.incarnation);
  self->send(s.peer_identity,
             link_state{s.options.peer_address, true, s.up->serial, incarnation_t{theirs.incarnation}});
}

/// `why` continues a sentence that begins with the peer.
void dial_failed(peer_link_pointer self, std::string why, bool may_be_gone = false) {
  auto& s = self->state;
  s.dialing = s.greeting = false;
  schedule_dial(self, may_be_gone);
  spdlog::debug("link: {}{}", name_of(s), why);
  s.missing.failed(std::move(why));
}

void say_hello(peer_link_pointer self, const caf::strong_actor_ptr& port, std::uint64_t generation) {
  auto& s = self->state;
  s.greeting = true;
  const auto number = generation | (s.options.dials ? 0 : dialed_by_waiting_side);
  self->request(caf::actor_cast<node_port_actor>(port), hello_timeout, greeting(s, number),
                caf::actor_cast<caf::strong_actor_ptr>(self))
      .then(
          [=](const link_hello& theirs, const caf::strong_actor_ptr& remote) {
            auto& s = self->state;
            if (generation != s.generation) return;
            s.dialing = s.greeting = false;
            auto why = objection(s, theirs);
            if (why.empty() && theirs.connection == number && remote) return go_up(self, theirs, remote);
            dial_failed(self, " answers, and is refused: " +
                                  (why.empty() ? "its response is for another connection" : why));
          },
          [=](caf::error& e) {
            if (generation != self->state.generation) return;
            const bool refuses = e == caf::sec::invalid_argument;
            dial_failed(self, (refuses ? " refuses this node: " : "") + dial_failure(e, self->system()));
          });
}

void dial(peer_link_pointer self) {
  auto& s = self->state;
  s.dialing = true;
  auto generation = ++s.generation;
  self->request(s.dialer, dial_timeout, dial_request{s.options.peer_host, s.options.peer_port})
      .then(
          [=](const caf::strong_actor_ptr& port) {
            if (generation == self->state.generation) say_hello(self, port, generation);
          },
          [=](caf::error& e) {
            if (generation == self->state.generation)
              dial_failed(self, dial_failure(e, self->system()), e == nobody_listens);
          });
}

void advance_window(peer_link_state::connection& c, std::uint64_t taken) {
  const auto used = c.window_used;
  while (!c.unacknowledged.empty() && c.sent - c.unacknowledged.size() < taken) {
    c.window_used -= c.unacknowledged.front();
    c.unacknowledged.pop_front();
  }
  if (c.window_used < used) c.queue.acknowledged(taken, used - c.window_used);
}

void count_dropped(peer_link_state& s) {
  if (s.up->dropped++ == 0)
    spdlog::warn("link: send window full, dropping messages to peer={}", s.options.peer_address);
}

std::size_t size_in_window(const link_frame& frame) {
  return frame.payload.size() + 128;
}

void transmit(peer_link_pointer self, link_frame frame) {
  auto& s = self->state;
  auto& c = *s.up;
  frame.incarnation = s.options.incarnation.value;
  frame.connection = c.number;
  frame.number = ++c.sent;
  frame.acknowledged = c.acknowledged_to = c.received;
  c.window_used += size_in_window(frame);
  c.unacknowledged.push_back(size_in_window(frame));
  self->send(caf::actor_cast<peer_link_actor>(c.remote), std::move(frame));
}

/// False when the window is full: then nothing is sent.
bool send_frame(peer_link_pointer self, link_frame frame) {
  auto& s = self->state;
  if (s.up->window_used + size_in_window(frame) > s.options.window_bytes ||
      s.up->unacknowledged.size() >= s.options.window_frames) {
    count_dropped(s);
    return false;
  }
  transmit(self, std::move(frame));
  return true;
}

/// Refuses proposals that were not sent, in place of the leader. Otherwise the client would wait for its
/// whole time-out and then be told that the outcome is unknown, because forwarded proposals are not repeated.
void refuse_proposals(peer_link_pointer self, const std::vector<peer_message>& not_sent) {
  auto& s = self->state;
  peer_input in{s.identity->peer, s.identity->storage, {}, incarnation_t{s.up->remote_incarnation}};
  for (auto& m : not_sent) {
    auto* forward = std::get_if<forward_proposals>(&m);
    if (!forward || forward->proposals.empty()) continue;
    forward_refusal refusal{forward->proposals.front().from.incarnation, {}, raft::refusal::overloaded};
    for (auto& p : forward->proposals)
      refusal.numbers.push_back(p.from.number);
    in.messages.emplace_back(std::move(refusal));
  }
  if (!in.messages.empty()) self->send(s.raft, std::move(in));
}

link_frame addressed_frame(const link_identity& ends, std::string payload) {
  link_frame frame;
  frame.cluster_high = ends.cluster.high;
  frame.cluster_low = ends.cluster.low;
  frame.from = ends.self.name;
  frame.to = ends.peer.name;
  frame.payload = std::move(payload);
  return frame;
}

void send_at_once(peer_link_pointer self, std::vector<peer_message> messages, feature_level level) {
  auto& s = self->state;
  std::vector<peer_message> pack;
  std::size_t bytes = 0;
  auto flush = [&] {
    if (pack.empty()) return;
    if (!send_frame(self, addressed_frame(*s.identity, encode_peer_messages(pack, level))))
      refuse_proposals(self, pack);
    pack.clear();
    bytes = 0;
  };
  for (auto& m : messages) {
    auto size = estimated_size(m);
    if (bytes + size > s.options.frame_bytes) flush();
    bytes += size;
    pack.push_back(std::move(m));
  }
  flush();
}

/// As many as the pacing window allows. The queue has counted their bytes against window_bytes.
void send_slices(peer_link_pointer self) {
  auto& s = self->state;
  if (!s.up || !s.identity) return;
  auto& c = *s.up;
  while (c.unacknowledged.size() < s.options.window_frames) {
    auto slice = c.queue.next_slice(c.sent + 1, c.window_used);
    if (!slice) return;
    transmit(self, addressed_frame(*s.identity, *std::move(slice)));
  }
}

void send_messages(peer_link_pointer self, link_send& out) {
  auto& s = self->state;
  if (!s.up || !s.identity) return;
  auto sorted = s.up->queue.add(std::move(out.messages), out.level, s.up->window_used);
  send_at_once(self, std::move(sorted.at_once), out.level);
  if (!sorted.refused.empty()) {
    count_dropped(s);
    refuse_proposals(self, sorted.refused);
  }
  send_slices(self);
}

/// The other end acknowledges all frames up to `taken`. False: the message is not of this connection.
bool acknowledged(peer_link_pointer self, std::uint64_t incarnation, std::uint64_t connection,
                  std::uint64_t taken) {
  auto& s = self->state;
  if (!s.up || s.up->number != connection || s.up->remote_incarnation != incarnation) return false;
  advance_window(*s.up, taken);
  s.up->silent = new_patience(s);
  s.up->doubted = false;
  if (s.up->ping != 0 && taken >= s.up->ping_frame)
    self->send(s.peer_identity, link_answered{s.options.peer_address, std::exchange(s.up->ping, 0)});
  return true;
}

void send_handshake(peer_link_pointer self, const link_send_handshake& out) {
  auto& up = self->state.up;
  if (!up) return;
  link_frame frame;
  frame.payload = encode_handshake(out.message, out.level);
  if (!send_frame(self, std::move(frame)) || out.ping == 0 || up->ping != 0) return;
  up->ping = out.ping;
  up->ping_frame = up->sent;
}

void receive_peer_messages(peer_link_pointer self, const link_frame& f) {
  auto& s = self->state;
  auto& id = s.identity;
  if (!id) return; // the other node is not admitted yet; the core repeats its messages
  if (cluster_id{f.cluster_high, f.cluster_low} != id->cluster || f.from != id->peer.name ||
      f.to != id->self.name) {
    const auto whose = "from=" + f.from + " to=" + f.to;
    if (s.foreign_frames.is_due(whose, s.now_ms))
      spdlog::warn("link: dropping frames from another cluster: {}", whose);
    return;
  }
  std::optional<std::string> joined;
  if (is_slice(f.payload)) {
    auto added = s.up->slices.add(f.payload, s.options.window_bytes);
    if (!added) return go_down(self, added.error().detail);
    joined = std::move(*added);
    if (!joined) return;
  }
  auto messages = decode_peer_messages(joined ? *joined : f.payload);
  if (!messages) return go_down(self, messages.error().detail);
  self->send(s.raft, peer_input{id->peer, id->storage, std::move(*messages), incarnation_t{f.incarnation}});
}

void acknowledge(peer_link_pointer self) {
  auto& c = *self->state.up;
  c.acknowledged_to = c.received;
  c.acknowledged_ms = self->state.now_ms;
  self->send(caf::actor_cast<peer_link_actor>(c.remote),
             link_ack{self->state.options.incarnation.value, c.number, c.received});
}

void receive(peer_link_pointer self, const link_frame& f) {
  auto& s = self->state;
  if (!acknowledged(self, f.incarnation, f.connection, f.acknowledged)) return;
  // Drop a frame that arrives twice: forwarded proposals in it could be accepted first and then refused.
  if (f.number <= s.up->received) return;
  s.up->received = f.number;
  if (f.cluster_high != 0 || f.cluster_low != 0) {
    receive_peer_messages(self, f);
  } else {
    auto message = decode_handshake(f.payload);
    if (!message) return go_down(self, message.error().detail);
    self->send(s.peer_identity, handshake_received{s.options.peer_address, std::move(*message)});
  }
  send_slices(self);
  // The other end paces its slices by their acknowledgements.
  const auto frames_max = is_slice(f.payload) ? 1 : frames_per_acknowledgement;
  if (s.up && s.up->received - s.up->acknowledged_to >= frames_max) acknowledge(self);
}

void on_tick(peer_link_pointer self, const tick& t) {
  auto& s = self->state;
  s.now_ms = t.steady_ms;
  if (!std::exchange(s.started, true) && !s.options.dials) s.dial_at_ms = s.now_ms + s.options.redial_ms;
  if (s.up) s.up->queue.time_passed(s.now_ms);
  if (s.up && s.now_ms - s.up->acknowledged_ms >= s.options.acknowledge_ms) acknowledge(self);
  if (s.up && s.up->silent.passed(s.now_ms)) go_down(self, "the peer stopped responding");
  if (s.up) return;
  if (s.missing.is_due(s.now_ms))
    spdlog::warn("link: no connection for {} s: {}{}", s.missing.seconds(s.now_ms), name_of(s),
                 s.missing.why());
  if (!s.dialing && s.now_ms >= s.dial_at_ms) dial(self);
}

} // namespace

peer_link_actor::behavior_type peer_link_behavior(peer_link_pointer self, peer_link_options options,
                                                  dialer_actor dialer, peer_identity_actor peer_identity,
                                                  raft_actor raft) {
  auto& s = self->state;
  s.options = std::move(options);
  s.dialer = std::move(dialer);
  s.peer_identity = std::move(peer_identity);
  s.raft = std::move(raft);
  s.random.seed(s.options.seed);
  self->set_down_handler([=](caf::down_msg& down) {
    auto& up = self->state.up;
    if (up && caf::actor_cast<caf::actor_addr>(up->remote) == down.source)
      go_down(self, self->system().render(down.reason));
  });
  return {
      [=](const link_hello& theirs,
          const caf::strong_actor_ptr& remote) -> caf::result<link_hello, caf::strong_actor_ptr> {
        auto& s = self->state;
        auto why = why_not_taken(s, theirs);
        if (why.empty() && !remote) why = "it sent no handle";
        if (!why.empty()) {
          // Nodes that do not suit each other try again several times a second.
          spdlog::debug("link: refused peer={}: {}", theirs.from, why);
          s.missing.failed(" was refused: " + why);
          if (s.up && s.up->remote_incarnation == theirs.incarnation && !std::exchange(s.up->doubted, true))
            s.up->silent = {s.now_ms, s.options.doubt_ms};
          return caf::make_error(caf::sec::invalid_argument, why);
        }
        forget_dial(s);
        go_up(self, theirs, remote);
        return {greeting(s, theirs.connection), caf::actor_cast<caf::strong_actor_ptr>(self)};
      },
      [=](const link_frame& f) { receive(self, f); },
      [=](const link_ack& a) {
        if (acknowledged(self, a.incarnation, a.connection, a.number)) send_slices(self);
      },
      [=](link_send& out) { send_messages(self, out); },
      [=](const link_send_handshake& out) { send_handshake(self, out); },
      [=](const link_identity& id) {
        auto& s = self->state;
        if (!s.up || s.up->serial != id.serial) return;
        s.identity = id.peer ? std::optional{id} : std::nullopt;
        if (id.peer) s.options.peer_name = id.peer.name;
      },
      [=](const tick& t) { on_tick(self, t); },
  };
}

} // namespace troupe
