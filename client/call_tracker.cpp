#include "client/call_tracker.hpp"

#include "command/codec.hpp"

#include <algorithm>
#include <utility>

namespace troupe::client {

namespace {

/// Shortest pause after a refusal that names no time.
constexpr std::int64_t shortest_pause_ms = 50;
/// A pause holds up all calls, but a refusal may concern only some, as that of an embedding endpoint does.
constexpr std::int64_t refusal_pause_max_ms = 1'000;
/// Before a node that has named no cluster is asked again.
constexpr std::int64_t ask_cluster_again_ms = 200;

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

call_id call_tracker::submit(call c, std::int64_t now_ms) {
  const auto id = ++last_call_;
  if (auto refused = calls_.add(id, std::move(c), now_ms)) finished_.push_back({id, *std::move(refused)});
  return id;
}

void call_tracker::link_up(link_id link, std::int64_t now_ms) {
  if (!link_) reason_.connected();
  link_ = link;
  answered_ms_ = now_ms;
  node_failed_ = false;
  node_.replace();
  paused_until_ms_ = now_ms;
  // Send these requests again to the new node now. Late answers of the old node are not needed.
  if (status_request_) status_request_ = {};
  if (open_request_) open_request_ = {};
}

void call_tracker::link_down(link_id link, const std::string& why) {
  if (link == link_) {
    link_ = 0;
    reason_.set(why);
  }
  for (auto* own : {&open_request_, &status_request_, &close_request_})
    if (*own && own->link == link) *own = {};
  calls_.each([&](open_call& c) {
    if (!c.request || c.link != link) return;
    if (!c.bound_to_node) return calls_.send_again(c);
    fail(c, failure_kind::cursor_gone, "the node that keeps these results was lost: " + why);
  });
}

void call_tracker::move_calls(link_id from) {
  calls_.each([&](open_call& c) {
    if (c.request && c.link == from && c.node_timeout_ms > 0) calls_.send_again(c);
  });
}

void call_tracker::node_answered(feature_level level, cluster_id cluster) {
  node_.knows(level);
  if (cluster) node_belongs_to(cluster);
}

void call_tracker::node_is_too_old(const std::string& why) {
  calls_.each([&](open_call& c) {
    if (c.request && c.link == link_ && c.changes_something())
      --c.unresolved_attempts; // The node dropped it.
    fail(c, c.unresolved_attempts ? failure_kind::outcome_unknown : failure_kind::unavailable, why);
  });
}

void call_tracker::pause_if_without_cluster(const answer& to_status, std::int64_t now_ms) {
  if (!node_.awaits_cluster()) return;
  if (const auto* refused = std::get_if<refusal>(&to_status.body)) reason_.refused(*refused);
  node_failed_ = true;
  pause(now_ms + ask_cluster_again_ms);
}

void call_tracker::node_belongs_to(cluster_id cluster) {
  const auto former = node_.belongs_to(cluster);
  if (!former) return;
  session_.end();
  calls_.each([&](open_call& c) {
    if (!c.sent || (c.request && c.link == link_)) return;
    if (c.changes_something()) return give_up(c, "the cluster was replaced by another one");
    if (const auto* watch = std::get_if<watch_request>(&c.body); watch && watch->from && !c.cluster)
      c.cluster = former;
    // A node of the former cluster may still answer over an older link.
    calls_.send_again(c);
  });
}

request call_tracker::begin_own(own_request& own, decltype(request::body) body, std::int64_t now_ms) {
  own = {++last_request_, link_, now_ms, now_ms + options_.own_timeout_ms};
  return {own.id, static_cast<std::uint32_t>(options_.own_timeout_ms), std::move(body)};
}

/// Adds the tracker's own requests to a batch, before those of calls.
void call_tracker::add_own_requests(std::vector<request>& out, std::int64_t now_ms) {
  if (node_.awaits_cluster()) {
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
  const bool need_session = !session_.open() && !open_request_ && !calls_.waiting_writes().empty();
  if (need_session) {
    // Opening a session twice is harmless, because an unused one expires; so any node may repeat this
    // request.
    command c;
    c.body = open_session{};
    out.push_back(begin_own(open_request_, write_request{encode_command(c)}, now_ms));
  }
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
  c.command = write_request{.command = encode_command(stamped), .embed = c.embed};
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
  if (c.command)
    r.body = *c.command;
  else
    std::visit(
        [&]<class Body>(const Body& body) {
          if constexpr (!command_body<Body>) r.body = body;
        },
        c.body);
  node_.fit(c, r);
  return r;
}

/// Moves waiting calls into the batch. Returns whether the batch has room for more.
bool call_tracker::transmit(const std::set<call_id>& waiting, std::vector<request>& out, std::size_t& bytes,
                            std::int64_t now_ms) {
  for (auto next = waiting.begin(); next != waiting.end();) {
    auto& c = calls_.at(*next++);
    if (node_.must_wait(c)) continue;
    if (auto result = node_.result_without_sending(c)) {
      finish(c, *std::move(result));
      continue;
    }
    if (!calls_.fits_window(c)) return false;
    if (bytes > 0 && bytes + c.bytes > options_.batch_bytes) return false;
    if (!prepare(c)) return true;
    out.push_back(request_of(c, now_ms));
    calls_.begin_attempt(c, out.back().id, link_, now_ms);
    bytes += c.bytes;
  }
  return true;
}

std::vector<request> call_tracker::next_batch(std::int64_t now_ms) {
  std::vector<request> out;
  if (!link_ || now_ms < paused_until_ms_) return out;
  add_own_requests(out, now_ms);
  std::size_t bytes = 0;
  if (transmit(calls_.waiting_others(), out, bytes, now_ms))
    transmit(calls_.waiting_writes(), out, bytes, now_ms);
  return out;
}

bool call_tracker::receive_own(answer& a, std::int64_t now_ms) {
  if (a.id == open_request_.id) {
    open_request_ = {};
    opened(a, now_ms);
  } else if (a.id == status_request_.id) {
    status_request_ = {};
    pause_if_without_cluster(a, now_ms);
    if (auto* status = std::get_if<cluster_status>(&a.body)) {
      // A node that is cut off answers watches, too, and sees no changes.
      if (calls_.has_watches() && !status->leader) node_failed_ = true;
      reason_.learn(*status);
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
    reason_.set(r->code == outcome::sessions_full ? "the cluster has the maximum number of sessions"
                                                  : "the cluster opened no session");
    pause(now_ms + 10 * shortest_pause_ms);
  } else if (auto* refused = std::get_if<refusal>(&a.body)) {
    if (const auto denial = denial_of(refused->kind)) {
      while (!calls_.waiting_writes().empty()) {
        auto& c = calls_.at(*calls_.waiting_writes().begin());
        fail(c, c.unresolved_attempts ? failure_kind::outcome_unknown : *denial, refused->detail);
      }
      return;
    }
    reason_.refused(*refused);
    node_failed_ = node_failed_ || refused->kind != refusal_kind::overloaded;
    pause(now_ms + std::max<std::int64_t>(shortest_pause_ms, refused->retry_after_ms));
  }
}

void call_tracker::receive(std::vector<answer> answers, std::int64_t now_ms) {
  for (auto& a : answers) {
    if (a.id == 0 || receive_own(a, now_ms)) continue;
    auto* const asked = calls_.of_request(a.id);
    if (!asked) continue; // the call has ended, or the link was lost
    auto& c = *asked;
    if (c.link == link_) answered_ms_ = now_ms;
    node_.report_replaced_cluster(c, a);
    if (auto* refused = std::get_if<refusal>(&a.body)) {
      on_refusal(c, *refused, now_ms);
    } else if (auto* written = std::get_if<command_result>(&a.body)) {
      if (c.stamp && written->code == outcome::applied) session_.mark_used(*c.stamp, c.sent_ms);
      on_result(c, *written, now_ms);
    } else if (c.command) {
      give_up(c, "the node's response does not match the request");
    } else {
      std::visit(
          [&]<class Body>(Body& body) {
            if constexpr (std::constructible_from<call_result, Body>) finish(c, std::move(body));
          },
          a.body);
    }
  }
}

void call_tracker::on_result(open_call& c, command_result& r, std::int64_t now_ms) {
  if (!c.command) return fail(c, failure_kind::timed_out, "the node's response does not match the request");
  if (!c.writes && r.code != outcome::applied && !explain_refusal(r.code))
    return fail(c, failure_kind::unavailable, "the cluster did not run the transaction");
  switch (r.code) {
  case outcome::applied: return finish(c, std::move(r));
  case outcome::session_unknown:
    // An earlier attempt may have been applied while the session was open, so do not retry with another
    // session.
    if (c.stamp->session == session_.session()) session_.end();
    return fail(c, failure_kind::outcome_unknown, "the session had expired when the write was to be applied");
  case outcome::sequence_forgotten:
    return fail(c, failure_kind::outcome_unknown, "the outcome of the write is no longer known");
  case outcome::too_many_outstanding:
    --c.unresolved_attempts;
    pause(now_ms + shortest_pause_ms);
    return retry(c, now_ms);
  case outcome::not_a_number:
    return fail(c, failure_kind::conflict, "the value is not a whole number; nothing was applied");
  case outcome::counter_overflow:
    return fail(c, failure_kind::conflict, "the sum does not fit 64 bits; nothing was applied");
  case outcome::range_too_large: return fail(c, failure_kind::invalid, describe_range_too_large());
  case outcome::lease_unknown:
    return fail(c, failure_kind::conflict, "the lease does not exist; nothing was applied");
  case outcome::lease_exists:
    return fail(c, failure_kind::conflict, "a lease with this id exists already; nothing was applied");
  case outcome::lease_full:
    return fail(c, failure_kind::conflict, "the lease has no room for more keys; nothing was applied");
  case outcome::leases_full:
    return finish(c, failure{.kind = failure_kind::unavailable,
                             .detail = "the cluster has the maximum number of leases; nothing was applied",
                             .no_room = true});
  case outcome::user_unknown:
  case outcome::role_unknown:
  case outcome::token_unknown:
  case outcome::role_in_use:
  case outcome::last_administrator:
  case outcome::access_full:
    return fail(c, failure_kind::conflict, std::string{describe_access_outcome(r.code)});
  default: break;
  }
  if (const auto why = explain_refusal(r.code)) return fail(c, failure_kind_of(why->what), refusal_text(r));
  --c.unresolved_attempts;
  fail(c, c.unresolved_attempts ? failure_kind::outcome_unknown : failure_kind::invalid,
       "the cluster did not understand the command");
}

void call_tracker::on_refusal(open_call& c, refusal& r, std::int64_t now_ms) {
  if (c.changes_something() && is_certainly_not_applied(r.kind)) --c.unresolved_attempts;
  const auto or_unknown = [&](failure_kind kind) {
    return c.unresolved_attempts ? failure_kind::outcome_unknown : kind;
  };
  reason_.refused(r);
  if (r.kind == refusal_kind::invalid && c.command && node_.level() != 0 &&
      level_needed(c.command->command.view()) > node_.level())
    return fail(c, or_unknown(failure_kind::conflict),
                "the node's version is too old for this command; nothing was applied");
  switch (r.kind) {
  case refusal_kind::invalid: return fail(c, or_unknown(failure_kind::invalid), std::move(r.detail));
  case refusal_kind::unauthenticated:
  case refusal_kind::forbidden: return fail(c, or_unknown(*denial_of(r.kind)), std::move(r.detail));
  case refusal_kind::disk_full:
  case refusal_kind::memory_full:
    return finish(c, failure{.kind = or_unknown(failure_kind::unavailable),
                             .detail = std::move(r.detail),
                             .no_room = true});
  case refusal_kind::not_possible:
    // For members and leaders the refusal describes the current state, whatever became of an earlier attempt.
    return fail(c, c.writes ? or_unknown(failure_kind::conflict) : failure_kind::conflict,
                std::move(r.detail));
  case refusal_kind::no_leader:
  case refusal_kind::not_ready:
  case refusal_kind::stopping: node_failed_ = node_failed_ || c.link == link_; break;
  case refusal_kind::overloaded:
    if (c.first_overload.empty()) c.first_overload = r.detail;
    break;
  case refusal_kind::outcome_unknown:
  case refusal_kind::timed_out: break;
  }
  pause(now_ms + std::clamp<std::int64_t>(r.retry_after_ms, shortest_pause_ms, refusal_pause_max_ms));
  retry(c, now_ms);
}

void call_tracker::retry(open_call& c, std::int64_t now_ms) {
  if (now_ms >= c.deadline_ms) return give_up(c, reason_.text());
  calls_.send_again(c);
}

void call_tracker::expire(std::int64_t now_ms) {
  for (auto* own : {&open_request_, &status_request_, &close_request_})
    if (*own &&
        own->deadline_ms + options_.grace_ms + std::min(calls_.transfer_ms(), 2 * options_.own_timeout_ms) <=
            now_ms) {
      if (own->link == link_) node_failed_ = true;
      reason_.set("the node does not answer");
      *own = {};
    }
  while (auto* c = calls_.next_expired(now_ms))
    give_up(*c, c->request ? only_timed_out : reason_.text());
}

void call_tracker::give_up(open_call& c, const std::string& why) {
  auto kind = failure_kind::unavailable;
  if (c.unresolved_attempts)
    kind = failure_kind::outcome_unknown;
  else if (!c.changes_something() && c.sent)
    kind = failure_kind::timed_out;
  // The last attempt often has too little time to learn the cause.
  fail(c, kind,
       c.first_overload.empty() || c.first_overload == why ? why : why + "; earlier: " + c.first_overload);
}

bool call_tracker::node_too_slow(std::int64_t now_ms) const {
  if (!link_) return false;
  const auto waits_too_long = [&](const open_call& c, std::int64_t sent_ms) {
    const auto most_ms = c.node_timeout_ms + std::min(calls_.transfer_ms(), 2 * c.node_timeout_ms);
    return c.node_timeout_ms > 0 && now_ms - std::max(sent_ms, answered_ms_) >= most_ms;
  };
  // Calls that wait for its first answer wait for this node.
  for (const auto* waiting : {&calls_.waiting_others(), &calls_.waiting_writes()}) {
    const auto* oldest = waiting->empty() ? nullptr : &calls_.at(*waiting->begin());
    if (oldest && status_request_ && node_.must_wait(*oldest) &&
        waits_too_long(*oldest, status_request_.sent_ms))
      return true;
  }
  // Writes that wait for the session wait for this node, too.
  if (open_request_ && open_request_.link == link_ && !calls_.waiting_writes().empty() &&
      waits_too_long(calls_.at(*calls_.waiting_writes().begin()), open_request_.sent_ms))
    return true;
  return calls_.any_attempt([&](auto& c) { return c.link == link_ && waits_too_long(c, c.sent_ms); });
}

void call_tracker::fail(open_call& c, failure_kind kind, std::string detail) {
  finish(c, failure{kind, std::move(detail)});
}

void call_tracker::finish(open_call& c, call_result result) {
  if (c.stamp) session_.complete(*c.stamp);
  node_.finished(c, result);
  finished_.push_back({c.id, std::move(result)});
  calls_.remove(c);
}

void call_tracker::close(std::int64_t now_ms) {
  calls_.each([&](open_call& c) { give_up(c, "the client was closed"); });
  closing_ = link_ != 0 && session_.open();
  pause(now_ms);
}

} // namespace troupe::client
