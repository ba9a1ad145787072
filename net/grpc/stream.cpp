#include "net/grpc/stream.hpp"

#include "net/grpc/framing.hpp"
#include "net/grpc/inflate.hpp"

namespace troupe::net {

namespace {

/// Before each message: whether it is compressed, and its size.
constexpr std::size_t message_prefix_bytes = 5;
/// So much of a request is accepted even while the memory is full, so that leases can be renewed.
constexpr std::size_t small_request_bytes = 1'024;

rpc_status cut_off_message() {
  return {rpc_code::internal, "the request ended before its message was complete"};
}

rpc_status no_memory_for_request() {
  return {rpc_code::unavailable, "the memory for requests and responses in flight is used up"};
}

rpc_status not_inflated(const error& why) {
  if (why.code == errc::too_large) return {rpc_code::resource_exhausted, why.detail};
  return {why.code == errc::unavailable ? rpc_code::unavailable : rpc_code::internal, why.detail};
}

} // namespace

grpc_stream::grpc_stream(grpc_link& link, std::int32_t id)
    : link_(link), id_(id), output_(link.context.memory) {
  head_.method = link.context.methods.size();
  head_.metadata.received = link.now;
  ++link.context.calls;
}

grpc_stream::~grpc_stream() {
  end_call();
  --link_.context.calls;
}

void grpc_stream::on_header(std::string_view name, std::string_view value) {
  if (head_.bytes == 0) head_.metadata.from.guard = link_.client.client_guard();
  head_.metadata.from.guard.note_header(name);
  head_.bytes += name.size() + value.size() + 32;
  if (head_.bytes <= link_.context.limits.header_bytes_max) head_.add(name, value, link_.context.methods);
}

std::optional<rpc_status> grpc_stream::refusal_of_head() const {
  const auto& context = link_.context;
  if (const auto most = context.limits.header_bytes_max; head_.bytes > most)
    return rpc_status{rpc_code::resource_exhausted,
                      "the metadata of a call has at most " + std::to_string(most) + " bytes"};
  if (is_plain()) return rpc_status{rpc_code::invalid_argument};
  if (head_.bad_timeout) return rpc_status{rpc_code::internal, "grpc-timeout is malformed"};
  if (head_.method == context.methods.size())
    return context.service.unknown_method(head_.unknown_path.substr(0, 200));
  if (context.calls > grpc_limits::calls_max)
    return rpc_status{rpc_code::unavailable, "too many calls are open on this node; nothing was applied"};
  return std::nullopt;
}

void grpc_stream::on_headers_end() {
  begun_ = true;
  if (status_) return;
  // The fields that would tell may have been skipped.
  if (head_.bytes > link_.context.limits.header_bytes_max) head_.is_grpc = head_.is_post = true;
  if (head_.bytes == 0) head_.metadata.from.guard = link_.client.client_guard();
  if (!head_.metadata.from.token) head_.metadata.from.certified_name = link_.client.certified_name();
  if (is_plain() && link_.context.pages) return serve_page();
  if (!is_plain()) link_.context.on_begun(head_.method);
  if (auto why = refusal_of_head()) {
    if (is_plain() && !head_.is_head) output_.push_text(link_.context.advice + "\n");
    return finish(*std::move(why));
  }
  if (method().client_streams) handler_ = link_.context.service.open(head_.method, *this);
}

void grpc_stream::serve_page() {
  needs_http1_ = !head_.is_get && !head_.is_head;
  if (needs_http1_) return abandon({rpc_code::invalid_argument});
  awaits_page_ = std::make_shared<bool>();
  link_.context.pages(head_.unknown_path, head_.metadata.from,
                      [this, alive = std::weak_ptr{awaits_page_}](plain_page page) {
                        if (alive.expired() || status_) return;
                        page_ = std::move(page);
                        auto body = std::exchange(page_.body, {});
                        if (!head_.is_head && !body.empty()) output_.push_text(std::move(body));
                        finish({});
                      });
}

void grpc_stream::on_data(std::string_view bytes) {
  window_used_ += bytes.size();
  if (status_ || is_plain()) return;
  link_.context.received_bytes += bytes.size();
  auto& memory = link_.context.memory;
  if (charge_ + bytes.size() <= small_request_bytes)
    memory.used += bytes.size();
  else if (!memory.reserve(bytes.size(), charge_))
    return finish(no_memory_for_request());
  charge_ += bytes.size();
  request_bytes_ += bytes.size();
  input_ += bytes;
  if (method().client_streams)
    deliver_each();
  else
    deliver_single();
}

void grpc_stream::on_request_end() {
  request_ended_ = true;
  if (status_ || is_plain()) return;
  if (method().client_streams)
    deliver_each();
  else
    deliver_single();
}

std::optional<std::string_view> grpc_stream::next_message() {
  const auto bytes = unread();
  if (bytes.size() < message_prefix_bytes) return std::nullopt;
  const std::size_t size = big_endian_number(bytes.substr(1, 4));
  if (bytes[0] != 0 && !head_.inflatable)
    finish({rpc_code::unimplemented, "this compression is not supported; use gzip, or turn compression off"});
  else if (const auto most = link_.context.service.message_bytes_max(); size > most)
    finish(message_too_large(size, most));
  if (status_ || bytes.size() - message_prefix_bytes < size) return std::nullopt;
  return bytes.substr(message_prefix_bytes, size);
}

std::size_t grpc_stream::deliver(std::string_view message, bool compressed) {
  if (!compressed) {
    handler_->on_message(message);
    return 0;
  }
  const auto inflated = inflate_message(message, link_.context.service.message_bytes_max());
  if (!inflated) {
    finish(not_inflated(inflated.error()));
    return 0;
  }
  const auto bytes = inflated->size() <= small_request_bytes ? 0 : inflated->size();
  if (bytes > 0 && !link_.context.memory.reserve(bytes, charge_)) {
    finish(no_memory_for_request());
    return 0;
  }
  charge_ += bytes;
  handler_->on_message(*inflated);
  return bytes;
}

void grpc_stream::deliver_single() {
  const auto message = next_message();
  if (message && message_prefix_bytes + message->size() < input_.size())
    return finish({rpc_code::internal, "this method takes one message, and the request has more"});
  if (!request_ended_) return;
  if (!message) return finish(cut_off_message());
  handler_ = link_.context.service.open(head_.method, *this);
  deliver(*message, unread()[0] != 0);
  // Its charge stays: the node holds a copy until it answers.
  drop_input();
}

void grpc_stream::deliver_each() {
  while (!status_ && !holds_input()) {
    const auto message = next_message();
    if (!message) break;
    const auto bytes = message_prefix_bytes + message->size();
    const bool compressed = unread()[0] != 0;
    read_ += bytes;
    unfinished_since_.reset();
    discount_input(bytes + deliver(*message, compressed));
  }
  if (unread().empty())
    drop_input();
  else if (2 * read_ > input_.size())
    input_ = input_.substr(std::exchange(read_, 0));
  if (status_ || holds_input() || !request_ended_ || std::exchange(told_request_end_, true)) return;
  if (!input_.empty()) return finish(cut_off_message());
  handler_->on_half_close();
}

void grpc_stream::drop_input() {
  std::string{}.swap(input_);
  read_ = 0;
}

void grpc_stream::discount_input(std::size_t bytes) {
  charge_ -= bytes;
  link_.context.memory.used -= bytes;
}

bool grpc_stream::admit_output(std::size_t bytes) {
  if (bytes > INT32_MAX)
    finish({rpc_code::resource_exhausted, "the response is larger than the 2 GiB that gRPC can carry"});
  if (status_) return false;
  answer_bytes_ += bytes;
  link_.context.sent_bytes += bytes;
  return true;
}

void grpc_stream::on_queued() {
  congested_ = congested_ || output_.bytes() >= grpc_limits::congestion_bytes || link_.context.memory.full();
  touch();
}

void grpc_stream::send(std::string&& start, shared_bytes rest) {
  if (!admit_output(start.size() + (rest ? rest->size() : 0))) return;
  output_.push_message(std::move(start), std::move(rest));
  on_queued();
}

void grpc_stream::send_pieces(std::vector<message_piece>&& pieces) {
  std::size_t bytes = 0;
  for (const auto& piece : pieces)
    bytes += piece.bytes();
  if (!admit_output(bytes)) return;
  output_.push_message(std::move(pieces), static_cast<std::uint32_t>(bytes));
  on_queued();
}

void grpc_stream::finish(rpc_status status) {
  if (status_) return;
  status_ = std::move(status);
  touch();
}

void grpc_stream::pause_reading(bool paused) {
  if (std::exchange(paused_, paused) && !paused) touch();
}

void grpc_stream::touch() {
  if (std::exchange(touched_, true)) return;
  link_.touched.push_back(id_);
  link_.client.wake();
}

void grpc_stream::take_output(std::size_t count, std::string& out) {
  output_.take(count, out);
  stalled_since_.reset();
  const auto low_water = link_.context.memory.full() ? 0 : grpc_limits::congestion_bytes / 2;
  if (!congested_ || status_ || output_.bytes() > low_water) return;
  congested_ = false;
  became_writable_ = true;
  touch();
}

void grpc_stream::advance() {
  touched_ = false;
  // The client's messages come first, or a busy stream would never hear them.
  if (!status_ && handler_ && method().client_streams) deliver_each();
  if (!status_ && !congested_ && std::exchange(became_writable_, false)) handler_->on_writable();
  if (status_) end_call();
}

void grpc_stream::end_call() {
  if (std::exchange(ended_, true)) return;
  if (!status_) status_ = rpc_status{rpc_code::cancelled};
  handler_.reset();
  drop_input();
  discount_input(charge_);
  if (is_plain()) return;
  link_.context.on_ended(
      {head_.method, status_->code, request_bytes_, answer_bytes_, link_.now - head_.metadata.received});
}

void grpc_stream::abandon(rpc_status why) {
  abandoned_ = true;
  output_.clear();
  finish(std::move(why));
  touch();
}

void grpc_stream::check_deadlines() {
  using std::chrono::milliseconds;
  const auto& limits = link_.context.limits;
  const auto now = link_.now;
  if (const auto& told = head_.metadata;
      told.timeout_ms != 0 && !awaits_page_ && now - told.received >= milliseconds{told.timeout_ms}) {
    rpc_status late{rpc_code::deadline_exceeded, "context deadline exceeded"};
    return output_.bytes() > 0 ? abandon(std::move(late)) : finish(std::move(late));
  }
  // The client of an open stream may pause for any time, unless others need the memory.
  if (output_.bytes() > 0) {
    if (!stalled_since_) stalled_since_ = now;
    if (now - *stalled_since_ >= limits.write_timeout && (status_ || link_.context.memory.full()))
      return abandon({rpc_code::cancelled});
  }
  if (status_ || awaits_page_ || holds_input() || (handler_ && unread().empty()))
    return unfinished_since_.reset();
  if (!unfinished_since_) unfinished_since_ = now;
  const milliseconds for_bytes{unread().size() * 1'000 / grpc_limits::slowest_pace};
  if (now - *unfinished_since_ < limits.message_timeout + for_bytes) return;
  rpc_status late{rpc_code::deadline_exceeded, "the rest of the request did not come in time"};
  return begun_ ? finish(std::move(late)) : abandon(std::move(late));
}

void grpc_stream::drain() {
  if (begun_ && !status_ && !is_plain() && takes_any_time(method()))
    finish({rpc_code::unavailable, "this node is stopping; ask another one"});
}

} // namespace troupe::net
