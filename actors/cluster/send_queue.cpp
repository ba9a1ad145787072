#include "actors/cluster/send_queue.hpp"

#include "messages/slices.hpp"

#include <algorithm>
#include <iterator>
#include <utility>
#include <variant>

namespace troupe {

namespace {

/// A window holds several slices, so that the network has work while an acknowledgement returns.
constexpr std::size_t slices_per_window = 4;
constexpr std::size_t slice_bytes_min = pacing_window::bytes_min / 2;
constexpr std::size_t slice_bytes_max = std::size_t{1} << 20;
/// Messages about thousands of leases are larger, and wait like proposals.
constexpr std::size_t passing_bytes_max = pacing_window::bytes_min / 2;

template <class Rpc, class Message>
auto* rpc_in(Message& m) {
  return std::get_if<Rpc>(std::get_if<raft::message>(&m));
}

/// The term of the sender if the message shows that it leads or follows; otherwise 0.
term_t term_of_sender(const peer_message& m) {
  if (const auto* append = rpc_in<raft::append_request>(m)) return append->term;
  if (const auto* answer = rpc_in<raft::append_response>(m)) return answer->term;
  if (const auto* forward = std::get_if<forward_proposals>(&m)) return forward->term;
  return {};
}

raft::append_request heartbeat_for(const raft::append_request& m) {
  return {m.term, {}, {}, m.commit, m.read_round, m.acknowledge, {}, m.lease_promise_us};
}

/// Removes the entries up to `last`, which is after previous_index.
void leave_out_entries(raft::append_request& m, index_t last) {
  const auto end = std::ranges::find_if(m.entries, [&](const entry& e) { return e.index > last; });
  m.previous_index = std::prev(end)->index;
  m.previous_term = std::prev(end)->term;
  m.entries.erase(m.entries.begin(), end);
}

} // namespace

std::size_t estimated_size(const peer_message& m) {
  std::size_t bytes = 64;
  if (const auto* append = rpc_in<raft::append_request>(m)) {
    for (const auto& e : append->entries)
      bytes += e.cost();
  } else if (const auto* install = rpc_in<raft::install_snapshot>(m)) {
    bytes += install->chunk.size();
  } else if (const auto* forward = std::get_if<forward_proposals>(&m)) {
    for (const auto& p : forward->proposals)
      bytes += p.payload.size() + 64;
  } else if (const auto* renewal = std::get_if<forward_renewal>(&m)) {
    bytes += renewal->leases.size() * sizeof(lease_id);
  } else if (const auto* asked = std::get_if<lease_times_request>(&m)) {
    bytes += asked->leases.size() * sizeof(lease_id);
  } else if (const auto* answer = std::get_if<lease_times_answer>(&m)) {
    bytes += answer->times.counted.size() * sizeof(lease_time);
  }
  return bytes;
}

send_queue::sorted send_queue::add(std::vector<peer_message> messages, feature_level level,
                                   std::size_t in_flight) {
  sorted out;
  std::optional<raft::append_request> heartbeat;
  for (auto& m : messages) {
    drop_earlier_terms(m);
    if (!leave_out_repeated(m)) continue;
    const auto carries = extent_of(m);
    const auto size = estimated_size(m);
    if (!carries || !has_to_wait(*carries, size, in_flight)) {
      in_flight += size;
      out.at_once.push_back(std::move(m));
      continue;
    }
    if (const auto* append = rpc_in<raft::append_request>(m)) {
      const bool acknowledge = append->acknowledge || (heartbeat && heartbeat->acknowledge);
      heartbeat = heartbeat_for(*append);
      heartbeat->acknowledge = acknowledge;
    }
    item next{*carries, size, std::move(m), level};
    if (!keep(next, in_flight)) out.refused.push_back(std::move(next.message));
  }
  if (heartbeat) out.at_once.emplace_back(raft::message{*std::move(heartbeat)});
  return out;
}

std::optional<send_queue::extent> send_queue::extent_of(const peer_message& m) {
  if (const auto* a = rpc_in<raft::append_request>(m))
    return extent{extent::kind::entries, a->term, a->previous_index, a->previous_index + a->entries.size()};
  if (const auto* s = rpc_in<raft::install_snapshot>(m))
    return extent{extent::kind::chunk, s->term, s->meta.index, {}, s->offset};
  if (std::holds_alternative<forward_proposals>(m) || estimated_size(m) > passing_bytes_max) return extent{};
  return std::nullopt;
}

template <class Predicate>
void send_queue::drop_waiting_if(Predicate is_useless) {
  for (const auto& i : waiting_)
    if (is_useless(i.carries)) waiting_bytes_ -= i.size;
  std::erase_if(waiting_, [&](const item& i) { return is_useless(i.carries); });
}

void send_queue::drop_earlier_terms(const peer_message& m) {
  if (const auto term = term_of_sender(m); term > term_) {
    term_ = term;
    drop_waiting_if([&](const extent& e) { return e.of != extent::kind::other && e.term < term; });
  }
}

bool send_queue::leave_out_repeated(peer_message& m) {
  if (rpc_in<raft::install_snapshot>(m) != nullptr) {
    const auto chunk = extent_of(m);
    const auto is_same = [&](const auto& i) { return i.carries == chunk; };
    if (std::ranges::any_of(in_transit_, is_same) || std::ranges::any_of(waiting_, is_same)) return false;
    // The core sends one chunk at a time, and no entries beside them.
    drop_waiting_if([](const extent& e) { return e.of != extent::kind::other; });
    return true;
  }
  auto* append = rpc_in<raft::append_request>(m);
  if (append == nullptr || append->entries.empty()) return true;
  // In one term an index names one entry.
  const auto leave_out = [&](const extent& e) {
    if (!append->entries.empty() && e.of == extent::kind::entries && e.term == append->term &&
        e.previous <= append->previous_index && append->previous_index < e.last)
      leave_out_entries(*append, e.last);
  };
  for (const auto& i : in_transit_)
    leave_out(i.carries);
  for (const auto& i : waiting_)
    leave_out(i.carries);
  if (append->entries.empty()) return true;
  // If later entries wait, the core has gone back and will send them again.
  drop_waiting_if(
      [&](const extent& e) { return e.of == extent::kind::entries && e.previous > append->previous_index; });
  return true;
}

bool send_queue::has_to_wait(const extent& e, std::size_t size, std::size_t in_flight) const {
  if (e.of == extent::kind::entries && e.last == e.previous) {
    const auto has_entries = [](const item& i) { return i.carries.of == extent::kind::entries; };
    return e.previous && std::ranges::any_of(waiting_, has_entries);
  }
  // Only slices are acknowledged at once, so half of the window is kept for them.
  return !waiting_.empty() || in_flight + size > window_.bytes() / 2;
}

bool send_queue::keep(item& next, std::size_t in_flight) {
  // Of heartbeats that follow each other only the newest is of use.
  if (auto* append = rpc_in<raft::append_request>(next.message); append != nullptr && !waiting_.empty()) {
    auto& last = waiting_.back();
    if (append->entries.empty() && last.carries == next.carries && last.encoded.empty()) {
      append->acknowledge = append->acknowledge || rpc_in<raft::append_request>(last.message)->acknowledge;
      last.message = std::move(next.message);
      return true;
    }
  }
  if (waiting_.size() >= messages_max_ || in_flight + waiting_bytes_ + next.size > bytes_max_) return false;
  waiting_bytes_ += next.size;
  waiting_.push_back(std::move(next));
  return true;
}

std::optional<std::string> send_queue::next_slice(std::uint64_t frame, std::size_t in_flight) {
  if (waiting_.empty()) return std::nullopt;
  auto& first = waiting_.front();
  if (first.encoded.empty()) {
    std::vector<peer_message> batch;
    batch.push_back(std::move(first.message));
    first.encoded = encode_peer_messages(batch, first.level);
  }
  const auto bytes =
      std::min(first.encoded.size() - first.sent,
               std::clamp(window_.bytes() / slices_per_window, slice_bytes_min, slice_bytes_max));
  // Without a slice in flight no acknowledgement may come for a while, so one slice always leaves.
  // Otherwise the window is rounded to whole slices.
  if (last_slice_ != 0 && in_flight + bytes / 2 > window_.bytes()) return std::nullopt;
  auto payload = encode_slice(first.encoded, first.sent, bytes);
  first.sent += bytes;
  last_slice_ = frame;
  if (timed_slice_ == 0) {
    timed_slice_ = frame;
    timed_since_ms_ = window_.now_ms();
  }
  if (first.sent == first.encoded.size()) {
    in_transit_.push_back({first.carries, frame});
    waiting_bytes_ -= first.size;
    waiting_.pop_front();
  }
  return payload;
}

void send_queue::acknowledged(std::uint64_t frame, std::size_t bytes) {
  window_.acknowledged(bytes);
  if (frame >= last_slice_) last_slice_ = 0;
  if (timed_slice_ != 0 && frame >= timed_slice_) {
    window_.round_trip_ended(timed_since_ms_);
    timed_slice_ = 0;
  }
  while (!in_transit_.empty() && in_transit_.front().last_frame <= frame)
    in_transit_.pop_front();
}

} // namespace troupe
