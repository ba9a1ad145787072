#include "client/node_connection.hpp"

#include "client/call_tracker.hpp"
#include "client/clock.hpp"
#include "client/request_calls.hpp"
#include "command/codec.hpp"

#include <map>
#include <optional>
#include <utility>

namespace troupe::client {

namespace {

constexpr auto tick_interval = std::chrono::milliseconds(50);
/// Interval for reading the status while calls are open, to learn who leads and whether the node still
/// answers.
constexpr std::int64_t status_interval_ms = 3'000;
/// After this many bytes of answers, acknowledge them even when there is no request to send.
constexpr std::size_t acknowledge_bytes = client_window_bytes / 8;
/// Time for closing the session.
constexpr auto session_close_timeout = std::chrono::milliseconds(500);
/// The dialer has a shorter timeout of its own; this one only prevents a lost answer from blocking all
/// further dials.
constexpr auto dial_timeout = std::chrono::seconds(10);
/// When a dial has not succeeded after this time, another one starts in parallel.
constexpr std::int64_t next_dial_after_ms = 250;
constexpr std::size_t dials_max = 3;

struct link {
  client_port_actor handle;
  caf::actor_addr remote;
  address where;
};

struct pending_dial {
  address where;
  std::int64_t began_ms;
};

/// Answers received from one node, over all links to it.
struct received_answers {
  std::uint64_t messages = 0;
  std::size_t unacknowledged_bytes = 0; ///< since the last acknowledgement
};

/// Who waits for the result of a call, and how the result becomes the answer.
struct caller {
  caf::response_promise promise;
  void (*answer)(caf::response_promise& promise, call_answer&& a);
};

template <class Done>
void answer(caf::response_promise& promise, call_answer&& a) {
  auto done = done_of<Done>(std::move(a.result));
  if (done)
    promise.deliver(*std::move(done));
  else
    promise.deliver(make_error(std::move(done).error()));
}

template <>
void answer<call_answer>(caf::response_promise& promise, call_answer&& a) {
  promise.deliver(std::move(a));
}

struct connection_state {
  static inline const char* name = "client_connection";

  connection_state() = default;
  connection_state(const connection_state&) = delete;
  connection_state& operator=(const connection_state&) = delete;
  /// CAF destroys the state when the actor ends, for whatever reason. Nobody would answer the rest of the
  /// callers afterwards.
  ~connection_state() {
    tracker.close(0);
    answer_callers();
    for (auto& waiting : closers)
      waiting.deliver(caf::ok_atom_v);
  }

  void answer_callers() {
    for (auto& done : tracker.drain_finished()) {
      const auto waiting = callers.find(done.id);
      if (waiting == callers.end()) continue;
      waiting->second.answer(waiting->second.promise, {tracker.cluster(), std::move(done.result)});
      callers.erase(waiting);
    }
  }

