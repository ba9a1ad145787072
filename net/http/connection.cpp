#include "net/http/connection.hpp"

#include "base/excess.hpp"
#include "net/http/reconnection.hpp"
#include "net/http/wire.hpp"

#include <boost/beast/http/error.hpp>

#include <algorithm>

namespace troupe::net {

namespace asio = boost::asio;
namespace http = boost::beast::http;

namespace {

constexpr std::size_t read_bytes = 16 * 1024;
/// Larger reads save system calls while a body arrives.
constexpr std::size_t read_body_bytes = 64 * 1024;
/// One write collects ready responses until it has this many bytes.
constexpr std::size_t gather_bytes_max = 1024 * 1024;

std::chrono::milliseconds allowance(std::chrono::milliseconds base, std::size_t pace, std::uint64_t bytes) {
  return base + std::chrono::milliseconds{bytes * 1000 / pace};
}

/// Some clients send a line end after a body, and a server should ignore it (RFC 9112 §2.2).
std::size_t empty_lines_before(asio::const_buffer input) {
  const std::string_view text{static_cast<const char*>(input.data()), input.size()};
  return std::min(text.find_first_not_of("\r\n"), text.size());
}

} // namespace

http_connection::http_connection(server_shared& shared, accepted_socket&& accepted)
    : connection(std::move(accepted)), shared_(shared),
      // A whole header must fit. Bodies do not: the parser removes their bytes after each read.
      input_(shared.limits.header_bytes_max + read_body_bytes) {}

void http_connection::start() {
  if (!port_has_tls()) return serve();
  phase_.emplace<in_handshake>();
  read_deadline_ = clock::now() + shared_.limits.header_timeout;
  handshake([this, self = shared_from_this()](error_code ec) { on_handshake(ec); });
}

void http_connection::on_handshake(error_code ec) {
  if (closed()) return;
  phase_.emplace<between_requests>();
  if (!ec) return serve();
  if (ec == asio::error::eof) return close(); // as a probe of the port does
  // The client has to get OpenSSL's alert, which says what is wrong.
  if (ec != boost::system::errc::wrong_protocol_type) return linger();
  pipeline_.clear();
  refuse(problem(problems::tls_required, "this port speaks TLS: write https:// in place of http://"));
  flush();
}

void http_connection::serve() {
  // The form of the refusal depends on the request, but the place is needed for other refusals.
  read_deadline_ = clock::now() + (surplus() ? shared_.limits.linger_timeout : shared_.limits.idle_timeout);
  const auto received = take_received();
  if (received.empty()) return read();
  input_.commit(asio::buffer_copy(input_.prepare(received.size()), asio::buffer(received)));
  parse();
}

void http_connection::read() {
  if (closed() || reading_ || reads_no_more()) return;
  if (!has_room()) {
    paused_ = true;
    return;
  }
  // The client is not late while the server does not read.
  if (std::exchange(paused_, false))
    read_deadline_ = std::max(read_deadline_, clock::now() + shared_.limits.header_timeout);
  const bool in_body = parser() && parser()->is_header_done();
  read_at_most(std::min(in_body ? read_body_bytes : read_bytes, input_.max_size() - input_.size()));
}

void http_connection::read_at_most(std::size_t bytes_max) {
  reading_ = true;
  read_some(input_.prepare(bytes_max),
            [this, self = shared_from_this()](error_code ec, std::size_t bytes) { on_read(ec, bytes); });
}

void http_connection::on_read(error_code ec, std::size_t bytes) {
  reading_ = false;
  if (closed()) return;
  if (is<lingering>()) {
    if (ec) return close();
    input_.clear();
    return linger();
  }
  if (ec == asio::error::eof && !streaming()) {
    // A client may close its side and still read responses. An incomplete request gets none.
    end_reading();
    if (pipeline_.empty() && !writing_) close();
    return;
  }
  // stop_reading() aborts a read.
  if (ec && ec != asio::error::operation_aborted) return close();
  input_.commit(bytes);
  if (streaming()) return stop_reading();
  parse();
  // A client with Nagle's algorithm holds back the rest of its request until this part is acknowledged, which
  // Linux delays by 40 ms in the hope of an answer.
  if (parser() && !request_waits()) acknowledge_now();
}

void http_connection::parse() {
  parsing_ = true;
  if (input_.size() > 0 || request_waits()) parsing_since_ = clock::now();
  if (its_turn()) dispatch();
  while (!closed() && !reads_no_more() && input_.size() > 0 && has_room())
    if (!parse_some()) break;
  parsing_ = false;
  // Whole requests may be left in the input. They are parsed after the write, before anything more is read.
  const bool stalled = !has_room();
  flush();
  if (stalled)
    paused_ = true;
  else
    read();
}

bool http_connection::parse_some() {
  const auto& limits = shared_.limits;
  if (!parser()) {
    input_.consume(empty_lines_before(input_.data()));
    if (input_.size() == 0) return false;
    phase_.emplace<in_request>(shared_.budget->memory, host_);
    parser()->request().guard = guard();
    parser()->header_limit(static_cast<std::uint32_t>(limits.header_bytes_max));
    parser()->body_limit(limits.body_bytes_max);
    if (!shared_.uploads.path.empty()) parser()->expect_uploads(shared_.uploads);
    if (!surplus()) read_deadline_ = parsing_since_ + limits.header_timeout;
  }
  const bool header_was_done = parser()->is_header_done();
  error_code ec;
  const auto used = parser()->put(input_.data(), ec);
  input_.consume(used);
  const bool more = ec == http::error::need_more;
  if (ec && !more) {
    refuse_parse_error(ec);
    return false;
  }
  if (!parser()->is_header_done()) {
    // The limit of the parser applies only to the bytes since the last complete line.
    parser()->header_bytes += used;
    if (parser()->header_bytes + input_.size() > limits.header_bytes_max)
      refuse_parse_error(http::error::header_limit);
    return false;
  }
  if (surplus()) {
    refuse_surplus();
    return false;
  }
  if (!header_was_done && parser()->is_upload() && !parser()->is_done()) {
    parser()->awaits_admission = true;
    // The handler may answer at once, and so end the parser.
    const auto header = parser()->request();
    shared_.handler.on_upload(header, parser()->declared_length(), id());
    return !reads_no_more();
  }
  if (!header_was_done) expect_body();
  if (parser()->is_done()) {
    if (!its_turn()) return false;
    dispatch();
    return true;
  }
  // Only the header of a chunk can remain unparsed, and no valid one is this long.
  if (more && input_.size() >= limits.header_bytes_max) refuse_parse_error(http::error::bad_chunk);
  return !more && !reads_no_more();
}

void http_connection::expect_body() {
  const auto length = parser()->content_length();
  read_deadline_ = parsing_since_ + allowance(shared_.limits.body_timeout, shared_.limits.slowest_pace,
                                              length ? *length : body_bytes_max());
  if (!parser()->expects_continue() || parser()->is_done() || parser()->http10()) return;
  slot interim;
  interim.ready = true;
  interim.interim = true;
  pipeline_.push_back(std::move(interim));
}

void http_connection::admit(std::shared_ptr<const void> share) {
  if (!awaits_admission()) return;
  parser()->awaits_admission = false;
  parser()->admit(std::move(share));
  parsing_since_ = clock::now();
  expect_body();
  if (!parsing_) parse();
}

void http_connection::turn_away(http_response&& response) {
  if (!awaits_admission()) return;
  end_with(std::move(response));
  flush_soon();
}

void http_connection::dispatch() {
  auto& counters = shared_.counters;
  const request_token token{id(), front_sequence_ + pipeline_.size(), parser()->release_charge()};
  auto& next = pipeline_.emplace_back();
  next.head = parser()->request().method == http_method::head;
  next.http10 = parser()->http10();
  next.resumed_event = resumed_event();
  if (const auto origin = parser()->cors_origin(); !origin.empty()) next.cors_origin = origin;
  const bool preflight = parser()->is_preflight();
  auto request = std::move(parser()->request());
  if (parser()->keep_alive())
    phase_.emplace<between_requests>();
  else
    end_reading();
  read_deadline_ = parsing_since_ + shared_.limits.idle_timeout;
  // Release the memory of a large body, because the connection may stay idle.
  if (input_.size() == 0 && input_.capacity() > 2 * read_bytes) input_.shrink_to_fit();
  // A browser would hide the refusal of a preflight from the page.
  const bool overloaded = !preflight && counters.in_flight >= shared_.budget->in_flight_max;
  if (preflight) respond(next, preflight_response());
  if (overloaded) {
    ++counters.overloaded;
    respond(next, unavailable(problems::overloaded,
                              "too many requests are open on this node; nothing was applied", 1'000));
  }
  if (overloaded || preflight) {
    shared_.budget->memory.used -= token.charge;
    return;
  }
  ++counters.in_flight;
  order_.started(!is_safe(request.method));
  if (pipeline_.size() > 1 && is_safe(request.method) && request.body.empty())
    next.again = std::make_unique<http_request>(request);
  shared_.handler.on_request(std::move(request), token);
}

std::optional<std::uint64_t> http_connection::resumed_event() const {
  if (!parser() || !parser()->request().last_event_id) return std::nullopt;
  return shared_.handler.resumed_event(parser()->request());
}

void http_connection::respond(slot& to, http_response&& response) {
  to.ready = true;
  if (to.resumed_event && is_temporary_refusal(response))
    to.response = reconnect_later(response, *to.resumed_event);
  else
    to.response = std::move(response);
}

void http_connection::refuse_surplus() {
  refuse(unavailable(problems::overloaded, "too many connections are open on this node", 1'000));
}

void http_connection::refuse(http_response&& response) {
  ++shared_.counters.bad;
  end_with(std::move(response));
}

void http_connection::end_with(http_response&& response) {
  slot last;
  last.resumed_event = resumed_event();
  if (parser()) last.cors_origin = parser()->cors_origin();
  respond(last, std::move(response));
  end_reading();
  pipeline_.push_back(std::move(last));
}

void http_connection::refuse_parse_error(error_code ec) {
  if (const auto* kind = parser()->refusal()) {
    if (kind->status == 503) return refuse(unavailable(*kind, parser()->refusal_detail(), 1'000));
    return refuse(problem(*kind, parser()->refusal_detail()));
  }
  if (ec == http::error::header_limit)
    return refuse(problem(problems::headers_too_large, "the request line and headers exceed the limit of " +
                                                           std::to_string(shared_.limits.header_bytes_max) +
                                                           " bytes"));
  if (ec == http::error::body_limit) {
    const auto limit = body_bytes_max();
    const auto length = parser()->declared_length();
    return refuse(problem(problems::too_large, length > 0 ? describe_excess("the body", length, limit)
                                                          : "the chunks of the body exceed the limit of " +
                                                                std::to_string(limit) + " bytes"));
  }
  refuse(problem(problems::malformed_request, "this is not HTTP/1.1: " + ec.message()));
}

void http_connection::complete(std::uint64_t sequence, http_response&& response) {
  auto& done = slot_of(sequence);
  if (done.again && sequence != front_sequence_ && response.body.size() > memory_budget::small_answer &&
      unwritten_bytes_ >= shared_.limits.unwritten_bytes_max) {
    done.dropped_bytes = response.body.size();
    ++dropped_;
    return;
  }
  order_.answered();
  respond(done, std::move(response));
  done.counted = true;
  count_unwritten(done.response.body.size());
  flush_soon();
}

void http_connection::repeat_dropped() {
  auto expected = unwritten_bytes_;
  for (std::size_t place = 0; dropped_ > 0 && place < pipeline_.size(); ++place) {
    auto& one = pipeline_[place];
    if (one.ready || one.dropped_bytes == 0) continue;
    if (place > 0 && expected >= shared_.limits.unwritten_bytes_max) return;
    expected += one.dropped_bytes;
    const auto request = std::move(one.again);
    if (!request) continue; // It runs already.
    --dropped_;
    ++shared_.counters.in_flight;
    shared_.handler.on_request(std::move(*request), {id(), front_sequence_ + place});
  }
}

void http_connection::flush_soon() {
  // parse() and on_written() call flush() themselves.
  if (parsing_) return;
  if ((!writable() || writing_) && !its_turn()) return;
  proceed_later();
}

void http_connection::count_unwritten(std::size_t bytes) {
  unwritten_bytes_ += bytes;
  shared_.budget->memory.used += bytes;
}

void http_connection::discount_unwritten(std::size_t bytes) {
  unwritten_bytes_ -= bytes;
  shared_.budget->memory.used -= bytes;
}

void http_connection::proceed() {
  if (its_turn()) return parse();
  flush();
}

void http_connection::flush() {
  if (closed() || writing_ || is<lingering>() || !writable()) return;
  gather();
  writing_ = {allowance(shared_.limits.write_timeout, shared_.limits.slowest_pace, output_.bytes()),
              std::nullopt};
  write(output_.buffers(), [this, self = shared_from_this()](error_code ec, std::size_t) { on_written(ec); });
}

void http_connection::gather() {
  while (writable() && output_.bytes() < gather_bytes_max) {
    auto& next = pipeline_.front();
    if (next.interim)
      output_.text() += "HTTP/1.1 100 Continue\r\n\r\n";
    else if (next.stream)
      gather_part(next);
    else
      gather_response(next);
    if (next.begun) break; // the responses behind a stream wait for its end
    pipeline_.pop_front();
    ++front_sequence_;
  }
}

void http_connection::gather_response(slot& next) {
  auto& response = next.response;
  if (response.close) end_reading();
  append_head_of(next, body_framing::length);
  if (next.counted) writing_bytes_ += response.body.size();
  if (!next.head) output_.append(std::move(response.body));
}

void http_connection::append_head_of(slot& next, body_framing framing) {
  const bool last = reads_no_more() && pipeline_.size() == 1;
  const auto header = last || framing == body_framing::connection ? connection_header::close
                      : next.http10                               ? connection_header::keep_alive
                                                                  : connection_header::none;
  shared_.hosts.cors.append_headers(next.response.headers, next.cors_origin);
  append_head(output_.text(), next.response, header, shared_.date_header, framing,
              shared_.handler.common_headers());
}

void http_connection::on_written(error_code ec) {
  writing_.reset();
  if (closed()) return;
  discount_unwritten(std::exchange(writing_bytes_, 0));
  if (ec) return close();
  output_.clear(!streaming()); // a stream may be silent for long
  if (streaming()) return on_part_written();
  if (ends_after_stream_ || (pipeline_.empty() && reads_no_more())) return linger();
  if (pipeline_.empty() && !parser()) read_deadline_ = clock::now() + shared_.limits.idle_timeout;
  repeat_dropped();
  parse();
}

/// Closes the sending side and reads until the client closes the connection.
void http_connection::linger() {
  if (!is<lingering>()) {
    phase_.emplace<lingering>();
    finish_sending();
    read_deadline_ = clock::now() + shared_.limits.linger_timeout;
    input_.clear();
  }
  if (!reading_) read_at_most(read_bytes);
}

void http_connection::check_deadlines(clock::time_point now) {
  if (closed()) return;
  if (writing_ && !writing_->deadline) writing_->deadline = now + writing_->allowance;
  if ((writing_ && now >= *writing_->deadline) || (is<in_handshake>() && now >= read_deadline_)) {
    count_timeout();
    return close();
  }
  if (!reading_ || now < read_deadline_) return;
  if (is<lingering>()) return close();
  if (surplus() && !reads_no_more()) {
    refuse_surplus();
    return flush();
  }
  if (parser()) {
    count_timeout();
    refuse(problem(problems::request_timeout, "the rest of the request did not come in time"));
    return flush();
  }
  if (!pipeline_.empty() || writing_ || reads_no_more()) return;
  count_timeout();
  close();
}

void http_connection::drain() {
  if (is<in_handshake>()) return close();
  end_reading();
  abandon_streams();
  if (pipeline_.empty() && !writing_) return close();
  flush();
}

void http_connection::close() {
  if (closed()) return;
  end_reading();
  discount_unwritten(unwritten_bytes_);
  close_socket(writing_.has_value());
  abandon_streams();
}

} // namespace troupe::net
