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
  if (port_has_tls()) return shake_hands();
  serve();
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
  if (closed() || reading_ || read_ended_) return;
  if (!has_room()) {
    paused_ = true;
    return;
  }
  // The client is not late while the server does not read.
  if (std::exchange(paused_, false))
    read_deadline_ = std::max(read_deadline_, clock::now() + shared_.limits.header_timeout);
  const bool in_body = parser_ && parser_->is_header_done();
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
  if (lingering_) {
    if (ec) return close();
    input_.clear();
    return linger();
  }
  if (ec == asio::error::eof && !streaming()) {
    // A client may close its side and still read responses. An incomplete request gets none.
    read_ended_ = true;
    parser_.reset();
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
  if (parser_ && !request_waits()) acknowledge_now();
}

void http_connection::parse() {
  parsing_ = true;
  if (input_.size() > 0 || request_waits()) parsing_since_ = clock::now();
  if (its_turn()) dispatch();
  while (!closed() && !read_ended_ && input_.size() > 0 && has_room())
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
  if (!parser_) {
    input_.consume(empty_lines_before(input_.data()));
    if (input_.size() == 0) return false;
    parser_.emplace(shared_.budget->memory, host_);
    parser_->header_limit(static_cast<std::uint32_t>(limits.header_bytes_max));
    parser_->body_limit(limits.body_bytes_max);
    if (!shared_.uploads.path.empty()) parser_->expect_uploads(shared_.uploads);
    header_bytes_ = 0;
    if (!surplus()) read_deadline_ = parsing_since_ + limits.header_timeout;
  }
  const bool header_was_done = parser_->is_header_done();
  error_code ec;
  const auto used = parser_->put(input_.data(), ec);
  input_.consume(used);
  const bool more = ec == http::error::need_more;
  if (ec && !more) {
    refuse_parse_error(ec);
    return false;
  }
  if (!parser_->is_header_done()) {
    // The limit of the parser applies only to the bytes since the last complete line.
    header_bytes_ += used;
    if (header_bytes_ + input_.size() > limits.header_bytes_max)
      refuse_parse_error(http::error::header_limit);
    return false;
  }
  if (surplus()) {
    refuse_surplus();
    return false;
  }
  if (!header_was_done && parser_->is_upload() && !parser_->is_done()) {
    ask_for_admission();
    return !read_ended_;
  }
  if (!header_was_done) expect_body();
  if (parser_->is_done()) {
    if (!its_turn()) return false;
    dispatch();
    return true;
  }
  // Only the header of a chunk can remain unparsed, and no valid one is this long.
  if (more && input_.size() >= limits.header_bytes_max) refuse_parse_error(http::error::bad_chunk);
  return !more && !read_ended_;
}

void http_connection::expect_body() {
  const auto length = parser_->content_length();
  read_deadline_ = parsing_since_ + allowance(shared_.limits.body_timeout, shared_.limits.slowest_pace,
                                              length ? *length : body_bytes_max());
  if (!parser_->expects_continue() || parser_->is_done() || parser_->http10()) return;
  slot interim;
  interim.ready = true;
  interim.interim = true;
  pipeline_.push_back(std::move(interim));
}

void http_connection::dispatch() {
  auto& counters = shared_.counters;
  const request_token token{id(), front_sequence_ + pipeline_.size(), parser_->release_charge()};
  auto& next = pipeline_.emplace_back();
  next.head = parser_->request().method == http_method::head;
  next.http10 = parser_->http10();
  next.resumed_event = resumed_event();
  if (const auto origin = parser_->cors_origin(); !origin.empty()) next.cors_origin = origin;
  const bool preflight = parser_->is_preflight();
  if (!parser_->keep_alive()) read_ended_ = true;
  auto request = std::move(parser_->request());
  parser_.reset();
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
  shared_.handler.on_request(std::move(request), token);
}

std::optional<std::uint64_t> http_connection::resumed_event() const {
  if (!parser_ || !parser_->request().last_event_id) return std::nullopt;
  return shared_.handler.resumed_event(parser_->request());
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
  if (parser_) last.cors_origin = parser_->cors_origin();
  respond(last, std::move(response));
  parser_.reset();
  read_ended_ = true;
  pipeline_.push_back(std::move(last));
}

