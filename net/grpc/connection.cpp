#include "net/grpc/connection.hpp"

namespace troupe::net {

namespace {

constexpr std::size_t small_read_bytes = std::size_t{16} * 1024;
/// After a read that has filled the small buffer.
constexpr std::size_t large_read_bytes = std::size_t{128} * 1024;
constexpr std::size_t one_write_bytes = std::size_t{256} * 1024;
/// A connection that has nothing to write keeps no larger buffer.
constexpr std::size_t kept_output_bytes = std::size_t{64} * 1024;
constexpr std::chrono::seconds grpc_linger_timeout{2};

} // namespace

grpc_connection::grpc_connection(grpc_context& context, bool certificate_users, listener* http1,
                                 accepted_socket&& accepted)
    : connection(std::move(accepted)), context_(context), certificate_users_(certificate_users),
      http1_(http1), input_(small_read_bytes) {}

void grpc_connection::start() {
  deadline_ = clock::now() + (surplus() ? grpc_linger_timeout : context_.limits.preface_timeout);
  if (!port_has_tls()) return serve({});
  handshake([this, self = shared_from_this()](error_code ec) { on_handshake(ec); });
}

void grpc_connection::on_handshake(error_code ec) {
  if (closed()) return;
  if (ec == boost::asio::error::eof) return close(); // as a probe of the port does
  if (ec == boost::system::errc::wrong_protocol_type)
    return serve("this port speaks TLS: write https:// in place of http://");
  // The client has to get OpenSSL's alert, which says what is wrong.
  if (ec) return linger();
  if (certificate_users_) certified_name_ = blob{client_name().value_or("")};
  serve({});
}

void grpc_connection::serve(std::string refusal) {
  if (surplus()) refusal = "too many connections are open on this node";
  if (!refusal.empty()) http1_ = nullptr;
  grpc_client& client = *this;
  session_ = std::make_unique<grpc_session>(context_, client, std::move(refusal));
  read();
}

void grpc_connection::read() {
  if (reading_ || (session_ && session_->backlogged())) return;
  reading_ = true;
  read_some(boost::asio::buffer(input_),
            [this, self = shared_from_this()](error_code ec, std::size_t bytes) { on_read(ec, bytes); });
}

void grpc_connection::on_read(error_code ec, std::size_t bytes) {
  reading_ = false;
  if (closed()) return;
  if (ec) return close();
  if (session_ && http1_)
    choose_protocol({input_.data(), bytes});
  else if (session_)
    receive({input_.data(), bytes});
  if (closed()) return;
  const auto wanted = bytes >= small_read_bytes ? large_read_bytes : small_read_bytes;
  if (input_.size() != wanted) input_ = std::vector<char>(wanted);
  read();
}

void grpc_connection::choose_protocol(std::string_view bytes) {
  constexpr std::string_view http2_method = "PRI ";
  opening_ += bytes;
  if (opening_.starts_with(http2_method)) {
    http1_ = nullptr;
    receive(std::exchange(opening_, {}));
  } else if (!http2_method.starts_with(opening_)) {
    hand_over(*http1_, std::move(opening_));
  }
}

void grpc_connection::receive(std::string_view bytes) {
  session_->receive(bytes, clock::now());
  if (session_->has_output() || session_->over()) proceed_later();
}

void grpc_connection::wake() {
  if (!closed()) proceed_later();
}

void grpc_connection::proceed() {
  if (!session_) return;
  session_->advance(clock::now());
  flush();
}

void grpc_connection::flush() {
  if (writing_) return;
  session_->write_to(output_, one_write_bytes);
  if (output_.empty()) {
    if (output_.capacity() > kept_output_bytes) std::string{}.swap(output_);
    return session_->over() ? linger() : read();
  }
  writing_ = true;
  context_.memory.used += output_.size();
  write_deadline_ = {};
  written_ = boost::asio::buffer(output_);
  write({&written_, 1}, [this, self = shared_from_this()](error_code ec, std::size_t) { on_written(ec); });
  read(); // the backlog may be gone
}

void grpc_connection::on_written(error_code ec) {
  if (closed()) return;
  writing_ = false;
  context_.memory.used -= output_.size();
  output_.clear();
  if (ec) return close();
  flush();
}

void grpc_connection::linger() {
  session_.reset();
  lingering_ = true;
  finish_sending();
  deadline_ = clock::now() + grpc_linger_timeout;
  read();
}

void grpc_connection::check_deadlines(clock::time_point now) {
  // Set here, which saves reading the clock for each write.
  if (writing_ && write_deadline_ == clock::time_point{})
    write_deadline_ = now + context_.limits.write_timeout;
  const bool greeted = session_ && session_->greeted();
  if ((writing_ && now >= write_deadline_) || (!greeted && now >= deadline_)) {
    if (!lingering_) count_timeout();
    return close();
  }
  if (session_) session_->check_deadlines(now);
}

void grpc_connection::drain() {
  if (!session_) return close();
  session_->drain();
  proceed_later();
}

void grpc_connection::close() {
  if (closed()) return;
  const auto self = shared_from_this();
  if (writing_) context_.memory.used -= output_.size();
  close_socket(writing_);
  session_.reset();
}

} // namespace troupe::net
