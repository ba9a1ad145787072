// The part of a connection that sends streams (net/http/server.hpp).

#include "net/http/connection.hpp"

namespace troupe::net {

namespace asio = boost::asio;

bool http_connection::begin_stream(std::uint64_t sequence, http_response&& first, std::uint64_t id,
                                   http_stream_handler& writer) {
  auto& begins = slot_of(sequence);
  order_.answered();
  begins.response = std::move(first);
  begins.stream = begins.ready = true;
  begins.stream_id = id;
  begins.writer = &writer;
  begins.open = !begins.head && !shared_.draining;
  if (begins.open) ++shared_.counters.in_flight; // until the responses before it are written
  flush_soon();
  return begins.open;
}

void http_connection::stream(std::uint64_t sequence, http_body&& part, bool last) {
  auto& next = slot_of(sequence);
  next.response.body = std::move(part);
  next.ready = true;
  if (last) {
    next.open = false;
    --shared_.counters.streams;
  }
  flush_soon();
}

/// Appends the next part, with the head before the first one and the end behind the last one.
void http_connection::gather_part(slot& next) {
  const auto framing = next.http10 ? body_framing::connection : body_framing::chunks;
  const bool first = !next.begun;
  if (first) append_head_of(next, framing);
  next.begun = next.open;
  next.ready = false;
  if (framing == body_framing::connection) ends_after_stream_ = true;
  if (next.head) return;
  auto part = std::exchange(next.response.body, {});
  const bool chunk = framing == body_framing::chunks && part.size() > 0;
  if (chunk) append_chunk_size(output_.text(), part.size());
  // With TLS each piece of a write is a record and a system call of its own.
  output_.append(std::move(part), encrypted());
  if (chunk) output_.text() += "\r\n";
  if (!next.open && framing == body_framing::chunks) output_.text() += last_chunk;
  if (!first || !next.open) return;
  --shared_.counters.in_flight;
  ++shared_.counters.streams;
  stop_reading();
}

void http_connection::on_part_written() {
  if (writable()) return flush(); // the server drains
  pipeline_.front().writer->on_stream_taken(pipeline_.front().stream_id);
}

/// Releases the memory for input. Requests behind a stream stay with the system until it has ended.
void http_connection::stop_reading() {
  paused_ = true;
  if (reading_) return cancel(); // goes on in on_read()
  input_.shrink_to_fit();
  watch_client();
}

/// Closes the connection when the client does. This is not noticed behind a further request, but then the
/// next part cannot be written.
void http_connection::watch_client() {
  if (watching_) return;
  watching_ = true;
  peek([this, self = shared_from_this()](error_code ec, std::size_t) { on_watched(ec); });
}

void http_connection::on_watched(error_code ec) {
  watching_ = false;
  if (closed() || !ec || !streaming()) return;
  if (ec != asio::error::operation_aborted) return close();
  // stop_reading() has aborted a read, and with it the watch that an earlier stream has left.
  if (!reading_) watch_client();
}

/// Tells the handler that it can no longer write to its streams.
void http_connection::abandon_streams() {
  for (auto& each : pipeline_) {
    if (!each.open) continue;
    each.open = false;
    each.ready = true;
    --(each.begun ? shared_.counters.streams : shared_.counters.in_flight);
    each.writer->on_stream_ended(each.stream_id);
  }
}

} // namespace troupe::net