void http_connection::refuse_parse_error(error_code ec) {
  if (const auto* kind = parser_->refusal()) {
    if (kind->status == 503) return refuse(unavailable(*kind, parser_->refusal_detail(), 1'000));
    return refuse(problem(*kind, parser_->refusal_detail()));
  }
  if (ec == http::error::header_limit)
    return refuse(problem(problems::headers_too_large, "the request line and headers exceed the limit of " +
                                                           std::to_string(shared_.limits.header_bytes_max) +
                                                           " bytes"));
  if (ec == http::error::body_limit) {
    const auto limit = body_bytes_max();
    const auto length = parser_->declared_length();
    return refuse(problem(problems::too_large, length > 0 ? describe_excess("the body", length, limit)
                                                          : "the chunks of the body exceed the limit of " +
                                                                std::to_string(limit) + " bytes"));
  }
  refuse(problem(problems::malformed_request, "this is not HTTP/1.1: " + ec.message()));
}

void http_connection::complete(std::uint64_t sequence, http_response&& response) {
  auto& done = slot_of(sequence);
  order_.answered();
  respond(done, std::move(response));
  done.counted = true;
  count_unwritten(done.response.body.size());
  flush_soon();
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
  if (closed() || writing_ || lingering_ || !writable()) return;
  gather();
  write_gathered();
}

void http_connection::gather() {
  text_.clear();
  segments_.clear();
  gathered_bytes_ = 0;
  while (writable() && gathered_bytes_ + text_.size() < gather_bytes_max) {
    auto& next = pipeline_.front();
    if (next.interim)
      text_ += "HTTP/1.1 100 Continue\r\n\r\n";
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
  if (response.close) read_ended_ = true;
  append_head_of(next, body_framing::length);
  if (next.counted) writing_bytes_ += response.body.size();
  if (next.head) return;
  if (response.body.size() <= copy_bytes_max)
    text_ += response.body.view();
  else
    append_body(std::move(response.body));
}

void http_connection::append_head_of(slot& next, body_framing framing) {
  const bool last = read_ended_ && pipeline_.size() == 1;
  const auto header = last || framing == body_framing::connection ? connection_header::close
                      : next.http10                               ? connection_header::keep_alive
                                                                  : connection_header::none;
  shared_.hosts.cors.append_headers(next.response.headers, next.cors_origin);
  append_head(text_, next.response, header, shared_.date_header, framing, shared_.handler.common_headers());
}

/// Appends the rest of text_ and then `body` to what is written next, without a copy.
void http_connection::append_body(http_body&& body) {
  const auto begin = segments_.empty() ? 0 : segments_.back().text_end;
  gathered_bytes_ += body.size();
  if (begin < text_.size() || body.size() > 0) segments_.push_back({begin, text_.size(), std::move(body)});
}

void http_connection::write_gathered() {
  buffers_.clear();
  std::size_t bytes = 0;
  for (auto& part : segments_) {
    if (part.text_begin < part.text_end)
      buffers_.emplace_back(text_.data() + part.text_begin, part.text_end - part.text_begin);
    if (part.body.size() > 0) buffers_.emplace_back(part.body.view().data(), part.body.size());
  }
  if (const auto rest = segments_.empty() ? 0 : segments_.back().text_end; rest < text_.size())
    buffers_.emplace_back(text_.data() + rest, text_.size() - rest);
  for (auto& buffer : buffers_)
    bytes += buffer.size();
  writing_ = true;
  write_allowance_ = allowance(shared_.limits.write_timeout, shared_.limits.slowest_pace, bytes);
  write_deadline_.reset();
  write(buffers_, [this, self = shared_from_this()](error_code ec, std::size_t) { on_written(ec); });
}

void http_connection::on_written(error_code ec) {
  writing_ = false;
  if (closed()) return;
  discount_unwritten(std::exchange(writing_bytes_, 0));
  if (ec) return close();
  segments_.clear();
  if (text_.capacity() > 2 * copy_bytes_max) std::string{}.swap(text_); // assignment would keep the memory
  if (streaming()) return on_part_written();
  if (ends_after_stream_ || (pipeline_.empty() && read_ended_)) return linger();
  if (pipeline_.empty() && !parser_) read_deadline_ = clock::now() + shared_.limits.idle_timeout;
  parse();
}

/// Closes the sending side and reads until the client closes the connection.
void http_connection::linger() {
  if (!lingering_) {
    lingering_ = true;
    finish_sending();
    read_deadline_ = clock::now() + shared_.limits.linger_timeout;
    input_.clear();
  }
  if (!reading_) read_at_most(read_bytes);
}

void http_connection::check_deadlines(clock::time_point now) {
  if (closed()) return;
  if (writing_ && !write_deadline_) write_deadline_ = now + write_allowance_;
  if ((writing_ && now >= *write_deadline_) || (handshaking_ && now >= read_deadline_)) {
    count_timeout();
    return close();
  }
  if (!reading_ || now < read_deadline_) return;
  if (lingering_) return close();
  if (surplus() && !read_ended_) {
    refuse_surplus();
    return flush();
  }
  if (parser_) {
    count_timeout();
    refuse(problem(problems::request_timeout, "the rest of the request did not come in time"));
    return flush();
  }
  if (!pipeline_.empty() || writing_ || read_ended_) return;
  count_timeout();
  close();
}

void http_connection::drain() {
  read_ended_ = true;
  parser_.reset();
  abandon_streams();
  if (handshaking_ || (pipeline_.empty() && !writing_)) return close();
  flush();
}

void http_connection::close() {
  if (closed()) return;
  parser_.reset();
  discount_unwritten(unwritten_bytes_);
  close_socket(writing_);
  abandon_streams();
}

} // namespace troupe::net