  connection_options options;
  dialer_actor dialer;
  std::optional<address_book> book;
  call_tracker tracker;
  std::map<link_id, link> links; ///< at most one per node, plus one per dial to the same
                                 ///< node
  std::map<caf::actor_addr, received_answers> received; ///< by remote actor, until that is down
  link_id last_link = 0;
  std::vector<pending_dial> dials; ///< oldest first; at most dials_max
  bool switch_wanted = false;      ///< the current node cannot serve requests
  std::int64_t switch_wanted_since_ms = 0;
  bool flush_sent = false;
  bool tick_sent = false;
  std::int64_t status_asked_ms = 0;
  std::map<call_id, caller> callers;
  bool closing = false;
  std::int64_t close_until_ms = 0;
  std::vector<caf::typed_response_promise<caf::ok_atom>> closers; ///< answered when the actor ends
  caf::error exit_reason; ///< of the exit message that closes; none: a close_atom does
};

using self_pointer = connection_actor::stateful_pointer<connection_state>;

void process(self_pointer self);

void ask_status(self_pointer self) {
  self->state.tracker.ask_status();
  self->state.status_asked_ms = now_ms();
}

/// Whether the current node cannot serve requests or answers too slowly.
bool wants_switch(const connection_state& s) {
  return s.switch_wanted || s.tracker.node_too_slow(now_ms());
}

bool is_better(const connection_state& s, const address& where) {
  return s.options.prefer_leader && s.book->leader() == where;
}

void connected(self_pointer self, const address& where, const caf::strong_actor_ptr& whom) {
  auto& s = self->state;
  s.book->succeeded(where);
  const auto old = s.tracker.link();
  // The other of two parallel dials was faster.
  if (old && !wants_switch(s) && !is_better(s, where)) return;
  const auto id = ++s.last_link;
  s.links[id] = {caf::actor_cast<client_port_actor>(whom), caf::actor_cast<caf::actor_addr>(whom), where};
  // If the remote actor has ended already, a down message follows immediately.
  self->monitor(whom);
  const bool moves = old && s.tracker.node_too_slow(now_ms());
  s.tracker.link_up(id, now_ms());
  if (old && std::exchange(s.switch_wanted, false)) {
    // Requests without an answer from the old node are sent again here.
    s.tracker.link_down(old, std::string(s.tracker.last_error()));
    s.links.erase(old);
  } else if (moves) {
    s.tracker.move_calls(old);
    if (!s.tracker.waits_on(old)) s.links.erase(old);
  }
  ask_status(self);
}

void dial(self_pointer self, const address& where) {
  self->state.dials.push_back({where, now_ms()});
  const auto ended = [=] { std::erase_if(self->state.dials, [&](auto& d) { return d.where == where; }); };
  self->request(self->state.dialer, caf::duration{dial_timeout}, dial_request{where.host, where.port})
      .then(
          [=](caf::strong_actor_ptr& whom) {
            ended();
            connected(self, where, whom);
            process(self);
          },
          [=](caf::error& why) {
            auto& s = self->state;
            ended();
            s.book->failed(where, now_ms());
            if (!s.tracker.link())
              s.tracker.set_last_error("no node can be reached; the last try: " + where.to_string() +
                                       dial_failure(why, self->system()));
            process(self);
          });
}

/// Dials a node when there is no link or a better node may be available.
void dial_if_needed(self_pointer self) {
  auto& s = self->state;
  if (s.closing || s.dials.size() >= dials_max) return;
  const auto now = now_ms();
  if (!s.dials.empty() && now - s.dials.back().began_ms < next_dial_after_ms) return;
  const auto current = s.tracker.link();
  if (!current || wants_switch(s)) {
    std::vector<address> except;
    for (auto& d : s.dials)
      except.push_back(d.where);
    if (current) except.push_back(s.links[current].where);
    if (auto next = s.book->next(now, except)) dial(self, *next);
    return;
  }
  const auto& leader = s.book->leader();
  if (s.dials.empty() && s.options.prefer_leader && leader && *leader != s.links[current].where &&
      s.book->usable(*leader, now))
    dial(self, *leader);
}

void learn(self_pointer self, const cluster_status& status) {
  auto& s = self->state;
  std::optional<address> leader;
  for (auto& m : status.members) {
    auto where = parse_address(m.peer_address);
    // The status names peer ports, which are not for clients with a token.
    if (!where || !s.options.token.empty() || m.read_replica) continue;
    s.book->learn(*where);
    if (status.leader && m.id == status.leader) leader = *where;
  }
  // The current node may be listed under another name than the one that was dialled.
  const auto current = s.tracker.link();
  if (current && leader && status.self == status.leader) leader = s.links[current].where;
  // The node knows the leader again, so it can serve requests.
  if (leader && s.status_asked_ms > s.switch_wanted_since_ms) s.switch_wanted = false;
  s.book->set_leader(std::move(leader));
}

void send_to(self_pointer self, link& to, std::string&& requests) {
  auto& received = self->state.received[to.remote];
  received.unacknowledged_bytes = 0;
  if (auto& token = self->state.options.token; !token.empty() && !requests.empty())
    requests = with_token(token, requests);
  self->send(to.handle, client_requests{.payload = std::move(requests), .acknowledged = received.messages});
}

void count_answers(self_pointer self, const client_answers& batch) {
  const auto from = self->state.received.find(caf::actor_cast<caf::actor_addr>(self->current_sender()));
  if (from == self->state.received.end()) return; // no request was ever sent to that node
  ++from->second.messages;
  from->second.unacknowledged_bytes += batch.payload.size();
}

void take_answers(self_pointer self, std::string_view payload) {
  auto& s = self->state;
  const auto cluster = take_cluster(payload);
  const auto current = s.links.find(s.tracker.link());
  const bool is_current = current != s.links.end() &&
                          current->second.remote == caf::actor_cast<caf::actor_addr>(self->current_sender());
  if (is_current && !payload.empty() && level_of_answers(payload) < client_level_oldest) {
    const auto why = "the node at " + current->second.where.to_string() +
                     " is older than troupe 0.7.0; upgrade it, or use the client of its own release";
    s.tracker.node_is_too_old(why);
    s.book->failed(current->second.where, now_ms());
    s.tracker.link_down(current->first, why);
    s.links.erase(current);
    return;
  }
  auto answers = decode_answers(payload);
  // Treat an undecodable batch as lost; the calls end by their deadlines.
  if (!answers) return;
  if (is_current) s.tracker.node_answered(level_of_answers(payload), cluster);
  s.tracker.receive(std::move(*answers), now_ms());
}

void send_batches(self_pointer self) {
  auto& s = self->state;
  while (true) {
    auto batch = s.tracker.next_batch(now_ms());
    if (batch.empty()) break;
    auto& to = s.links[s.tracker.link()];
    // A link begins with this request. At the first level, a node that is too old answers it too, and so
    // shows its version; it drops all other batches.
    if (std::holds_alternative<status_request>(batch.front().body)) {
      send_to(self, to, encode_requests({batch.front()}, feature_level_first));
      batch.erase(batch.begin());
    }
    if (!batch.empty()) send_to(self, to, encode_requests(batch, s.tracker.level()));
  }
  for (auto& [id, l] : s.links)
    if (s.received[l.remote].unacknowledged_bytes >= acknowledge_bytes) send_to(self, l, {});
}

void end_if_closed(self_pointer self) {
  auto& s = self->state;
  if (s.closing && (s.tracker.idle() || now_ms() >= s.close_until_ms)) self->quit(s.exit_reason);
}

void schedule_tick(self_pointer self) {
  auto& s = self->state;
  const bool wanted = s.tracker.busy() || !s.tracker.link() || s.switch_wanted || s.closing;
  if (!wanted || s.tick_sent) return;
  s.tick_sent = true;
  self->delayed_send(self, tick_interval, caf::tick_atom_v);
}

/// Called after every event: carries out what the tracker requests.
void process(self_pointer self) {
  auto& s = self->state;
  if (auto status = s.tracker.drain_status()) learn(self, *status);
  if (s.tracker.clear_node_failed() && s.tracker.link()) {
    s.book->failed(s.links[s.tracker.link()].where, now_ms());
    s.switch_wanted = true;
    s.switch_wanted_since_ms = now_ms();
  }
  if (s.tracker.node_too_slow(now_ms())) s.book->too_slow(s.links[s.tracker.link()].where, now_ms());
  dial_if_needed(self);
  send_batches(self);
  s.answer_callers();
  schedule_tick(self);
  end_if_closed(self);
}

void on_down(self_pointer self, const caf::down_msg& down) {
  auto& s = self->state;
  s.received.erase(down.source);
  for (auto place = s.links.begin(); place != s.links.end();) {
    if (place->second.remote != down.source) {
      ++place;
      continue;
    }
    if (place->first == s.tracker.link()) {
      s.book->failed(place->second.where, now_ms());
      s.switch_wanted = false;
    }
    s.tracker.link_down(place->first, "the connection to " + place->second.where.to_string() + " was lost");
    place = s.links.erase(place);
  }
  process(self);
}

void tick(self_pointer self) {
  auto& s = self->state;
  s.tick_sent = false;
  const auto now = now_ms();
  s.tracker.expire(now);
  if (s.tracker.link() && (s.tracker.busy() || s.switch_wanted) &&
      now - s.status_asked_ms >= status_interval_ms)
    ask_status(self);
  process(self);
}

void begin_close(self_pointer self) {
  auto& s = self->state;
  if (!std::exchange(s.closing, true)) {
    s.tracker.close(now_ms());
    s.close_until_ms = now_ms() + session_close_timeout.count();
  }
  process(self);
}

/// Handles requests of one type, whose answer is `Done`.
template <class Request, class Done>
auto accept(self_pointer self) {
  return [=](Request& r) -> caf::result<Done> {
    auto& s = self->state;
    auto promise = self->template make_response_promise<Done>();
    auto asked = call_of(std::move(r));
    if (asked && s.closing) asked = failure{failure_kind::unavailable, "the client was closed"};
    if (!asked) {
      promise.deliver(make_error(std::move(asked).error()));
      return promise;
    }
    asked->timeout_ms = static_cast<std::uint32_t>(s.options.timeout.count());
    s.callers.emplace(s.tracker.submit(*std::move(asked), now_ms()), caller{promise, &answer<Done>});
    if (!std::exchange(s.flush_sent, true)) self->send(self, caf::flush_atom_v);
    return promise;
  };
}

connection_actor::behavior_type connection(self_pointer self, connection_options options,
                                           dialer_actor dialer) {
  auto& s = self->state;
  s.book.emplace(options.seeds, options.first_seed);
  s.options = std::move(options);
  self->attach_functor([dialer] { caf::anon_send_exit(dialer, caf::exit_reason::kill); });
  s.dialer = std::move(dialer);
  self->set_down_handler([=](caf::down_msg& down) { on_down(self, down); });
  self->set_exit_handler([=](caf::exit_msg& exit) {
    if (!exit.reason) return; // a linked actor has ended normally
    self->state.exit_reason = std::move(exit.reason);
    begin_close(self);
  });
  self->send(self, caf::flush_atom_v);
  s.flush_sent = true;
  return {
      accept<put_request, put_done>(self),
      accept<get_request, get_done>(self),
      accept<erase_request, erase_done>(self),
      accept<erase_range_request, erase_range_done>(self),
      accept<increment_request, increment_done>(self),
      accept<touch_request, touch_done>(self),
      accept<bulk_request, bulk_done>(self),
      accept<patch_request, patch_done>(self),
      accept<transaction_request, command_result>(self),
      accept<scan_request, query_result>(self),
      accept<grant_lease, lease_granted>(self),
      accept<revoke_lease, lease_revoked>(self),
      accept<renew_request, query_result>(self),
      accept<lease_query, query_result>(self),
      accept<watch_step, watch_result>(self),
      accept<search_request, search_result>(self),
      accept<status_request, cluster_status>(self),
      accept<snapshot_now_request, snapshot_result>(self),
      accept<backup_request, backup_part>(self),
      accept<transfer_request, transfer_result>(self),
      accept<hold_feature_level, command_result>(self),
      accept<member_request, member_result>(self),
      accept<access_change, command_result>(self),
      accept<access_request, access_listing>(self),
      accept<retry_embeddings, command_result>(self),
      accept<skip_to_revision, command_result>(self),
      accept<collection_change, command_result>(self),
      accept<collections_request, collection_listing>(self),
      accept<verify_request, comparison>(self),
      accept<call, call_answer>(self),
      [=](caf::close_atom) -> caf::result<caf::ok_atom> {
        auto promise = self->make_response_promise<caf::ok_atom>();
        self->state.closers.push_back(promise);
        begin_close(self);
        return promise;
      },
      [=](const client_answers& batch) {
        count_answers(self, batch);
        take_answers(self, batch.payload);
        process(self);
      },
      [=](caf::flush_atom) {
        self->state.flush_sent = false;
        process(self);
      },
      [=](caf::tick_atom) { tick(self); },
  };
}

} // namespace

connection_actor spawn_connection(caf::actor_system& system, connection_options options,
                                  dialer_actor dialer) {
  return system.spawn(connection, std::move(options), std::move(dialer));
}

} // namespace troupe::client
