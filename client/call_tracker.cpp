#include "client/call_tracker.hpp"

#include "base/excess.hpp"
#include "command/codec.hpp"

#include <algorithm>
#include <utility>

namespace troupe::client {

namespace {

/// Shortest pause after a refusal that names no time.
constexpr std::int64_t shortest_pause_ms = 50;

constexpr command_bounds hard_bounds{limits::key_bytes_max, limits::command_bytes_max,
                                     limits::command_bytes_max};

/// Returns the encoded size of the stamped command, or why every node would refuse it.
template <command_body Body>
result<std::size_t> measure(Body& what) {
  command c;
  c.session = session_stamp{session_id{1}, sequence_t{1}, sequence_t{1}};
  c.body = std::move(what);
  const auto valid = validate(c, hard_bounds);
  const auto size = encoded_size(c);
  what = std::move(std::get<Body>(c.body));
  if (!valid) return failure{failure_kind::invalid, valid.error().detail};
  if (size > limits::command_bytes_max)
    return failure{failure_kind::invalid, describe_excess("the command", size, limits::command_bytes_max)};
  return size;
}

/// Of a call that changes no key, or leaves that to the node.
result<std::size_t> measure(const auto&) {
  return std::size_t{0};
}

/// A node gets a quarter of the call's timeout to answer, but at least this long.
constexpr std::int64_t node_timeout_min_ms = 100;

/// Whether any node can answer soon, so that a slow node may be skipped. A snapshot is made by one node and
/// takes long; changes of members or of the leader may have to wait for other nodes.
bool is_for_any_node(const call_body& body) {
  if (auto* search = std::get_if<search_request>(&body)) return search->cursor.empty();
  if (auto* backup = std::get_if<backup_request>(&body)) return !backup->covers;
  return !std::holds_alternative<snapshot_now_request>(body) &&
         !std::holds_alternative<verify_request>(body) && !std::holds_alternative<transfer_request>(body) &&
         !std::holds_alternative<member_request>(body) && !std::holds_alternative<hold_feature_level>(body);
}

/// Whether the refusal guarantees that the request was not and will not be carried out.
bool is_certainly_not_applied(refusal_kind kind) {
  return kind != refusal_kind::outcome_unknown && kind != refusal_kind::timed_out;
}

/// Nothing for refusals that do not concern the token or the user.
std::optional<failure_kind> denial_of(refusal_kind kind) {
  if (kind == refusal_kind::unauthenticated) return failure_kind::unauthenticated;
  if (kind == refusal_kind::forbidden) return failure_kind::forbidden;
  return std::nullopt;
}

failure_kind failure_kind_of(refusal_explanation::kind what) {
  using kind = refusal_explanation::kind;
  if (what == kind::compacted) return failure_kind::compacted;
  if (what == kind::future) return failure_kind::not_reached;
  return what == kind::conflict ? failure_kind::conflict : failure_kind::invalid;
}

} // namespace

call_tracker::call_id call_tracker::submit(call c, std::int64_t now_ms) {
  const auto id = ++last_call_;
  const auto refuse = [&](failure_kind kind, std::string why) {
    finished_.push_back({id, failure{kind, std::move(why)}});
    return id;
  };
  if (calls_.size() >= options_.calls_max)
    return refuse(failure_kind::unavailable, "this client has too many calls in flight");
  if (c.timeout_max_ms < c.timeout_ms) c.timeout_ms = static_cast<std::uint32_t>(c.timeout_max_ms);
  open_call fresh;
  fresh.deadline_ms = now_ms + c.timeout_ms;
  fresh.watches = std::holds_alternative<watch_request>(c.body);
  if (fresh.watches && watches_ >= options_.watches_max)
    return refuse(failure_kind::unavailable, "too many watches of this client are open");
  const auto size = std::visit([](auto& body) { return measure(body); }, c.body);
  if (!size) return refuse(size.error().kind, size.error().detail);
  if (*size > 0 && bytes_ > 0 && bytes_ + *size > options_.bytes_max)
    return refuse(failure_kind::unavailable, "too many bytes of this client wait to be written");
  fresh.writes = std::visit([]<class Body>(const Body&) { return command_body<Body>; }, c.body);
  if (auto* t = std::get_if<transaction>(&c.body); t && t->only_reads()) {
    // Repeating it is harmless, so it needs no session, and without one it takes no log entry.
    fresh.writes = false;
    fresh.command = write_request{encode_command({{}, {}, std::move(*t)})};
  }
  fresh.embed = c.embed;
  fresh.wait_ms = c.wait_ms;
  fresh.cluster = c.cluster;
  fresh.bytes = *size;
  bytes_ += *size;
  watches_ += fresh.watches;
  if (auto* search = std::get_if<search_request>(&c.body)) fresh.bound_to_node = !search->cursor.empty();
  // A node that watches may answer nothing for half of the time.
  if (is_for_any_node(c.body))
    fresh.node_timeout_ms =
        std::max<std::int64_t>(node_timeout_min_ms, fresh.watches ? c.timeout_ms * 3 / 4 : c.timeout_ms / 4);
  fresh.body = std::move(c.body);
  (fresh.writes ? waiting_writes_ : waiting_others_).insert(id);
  deadlines_.emplace(fresh.deadline_ms, id);
  calls_.emplace(id, std::move(fresh));
  return id;
}

void call_tracker::link_up(link_id link, std::int64_t now_ms) {
  link_ = link;
  answered_ms_ = now_ms;
  node_failed_ = false;
  node_level_ = 0;
  node_checked_ = false;
  paused_until_ms_ = now_ms;
  // Send these requests again to the new node now. Late answers of the old node are not needed.
  if (status_request_) status_request_ = {};
  if (open_request_) open_request_ = {};
}

void call_tracker::link_down(link_id link, const std::string& why) {
  last_error_ = why;
  if (link == link_) link_ = 0;
  for (auto* own : {&open_request_, &status_request_, &close_request_})
    if (*own && own->link == link) *own = {};
  std::vector<call_map::iterator> ended;
  for (auto place = calls_.begin(); place != calls_.end(); ++place) {
    auto& [id, c] = *place;
    if (!c.request || c.link != link) continue;
    forget_attempt(c);
    if (c.bound_to_node)
      ended.push_back(place);
    else
      (c.writes ? waiting_writes_ : waiting_others_).insert(id);
  }
  for (auto place : ended)
    fail(place, failure_kind::cursor_gone, "the node that keeps these results was lost: " + why);
}

request call_tracker::begin_own(own_request& own, decltype(request::body) body, std::int64_t now_ms) {
  own = {++last_request_, link_, now_ms, now_ms + options_.own_timeout_ms};
  return {own.id, static_cast<std::uint32_t>(options_.own_timeout_ms), std::move(body)};
}

/// Adds the tracker's own requests to a batch, before those of calls.
void call_tracker::add_own_requests(std::vector<request>& out, std::int64_t now_ms) {
  if (awaits_cluster()) {
    if (!status_request_ && (status_wanted_ || !idle()))
      out.push_back(begin_own(status_request_, status_request{}, now_ms));
    status_wanted_ = false;
    return;
  }
  if (closing_ && session_.open()) {
    command c;
    c.body = close_session{session_.session()};
    out.push_back(begin_own(close_request_, write_request{encode_command(c)}, now_ms));
    session_.end();
  }
  closing_ = false;
  if (status_wanted_ && !status_request_) {
    out.push_back(begin_own(status_request_, status_request{}, now_ms));
    status_wanted_ = false;
  }
  if (session_.needs_renewal(now_ms, options_.session_idle_ms)) session_.end();
  const bool need_session = !session_.open() && !open_request_ && !waiting_writes_.empty();
  if (need_session) {
    // Opening a session twice is harmless, because an unused one expires; so any node may repeat this
    // request.
    command c;
    c.body = open_session{};
    out.push_back(begin_own(open_request_, write_request{encode_command(c)}, now_ms));
  }
}

/// Whether the outcome is unknown when no answer arrives.
bool call_tracker::changes_something(const open_call& c) {
  return c.writes || std::holds_alternative<member_request>(c.body) ||
         std::holds_alternative<transfer_request>(c.body);
}

/// Stamps and encodes a write. Returns false when the write cannot get a stamp now.
bool call_tracker::prepare(open_call& c) {
  if (!c.writes || c.command) return true;
  const auto stamp = session_.stamp();
  if (!stamp) return false;
  command stamped;
  stamped.session = stamp;
  std::visit(
      [&]<class Body>(Body& body) {
        if constexpr (command_body<Body>) stamped.body = std::move(body);
      },
      c.body);
  c.stamp = stamp;
  c.command = write_request{encode_command(stamped), c.embed};
  return true;
}

/// What the node is asked. Precondition: the call is prepared.
request call_tracker::request_of(const open_call& c, std::int64_t now_ms) {
  request r;
  r.id = ++last_request_;
  const auto left_ms = c.deadline_ms - now_ms;
  // A node answers a watch without events when the time is over. Half of it is left for another node.
  const auto wait_ms = c.watches ? std::min(c.wait_ms, left_ms / 2) : left_ms;
  r.timeout_ms = static_cast<std::uint32_t>(std::max<std::int64_t>(1, wait_ms));
  if (c.command) {
    r.body = *c.command;
    return r;
  }
  std::visit(
      [&]<class Body>(const Body& body) {
        if constexpr (!command_body<Body>) r.body = body;
      },
      c.body);
  fit_to_node(c, r);
  return r;
}

/// Moves waiting calls into the batch. Returns whether the batch has room for more.
bool call_tracker::transmit(std::set<call_id>& waiting, std::vector<request>& out, std::size_t& bytes,
                            std::int64_t now_ms) {
  for (auto next = waiting.begin(); next != waiting.end();) {
    const auto id = *next++;
    auto& c = calls_.at(id);
    if (must_wait(c)) continue;
    auto result = result_for_old_node(c);
    if (!result) result = result_for_former_leases(c);
    if (result) {
      finish(calls_.find(id), *std::move(result));
      continue;
    }
    if (!c.watches && requests_.size() - sent_watches_ >= options_.window_requests) return false;
    if (window_bytes_ > 0 && window_bytes_ + c.bytes > options_.window_bytes) return false;
    if (bytes > 0 && bytes + c.bytes > options_.batch_bytes) return false;
    if (!prepare(c)) return true;
    waiting.erase(id);
    auto r = request_of(c, now_ms);
    c.request = r.id;
    c.link = link_;
    c.sent_ms = now_ms;
    c.sent = true;
    if (changes_something(c)) ++c.unresolved_attempts;
    requests_.emplace(r.id, id);
    window_bytes_ += c.bytes;
    sent_watches_ += c.watches;
    bytes += c.bytes;
    out.push_back(std::move(r));
  }
  return true;
}

std::vector<request> call_tracker::next_batch(std::int64_t now_ms) {
  std::vector<request> out;
  if (!link_ || now_ms < paused_until_ms_) return out;
  add_own_requests(out, now_ms);
  std::size_t bytes = 0;
  if (transmit(waiting_others_, out, bytes, now_ms)) transmit(waiting_writes_, out, bytes, now_ms);
  return out;
}

bool call_tracker::receive_own(answer& a, std::int64_t now_ms) {
  if (a.id == open_request_.id) {
    open_request_ = {};
    opened(a, now_ms);
  } else if (a.id == status_request_.id) {
    status_request_ = {};
    learn_cluster(a, now_ms);
    if (auto* status = std::get_if<cluster_status>(&a.body)) {
      // A node that is cut off answers watches, too, and sees no changes.
      if (watches_ > 0 && !status->leader) node_failed_ = true;
      status_ = std::move(*status);
    }
  } else if (a.id == close_request_.id) {
    close_request_ = {};
  } else {
    return false;
  }
  return true;
}

void call_tracker::opened(const answer& a, std::int64_t now_ms) {
  if (auto* r = std::get_if<command_result>(&a.body)) {
    if (r->code == outcome::applied && r->session) return session_.begin(r->session, now_ms);
    last_error_ = r->code == outcome::sessions_full ? "the cluster has the maximum number of sessions"
                                                    : "the cluster opened no session";
    pause(now_ms + 10 * shortest_pause_ms);
  } else if (auto* refused = std::get_if<refusal>(&a.body)) {
    if (const auto denial = denial_of(refused->kind)) {
      while (!waiting_writes_.empty()) {
        const auto place = calls_.find(*waiting_writes_.begin());
        fail(place, place->second.unresolved_attempts ? failure_kind::outcome_unknown : *denial,
             refused->detail);
      }
      return;
    }
    last_error_ = refused->detail;
    node_failed_ = node_failed_ || refused->kind != refusal_kind::overloaded;
    pause(now_ms + std::max<std::int64_t>(shortest_pause_ms, refused->retry_after_ms));
  }
}

void call_tracker::receive(std::vector<answer> answers, std::int64_t now_ms) {
  for (auto& a : answers) {
    if (a.id == 0 || receive_own(a, now_ms)) continue;
    const auto attempt = requests_.find(a.id);
    if (attempt == requests_.end()) continue; // the call has ended, or the link was lost
    const auto place = calls_.find(attempt->second);
    const auto sent_ms = place->second.sent_ms;
    if (place->second.link == link_) answered_ms_ = now_ms;
    forget_attempt(place->second);
    report_replaced_cluster(place->second, a);
    if (auto* refused = std::get_if<refusal>(&a.body)) {
      on_refusal(place, *refused, now_ms);
    } else if (auto* written = std::get_if<command_result>(&a.body)) {
      if (place->second.stamp && written->code == outcome::applied)
        session_.mark_used(*place->second.stamp, sent_ms);
      on_result(place, *written, now_ms);
    } else if (place->second.command) {
      give_up(place, "the node's response does not match the request");
    } else {
      std::visit(
          [&]<class Body>(Body& body) {
            if constexpr (std::constructible_from<call_result, Body>) finish(place, std::move(body));
          },
          a.body);
    }
  }
}

void call_tracker::on_result(call_map::iterator place, command_result& r, std::int64_t now_ms) {
  auto& c = place->second;
  if (!c.command)
    return fail(place, failure_kind::timed_out, "the node's response does not match the request");
  if (!c.writes && r.code != outcome::applied && !explain_refusal(r.code))
    return fail(place, failure_kind::unavailable, "the cluster did not run the transaction");
  switch (r.code) {
  case outcome::applied: return finish(place, std::move(r));
  case outcome::session_unknown:
    // An earlier attempt may have been applied while the session was open, so do not retry with another
    // session.
    if (c.stamp->session == session_.session()) session_.end();
    return fail(place, failure_kind::outcome_unknown,
                "the session had expired when the write was to be applied");
  case outcome::sequence_forgotten:
    return fail(place, failure_kind::outcome_unknown, "the outcome of the write is no longer known");
  case outcome::too_many_outstanding:
    --c.unresolved_attempts;
    pause(now_ms + shortest_pause_ms);
    return retry(place, now_ms);
  case outcome::not_a_number:
    return fail(place, failure_kind::conflict, "the value is not a whole number; nothing was applied");
  case outcome::counter_overflow:
    return fail(place, failure_kind::conflict, "the sum does not fit 64 bits; nothing was applied");
  case outcome::range_too_large: return fail(place, failure_kind::invalid, describe_range_too_large());
  case outcome::lease_unknown:
    return fail(place, failure_kind::conflict, "the lease does not exist; nothing was applied");
  case outcome::lease_exists:
    return fail(place, failure_kind::conflict, "a lease with this id exists already; nothing was applied");
  case outcome::lease_full:
    return fail(place, failure_kind::conflict, "the lease has no room for more keys; nothing was applied");
  case outcome::leases_full:
    return finish(place,
                  failure{.kind = failure_kind::unavailable,
                          .detail = "the cluster has the maximum number of leases; nothing was applied",
                          .no_room = true});
  case outcome::user_unknown:
  case outcome::role_unknown:
  case outcome::token_unknown:
  case outcome::role_in_use:
  case outcome::last_administrator:
  case outcome::access_full:
    return fail(place, failure_kind::conflict, std::string{describe_access_outcome(r.code)});
  default: break;
  }
  if (const auto why = explain_refusal(r.code))
    return fail(place, failure_kind_of(why->what), std::string{why->text});
  --c.unresolved_attempts;
  fail(place, c.unresolved_attempts ? failure_kind::outcome_unknown : failure_kind::invalid,
       "the cluster did not understand the command");
}

void call_tracker::on_refusal(call_map::iterator place, refusal& r, std::int64_t now_ms) {
  auto& c = place->second;
  if (changes_something(c) && is_certainly_not_applied(r.kind)) --c.unresolved_attempts;
  const auto or_unknown = [&](failure_kind kind) {
    return c.unresolved_attempts ? failure_kind::outcome_unknown : kind;
  };
  last_error_ = r.detail;
  if (r.kind == refusal_kind::invalid && c.command && node_level_ != 0 &&
      level_needed(c.command->command.view()) > node_level_)
    return fail(place, or_unknown(failure_kind::conflict),
                "the node's version is too old for this command; nothing was applied");
  switch (r.kind) {
  case refusal_kind::invalid: return fail(place, or_unknown(failure_kind::invalid), std::move(r.detail));
  case refusal_kind::unauthenticated:
  case refusal_kind::forbidden: return fail(place, or_unknown(*denial_of(r.kind)), std::move(r.detail));
  case refusal_kind::disk_full:
  case refusal_kind::memory_full:
    return finish(place, failure{.kind = or_unknown(failure_kind::unavailable),
                                 .detail = std::move(r.detail),
                                 .no_room = true});
  case refusal_kind::not_possible:
    // For members and leaders the refusal describes the current state, whatever became of an earlier attempt.
    return fail(place, c.writes ? or_unknown(failure_kind::conflict) : failure_kind::conflict,
                std::move(r.detail));
  case refusal_kind::no_leader:
  case refusal_kind::not_ready:
  case refusal_kind::stopping: node_failed_ = node_failed_ || c.link == link_; break;
  case refusal_kind::overloaded:
  case refusal_kind::outcome_unknown:
  case refusal_kind::timed_out: break;
  }
  pause(now_ms + std::max<std::int64_t>(shortest_pause_ms, r.retry_after_ms));
  retry(place, now_ms);
}

void call_tracker::retry(call_map::iterator place, std::int64_t now_ms) {
  if (now_ms >= place->second.deadline_ms) return give_up(place, last_error_);
  (place->second.writes ? waiting_writes_ : waiting_others_).insert(place->first);
}

void call_tracker::forget_attempt(open_call& c) {
  if (!c.request) return;
  requests_.erase(c.request);
  window_bytes_ -= c.bytes;
  sent_watches_ -= c.watches;
  c.request = 0;
}

void call_tracker::fail(call_map::iterator place, failure_kind kind, std::string detail) {
  finish(place, failure{kind, std::move(detail)});
}

void call_tracker::finish(call_map::iterator place, call_result result) {
  auto& c = place->second;
  forget_attempt(c);
  if (c.stamp) session_.complete(*c.stamp);
  leases_.note(c.body, result);
  bytes_ -= c.bytes;
  watches_ -= c.watches;
  waiting_writes_.erase(place->first);
  waiting_others_.erase(place->first);
  deadlines_.erase({c.deadline_ms, place->first});
  deadlines_.erase({c.deadline_ms + options_.grace_ms, place->first});
  finished_.push_back({place->first, std::move(result)});
  calls_.erase(place);
}

void call_tracker::close(std::int64_t now_ms) {
  while (!calls_.empty())
    give_up(calls_.begin(), "the client was closed");
  closing_ = link_ != 0 && session_.open();
  pause(now_ms);
}

} // namespace troupe::client
