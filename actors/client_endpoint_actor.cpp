#include "actors/client_endpoint_actor.hpp"

#include "actors/answer_collector.hpp"
#include "command/answer_size.hpp"
#include "command/check_vectors.hpp"
#include "command/describe_command.hpp"
#include "command/request_limits.hpp"
#include "config/member.hpp"
#include "messages/turn_times.hpp"

#include <spdlog/spdlog.h>

#include <algorithm>
#include <set>
#include <utility>

namespace troupe {

namespace {

std::optional<refusal> invalid(const error& why) {
  return refusal{refusal_kind::invalid, 0, why.detail};
}

/// A client gives up at once if it is forbidden to open a session. One without access control cannot read
/// that kind of refusal.
refusal too_old(feature_level of_client) {
  return {of_client >= levels::access_control ? refusal_kind::forbidden : refusal_kind::invalid, 0,
          "this client is too old: the node serves clients of troupe 0.7.0 and later; upgrade the client"};
}

/// Refuses node ids and addresses that no node can have.
std::optional<refusal> check_names(const request& r) {
  if (auto* transfer = std::get_if<transfer_request>(&r.body); transfer && transfer->target)
    if (auto id = config::parse_node_id(transfer->target.name); !id) return invalid(id.error());
  auto* change = std::get_if<member_request>(&r.body);
  if (!change) return std::nullopt;
  if (auto id = config::parse_node_id(change->id.name); !id) return invalid(id.error());
  if (change->peer_address.empty()) return std::nullopt;
  if (auto peer = config::parse_peer_address(change->peer_address); !peer) return invalid(peer.error());
  return std::nullopt;
}

bool is_refused(const client_endpoint_options& o, const credentials& from) {
  return o.needs_token && from == credentials{};
}

/// None: the request may be passed on to the Raft actor; a write then has its warnings.
std::optional<refusal> check(const client_endpoint_options& o, request& r) {
  if (is_refused(o, r.from))
    return refusal{refusal_kind::unauthenticated, 0, client_port_needs_token(o.login)};
  if (auto bad = check_names(r)) return bad;
  auto* write = std::get_if<write_request>(&r.body);
  if (!write) return std::nullopt;
  auto decoded = decode_checked(write->command, o.bounds);
  if (!decoded) return invalid(decoded.error());
  const auto* values = std::get_if<transaction>(&decoded->body);
  if (values && o.review) write->warnings = o.review(*values, {});
  if (values && has_client_vectors(*values)) write->checks = checked_vectors::of_clients;
  return std::nullopt;
}

credentials sender_of(const client_endpoint_options& o, std::optional<std::string_view> token,
                      bool is_trusted) {
  if (token) return o.identify(*token);
  return {is_trusted ? member_caller : anonymous_caller};
}

using client = client_endpoint_state::client;

/// Answers travel in messages of about this size.
constexpr std::size_t message_bytes = 1u << 20;

void hold(client& c, answer a, bool open) {
  auto bytes = estimate_size(a.body).total();
  c.held_bytes += bytes;
  c.held.push_back({std::move(a), bytes, open});
}

std::string payload_of(const client_endpoint_options& o, const std::vector<answer>& answers,
                       feature_level level) {
  auto payload = encode_answers(answers, level);
  const auto cluster = o.cluster && level >= client_level_oldest ? o.cluster->get() : cluster_id{};
  if (!cluster) return payload;
  return with_cluster(cluster, payload);
}

/// Sends the answers that fit into the client's window. When nothing is unacknowledged, one message of any
/// size is sent.
void send_held(client_endpoint_pointer self, client& c) {
  auto window = self->state.options.window_bytes;
  while (!c.held.empty() &&
         (c.unacknowledged.empty() || c.unacknowledged_bytes + c.held.front().bytes <= window)) {
    std::vector<answer> out;
    std::size_t bytes = 0;
    while (!c.held.empty() && (out.empty() || bytes + c.held.front().bytes <= message_bytes)) {
      auto& next = c.held.front();
      bytes += next.bytes;
      if (next.open) --c.open;
      out.push_back(std::move(next.what));
      c.held.pop_front();
    }
    c.held_bytes -= bytes;
    ++c.sent;
    c.unacknowledged.push_back(bytes);
    c.unacknowledged_bytes += bytes;
    self->send(c.handle, client_answers{payload_of(self->state.options, out, c.level)});
  }
}

/// The client has taken the messages up to this number.
void acknowledge(client& c, std::uint64_t taken) {
  while (!c.unacknowledged.empty() && c.sent - c.unacknowledged.size() < taken) {
    c.unacknowledged_bytes -= c.unacknowledged.front();
    c.unacknowledged.pop_front();
  }
}

/// Forgets the client that has been here longest without being served, so that clients without a valid token
/// cannot take all places. False if there is none.
bool evict_unproven(client_endpoint_pointer self) {
  auto& s = self->state;
  const auto oldest = std::ranges::min_element(
      s.clients, {}, [](auto& c) { return c.second.unproven != 0 ? c.second.unproven : UINT64_MAX; });
  if (oldest == s.clients.end() || oldest->second.unproven == 0) return false;
  if (oldest->second.open != 0)
    std::erase_if(s.open, [&](auto& r) { return r.second.client == oldest->first; });
  self->demonitor(oldest->first);
  s.clients.erase(oldest);
  return true;
}

bool make_room(client_endpoint_pointer self, const caf::node_id& process, bool is_trusted) {
  auto& s = self->state;
  const auto is_beside = [&](auto& c) { return c.first.node() == process; };
  if (!is_trusted &&
      std::cmp_greater_equal(std::ranges::count_if(s.clients, is_beside), s.options.process_clients_max))
    return false;
  return s.clients.size() < s.options.clients_max || evict_unproven(self);
}

client* find_or_admit(client_endpoint_pointer self, const caf::strong_actor_ptr& sender, bool is_trusted) {
  auto& s = self->state;
  auto address = caf::actor_cast<caf::actor_addr>(sender);
  if (auto known = s.clients.find(address); known != s.clients.end()) return &known->second;
  if (!make_room(self, address.node(), is_trusted)) {
    if (!std::exchange(s.refusing, true))
      spdlog::warn("client: refused, {} clients are connected", s.clients.size());
    return nullptr;
  }
  s.refusing = false;
  self->monitor(address);
  auto& admitted = s.clients[address];
  admitted.handle = caf::actor_cast<client_actor>(sender);
  admitted.unproven = is_trusted ? 0 : ++s.arrivals;
  return &admitted;
}

void pass_answers(client_endpoint_pointer self, answer_batch& batch) {
  auto& s = self->state;
  std::set<caf::actor_addr> answered;
  for (auto& a : batch.answers) {
    auto open = s.open.find(a.id);
    if (open == s.open.end()) continue;
    a.id = open->second.id;
    if (auto client = s.clients.find(open->second.client); client != s.clients.end()) {
      auto* why = std::get_if<refusal>(&a.body);
      if (!why) client->second.unproven = 0;
      if (why && why->detail == token_is_missing) why->detail = client_port_needs_token(s.options.login);
      if (s.options.values_on_disk && client->second.held_bytes >= s.options.held_bytes_max &&
          std::holds_alternative<query_result>(a.body))
        a.body = refusal{refusal_kind::overloaded, 1'000, "this client has too many unread answers"};
      hold(client->second, std::move(a), true);
      answered.insert(open->second.client);
    }
    s.open.erase(open);
  }
  for (auto& address : answered)
    send_held(self, s.clients.at(address));
}

void send_to_raft(client_endpoint_pointer self, request_batch batch) {
  if (batch.requests.empty()) return;
  // Not by this actor's scheduler: the endpoint of the client port is in another actor system than `raft`.
  caf::anon_send(
      self->state.raft, std::move(batch),
      answer_sink_actor{caf::actor_cast<answer_sink_actor>(caf::actor_cast<caf::strong_actor_ptr>(self))});
}

std::size_t command_bytes_in(const request& r) {
  const auto* write = std::get_if<write_request>(&r.body);
  return write ? write->command.size() : 0;
}

/// Has the side worker check writes, which are open already, and then passes them on or refuses them.
void check_aside(client_endpoint_pointer self, std::vector<request> writes, std::size_t bytes) {
  struct checks {
    client_endpoint_options options;
    std::vector<request> writes;
    request_batch passed = {};
    answer_batch refused = {};
  };
  const auto job = std::make_shared<checks>(checks{self->state.options, std::move(writes)});
  const auto check_all = [job] {
    name_turn([first = std::get<write_request>(job->writes.front().body).command] {
      return "checking " + describe_briefly(first.view());
    });
    for (auto& r : job->writes) {
      if (auto why = check(job->options, r))
        job->refused.answers.push_back({r.id, *std::move(why)});
      else
        job->passed.requests.push_back(std::move(r));
    }
  };
  self->request(self->state.options.side_worker, caf::infinite, long_job{check_all}).then([=](long_job_done) {
    self->state.unchecked_bytes -= bytes;
    pass_answers(self, job->refused);
    send_to_raft(self, std::move(job->passed));
  });
}

void refuse_too_old(client_endpoint_pointer self, client& c, std::string_view requests) {
  if (c.sent == 0) spdlog::warn("client: refused a client that is older than troupe 0.7.0; upgrade it");
  for (const auto id : request_ids(requests))
    hold(c, {id, too_old(c.level)}, false);
  send_held(self, c);
}

void accept_requests(client_endpoint_pointer self, const client_requests& batch) {
  auto& s = self->state;
  auto sender = self->current_sender();
  if (!sender) return;
  const unsigned version = batch.version & (untrusted_client_bit - 1U);
  const bool is_trusted = !s.options.needs_token && version == batch.version;
  auto* client = find_or_admit(self, sender, is_trusted);
  if (!client) return;
  if (version < client_protocol_version || batch.payload.size() > client_batch_bytes_max)
    return spdlog::warn("client: dropped a batch of version {} and {} bytes", version, batch.payload.size());
  client->level = std::min<feature_level>(version - client_protocol_version, feature_level_newest);
  acknowledge(*client, batch.acknowledged);
  send_held(self, *client);
  if (batch.payload.empty()) return;
  bool stuck = client->held_bytes >= s.options.held_bytes_max;
  if (std::exchange(client->dropping, stuck) != stuck && stuck)
    spdlog::warn("client: it is not reading its responses, dropping its requests");
  if (stuck) return;
  std::string_view payload = batch.payload;
  const auto from = sender_of(s.options, take_token(payload), is_trusted);
  if (client->level < client_level_oldest) return refuse_too_old(self, *client, payload);
  auto requests = decode_requests(payload);
  if (!requests) return spdlog::warn("client: dropped a batch: {}", requests.error().detail);

  request_batch out;
  std::vector<request> unchecked;
  const auto unchecked_before = s.unchecked_bytes;
  std::size_t checked_bytes = 0;
  for (auto& r : *requests) {
    r.from = from;
    const auto bytes = command_bytes_in(r);
    const bool is_checked = !s.options.side_worker || bytes == 0 || is_refused(s.options, from) ||
                            checked_bytes + bytes <= s.options.checked_at_once_bytes;
    checked_bytes += is_checked ? bytes : 0;
    auto why = is_checked ? check(s.options, r) : std::nullopt;
    if (!is_checked && s.unchecked_bytes + bytes > s.options.unchecked_bytes_max) why = overloaded();
    if (!why && client->open >= s.options.client_requests_max)
      why = refusal{refusal_kind::overloaded, 100, "this client has too many requests in flight"};
    if (why) {
      hold(*client, {r.id, std::move(*why)}, false);
      continue;
    }
    if (auto* read = std::get_if<read_request>(&r.body))
      limit_page(*read, {s.options.range_items_max, s.options.range_bytes_max});
    r.timeout_ms =
        std::min(r.timeout_ms, std::holds_alternative<verify_request>(r.body) ? verify_request::timeout_ms_max
                                                                              : s.options.timeout_ms_max);
    auto id = ++s.last_id;
    s.open.emplace(id, client_endpoint_state::open_request{caf::actor_cast<caf::actor_addr>(sender), r.id});
    ++client->open;
    r.id = id;
    s.unchecked_bytes += is_checked ? 0 : bytes;
    (is_checked ? out.requests : unchecked).push_back(std::move(r));
  }
  send_held(self, *client);
  send_to_raft(self, std::move(out));
  if (!unchecked.empty()) check_aside(self, std::move(unchecked), s.unchecked_bytes - unchecked_before);
}

} // namespace

client_endpoint_actor::behavior_type
client_endpoint_behavior(client_endpoint_pointer self, client_endpoint_options options, raft_actor raft) {
  auto& s = self->state;
  s.options = options;
  s.raft = std::move(raft);
  // Requests of a lost client stay in `open` until the node answers them, which it does in bounded time.
  self->set_down_handler([=](caf::down_msg& down) { self->state.clients.erase(down.source); });
  return {
      [=](const client_requests& batch) { accept_requests(self, batch); },
      [=](const link_hello& hello,
          const caf::strong_actor_ptr& remote) -> caf::result<link_hello, caf::strong_actor_ptr> {
        auto& manager = self->state.manager;
        if (!manager) return caf::make_error(caf::sec::invalid_argument, "this node is starting");
        return self->delegate(manager, hello, remote);
      },
      [=](links_ready& ready) { self->state.manager = ready.manager; },
      [=](answer_batch& batch) { pass_answers(self, batch); },
  };
}

} // namespace troupe
