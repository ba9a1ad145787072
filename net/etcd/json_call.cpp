#include "net/etcd/json_call.hpp"

#include "formats/json/writer.hpp"
#include "net/etcd/translation/errors.hpp"
#include "net/etcd/translation/json_messages.hpp"

#include <array>

namespace troupe::net::etcd {

namespace {

/// How soon a call that waits, as for a lock, notices that its client has gone.
constexpr std::chrono::milliseconds client_poll{500};

struct http_status {
  unsigned code;
  std::string_view text;
};

http_status http_status_of(rpc_code code) {
  switch (code) {
  case rpc_code::ok: return {200, "OK"};
  case rpc_code::invalid_argument:
  case rpc_code::out_of_range: return {400, "Bad Request"};
  case rpc_code::unauthenticated: return {401, "Unauthorized"};
  case rpc_code::permission_denied: return {403, "Forbidden"};
  case rpc_code::not_found: return {404, "Not Found"};
  case rpc_code::cancelled: return {408, "Request Timeout"};
  case rpc_code::failed_precondition: return {412, "Precondition Failed"};
  case rpc_code::resource_exhausted: return {429, "Too Many Requests"};
  case rpc_code::unimplemented: return {501, "Not Implemented"};
  case rpc_code::unavailable: return {503, "Service Unavailable"};
  default: return {500, "Internal Server Error"};
  }
}

std::string stream_error_line(const rpc_status& status) {
  const auto http = http_status_of(status.code);
  auto line = json_object([&](json_writer& out) {
    out.member("error").object([&] {
      out.add("grpc_code", static_cast<unsigned>(status.code)).add("http_code", http.code);
      out.add("message", status.message).add("http_status", http.text);
    });
  });
  return line + '\n';
}

/// Returns a response as JSON, or as one line of a stream. Any thread may call it.
result<std::string> line_of(const std::string& message, const method_row& row) {
  auto json = json_of_message(message, *row.response);
  if (!json || !row.method.server_streams) return json;
  return json_object([&](json_writer& out) { out.add("result", json_raw{*json}); }) + '\n';
}

} // namespace

http_response json_response(unsigned status, std::string body) {
  return {status, "application/json", {}, std::move(body)};
}

http_response error_response(const rpc_status& status) {
  auto body = json_object([&](json_writer& out) {
    out.add("error", status.message)
        .add("message", status.message)
        .add("code", static_cast<unsigned>(status.code));
  });
  return json_response(http_status_of(status.code).code, std::move(body));
}

void json_call::start(std::unique_ptr<rpc_handler> handler, std::vector<std::string> requests) {
  handler_ = std::move(handler);
  requests_ = std::move(requests);
  if (row_.method.may_wait) watch_client();
  feed();
}

void json_call::feed() {
  while (!paused_ && !status_ && output_ != output::over && fed_ <= requests_.size()) {
    const auto next = fed_++;
    if (next < requests_.size())
      handler_->on_message(std::exchange(requests_[next], {}));
    else if (row_.method.client_streams)
      handler_->on_half_close();
  }
}

void json_call::pause_reading(bool paused) {
  if (std::exchange(paused_, paused) && !paused) feed_timer_ = front_.after({}, [this] { feed(); });
}

void json_call::send(std::string&& start, shared_bytes rest) {
  if (status_ || output_ == output::over) return;
  if (rest) start += *rest;
  if (converting_ == 0 && start.size() < frontend::large_answer_bytes) return add_line(line_of(start, row_));
  std::vector<message_piece> whole(1);
  whole.front().text = std::move(start);
  send_pieces(std::move(whole));
}

void json_call::send_pieces(std::vector<message_piece>&& pieces) {
  if (status_ || output_ == output::over) return;
  std::size_t bytes = 0;
  for (const auto& piece : pieces)
    bytes += piece.text.size() + piece.value.size();
  if (converting_ == 0 && bytes < frontend::large_answer_bytes)
    return rpc_call::send_pieces(std::move(pieces));
  ++converting_;
  const auto line = std::make_shared<result<std::string>>(std::string{});
  const auto convert = [line, &row = row_,
                        all = std::make_shared<std::vector<message_piece>>(std::move(pieces)), bytes] {
    std::string message;
    message.reserve(bytes);
    for (const auto& piece : std::exchange(*all, {}))
      message.append(piece.text).append(piece.value.view());
    *line = line_of(message, row);
  };
  front_.convert(conversion::rendering, "the answer to POST /v3/" + std::string{row_.json_path}, convert,
                 [this, line, alive = std::weak_ptr{alive_}, charge = front_.budget()->charge(bytes)] {
                   if (alive.expired() || output_ == output::over) return;
                   --converting_;
                   const bool has_ended = status_.has_value();
                   add_line(std::move(*line));
                   if (output_ == output::over) return;
                   if (has_ended && converting_ == 0) return send_status();
                   if (!status_ && !congested()) handler_->on_writable();
                 });
}

void json_call::add_line(result<std::string> line) {
  if (!line) {
    const rpc_status failed{rpc_code::internal, line.error().detail};
    return status_ ? static_cast<void>(status_ = failed) : finish(failed);
  }
  lines_.push_back(front_.budget()->share(*std::move(line)));
  if (row_.method.server_streams) write_next();
}

void json_call::finish(rpc_status status) {
  if (status_ || output_ == output::over) return;
  status_ = std::move(status);
  if (converting_ == 0) send_status();
}

void json_call::send_status() {
  if (output_ != output::not_begun) return write_next();
  const bool ok = status_->code == rpc_code::ok;
  auto response = ok ? json_response(200, {}) : error_response(*status_);
  if (ok && !lines_.empty()) response.body = std::move(lines_.front());
  if (!ok && row_.method.server_streams) response.body = stream_error_line(*status_);
  gateway_.respond(exchange_, std::move(response));
  close();
}

void json_call::write_next() {
  if (output_ == output::writing) return;
  if (lines_.empty()) {
    if (!status_ || converting_ != 0) return;
    gateway_.server(exchange_).end_stream(
        exchange_.token, status_->code == rpc_code::ok ? std::string{} : stream_error_line(*status_));
    return close();
  }
  http_body line{std::move(lines_.front())};
  lines_.pop_front();
  if (std::exchange(output_, output::writing) == output::idle)
    return gateway_.server(exchange_).stream(exchange_.token, std::move(line));
  auto head = json_response(200, {});
  head.body = std::move(line);
  if (!gateway_.begin_stream(exchange_, std::move(head), *this, 0)) close();
}

void json_call::on_stream_taken(std::uint64_t) {
  output_ = output::idle;
  const bool was_congested = congested();
  write_next();
  if (was_congested && !congested() && !status_) handler_->on_writable();
}

bool json_call::given_up() const {
  // Once the call has waited, any close ends it, as in watch_client().
  const bool has_waited = frontend::clock::now() - exchange_.since >= client_poll;
  const auto patience = has_waited ? std::chrono::milliseconds{0} : client_poll;
  return status_ || gateway_.server(exchange_).client_has_left(exchange_.token, patience);
}

void json_call::watch_client() {
  client_timer_ = front_.after(client_poll, [this] {
    if (output_ != output::not_begun) return;
    if (!gateway_.server(exchange_).client_has_closed(exchange_.token)) return watch_client();
    finish(errors::client_gone);
  });
}

void json_call::close() {
  if (std::exchange(output_, output::over) != output::over) over_();
}

} // namespace troupe::net::etcd
