#include "net/peers/client_frames.hpp"

#include "base/assert.hpp"
#include "messages/client_protocol.hpp"

#include <caf/all.hpp>
#include <caf/io/basp/header.hpp>

#include <utility>

namespace troupe::net {

namespace {

std::string as_caf_encodes(caf::actor_system& system, auto... values) {
  std::vector<char> out;
  const auto failed = caf::binary_serializer{system, out}(values...);
  TROUPE_ASSERT(!failed, "the messages of clients are announced");
  return {out.begin(), out.end()};
}

client_frames::verdict pass_if(bool allowed) {
  return allowed ? client_frames::verdict::pass : client_frames::verdict::close;
}

} // namespace

client_frames::client_frames(caf::actor_system& system, const caf::node_id& server, caf::actor_id endpoint)
    : endpoint_(endpoint), server_(as_caf_encodes(system, server)),
      no_error_(as_caf_encodes(system, caf::error{})),
      plain_error_(as_caf_encodes(system, caf::make_error(caf::exit_reason::user_shutdown))) {
  // An empty list of actors to forward it to, the name of the type, and then the value.
  const client_requests value;
  requests_begin_ = as_caf_encodes(system, std::vector<caf::strong_actor_ptr>{}, caf::make_message(value));
  requests_begin_.resize(requests_begin_.size() - as_caf_encodes(system, value).size());
}

/// Of the same kind as the server's: an atom that names the kind, and a fixed number of bytes.
bool client_frames::is_node_id(std::string_view bytes) const {
  return bytes.size() == server_.size() && bytes.starts_with(server_.substr(0, sizeof(caf::atom_value)));
}

/// One value of client_requests, and nothing else. CAF would deliver one that is cut off as an empty message.
bool client_frames::is_requests(std::string_view bytes) const {
  if (!bytes.starts_with(requests_begin_)) return false;
  bytes.remove_prefix(requests_begin_.size());
  caf::binary_deserializer in{nullptr, bytes.data(), bytes.size()};
  client_requests value;
  std::size_t payload_bytes = 0;
  return !in(value.version) && !in.begin_sequence(payload_bytes) &&
         in.remaining() == payload_bytes + sizeof value.acknowledged;
}

/// From, to, and why an actor has ended.
bool client_frames::is_down(std::string_view bytes) const {
  if (!bytes.starts_with(node_ + server_)) return false;
  const auto why = bytes.substr(node_.size() + server_.size());
  constexpr auto code_and_category = 1 + sizeof(caf::atom_value);
  return why == no_error_ ||
         (why.size() == plain_error_.size() && why.ends_with(plain_error_.substr(code_and_category)));
}

/// The version is the first member, and CAF writes its high byte first.
void client_frames::mark_untrusted(std::span<char> passed) const {
  if (last_ != part::requests) return;
  auto& high_byte = passed[requests_begin_.size()];
  high_byte = static_cast<char>(high_byte | untrusted_client_bit >> 8);
}

std::size_t client_frames::next_bytes() const {
  return next_ == part::header ? caf::io::basp::header_size : payload_bytes_;
}

client_frames::verdict client_frames::header(std::string_view bytes) {
  using enum caf::io::basp::message_type;
  caf::io::basp::header h{};
  if (caf::binary_deserializer{nullptr, bytes.data(), bytes.size()}(h)) return verdict::close;
  if (h.operation == heartbeat) return h.payload_len == 0 ? verdict::pass : verdict::close;
  if (h.operation == client_handshake && (h.flags == 0 || !node_.empty())) {
    next_ = part::handshake;
  } else if (!node_.empty() && h.operation == direct_message) {
    // After connecting, CAF by itself talks to the built-in actors of the other side, and needs no answer.
    const bool asks =
        h.dest_actor == endpoint_ && h.flags == 0 && caf::make_message_id(h.operation_data).is_async();
    next_ = asks ? part::requests : part::skipped;
    if (asks && senders_.insert(h.source_actor).second && senders_.size() > senders_max)
      return verdict::close;
  } else if (!node_.empty() && h.operation == monitor_message) {
    next_ = h.dest_actor == endpoint_ ? part::monitor : part::skipped;
  } else if (!node_.empty() && h.operation == down_message) {
    senders_.erase(h.source_actor);
    next_ = part::down;
  } else {
    return verdict::close;
  }
  payload_bytes_ = h.payload_len;
  if (payload_bytes_ == 0 ||
      payload_bytes_ > small_bytes_max + (next_ == part::requests ? client_batch_bytes_max : 0))
    return verdict::close;
  return next_ == part::skipped ? verdict::skip : verdict::pass;
}

client_frames::verdict client_frames::received(std::string_view bytes) {
  last_ = std::exchange(next_, part::header);
  switch (last_) {
  case part::header: return header(bytes);
  case part::handshake:
    if (node_.empty() && is_node_id(bytes) && bytes != server_) node_ = bytes;
    return pass_if(bytes == node_);
  case part::requests: return pass_if(is_requests(bytes));
  case part::monitor: return pass_if(bytes == node_ + server_);
  case part::down: return pass_if(is_down(bytes));
  case part::skipped: break;
  }
  return verdict::skip;
}

} // namespace troupe::net
