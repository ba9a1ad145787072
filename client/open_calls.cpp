#include "client/open_calls.hpp"

#include "base/excess.hpp"
#include "command/codec.hpp"
#include "command/several_searches.hpp"

namespace troupe::client {

namespace {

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

result<std::size_t> measure(const search_request& r) {
  const auto size = list_bytes(r);
  if (size <= limits::command_bytes_max) return size;
  return failure{failure_kind::invalid, describe_excess("the search", size, limits::command_bytes_max)};
}

/// Of another call that changes no key, or leaves that to the node.
result<std::size_t> measure(const auto&) {
  return std::size_t{0};
}

/// A node gets a quarter of the call's timeout to answer, but at least this long.
constexpr std::int64_t node_timeout_min_ms = 100;

/// Whether any node can answer soon, so that a slow node may be skipped. A snapshot is made by one node and
/// takes long; changes of members or of the leader may have to wait for other nodes.
bool is_for_any_node(const call_body& body) {
  if (auto* search = std::get_if<search_request>(&body)) return !continues_snapshot(*search);
  if (auto* backup = std::get_if<backup_request>(&body)) return !backup->covers;
  return !std::holds_alternative<snapshot_now_request>(body) &&
         !std::holds_alternative<flush_request>(body) && !std::holds_alternative<verify_request>(body) &&
         !std::holds_alternative<transfer_request>(body) && !std::holds_alternative<member_request>(body) &&
         !std::holds_alternative<hold_feature_level>(body);
}

} // namespace

std::optional<failure> open_calls::add(call_id id, call c, std::int64_t now_ms) {
  if (calls_.size() >= options_.calls_max)
    return failure{failure_kind::unavailable, "this client has too many calls in flight"};
  if (c.timeout_max_ms < c.timeout_ms) c.timeout_ms = static_cast<std::uint32_t>(c.timeout_max_ms);
  open_call fresh;
  fresh.id = id;
  fresh.deadline_ms = now_ms + c.timeout_ms;
  fresh.watches = std::holds_alternative<watch_request>(c.body);
  if (fresh.watches && watches_ >= options_.watches_max)
    return failure{failure_kind::unavailable, "too many watches of this client are open"};
  const auto size = std::visit([](auto& body) { return measure(body); }, c.body);
  if (!size) return size.error();
  if (*size > 0 && bytes_ > 0 && bytes_ + *size > options_.bytes_max)
    return failure{failure_kind::unavailable, "too many bytes of this client wait to be written"};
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
  const auto* search = std::get_if<search_request>(&c.body);
  fresh.bound_to_node = search && continues_snapshot(*search);
  // A node that watches, or waits for its model, may answer nothing for half of the time.
  const bool waits = fresh.watches || (search && may_fall_back(*search));
  if (is_for_any_node(c.body))
    fresh.node_timeout_ms =
        std::max<std::int64_t>(node_timeout_min_ms, waits ? c.timeout_ms * 3 / 4 : c.timeout_ms / 4);
  fresh.body = std::move(c.body);
  queue_of(fresh).insert(id);
  deadlines_.emplace(fresh.deadline_ms, id);
  calls_.emplace(id, std::move(fresh));
  return std::nullopt;
}

void open_calls::remove(open_call& c) {
  const auto id = c.id;
  forget_attempt(c);
  bytes_ -= c.bytes;
  watches_ -= c.watches;
  queue_of(c).erase(id);
  deadlines_.erase({c.deadline_ms, id});
  deadlines_.erase({c.deadline_ms + options_.grace_ms, id});
  calls_.erase(id);
}

bool open_calls::fits_window(const open_call& c) const {
  return (c.watches || requests_.size() - sent_watches_ < options_.window_requests) &&
         (window_bytes_ == 0 || window_bytes_ + c.bytes <= options_.window_bytes);
}

void open_calls::begin_attempt(open_call& c, std::uint64_t request, link_id link, std::int64_t now_ms) {
  queue_of(c).erase(c.id);
  c.request = request;
  c.link = link;
  c.sent_ms = now_ms;
  c.sent = true;
  if (c.changes_something()) ++c.unresolved_attempts;
  requests_.emplace(request, c.id);
  window_bytes_ += c.bytes;
  sent_watches_ += c.watches;
}

void open_calls::forget_attempt(open_call& c) {
  if (!c.request) return;
  requests_.erase(c.request);
  window_bytes_ -= c.bytes;
  sent_watches_ -= c.watches;
  c.request = 0;
}

void open_calls::send_again(open_call& c) {
  forget_attempt(c);
  queue_of(c).insert(c.id);
}

open_call* open_calls::of_request(std::uint64_t request) {
  const auto found = requests_.find(request);
  return found == requests_.end() ? nullptr : &at(found->second);
}

open_call* open_calls::next_expired(std::int64_t now_ms) {
  while (!deadlines_.empty() && deadlines_.begin()->first <= now_ms) {
    auto& c = at(deadlines_.begin()->second);
    if (c.request == 0 || c.deadline_ms + options_.grace_ms <= now_ms) return &c;
    // The node answers at the deadline and knows more about the outcome, so wait for its answer.
    deadlines_.erase(deadlines_.begin());
    deadlines_.emplace(c.deadline_ms + options_.grace_ms, c.id);
  }
  return nullptr;
}

} // namespace troupe::client
