#include "net/transport/tls_session.hpp"

#include <openssl/err.h>
#include <openssl/x509.h>

#include <utility>

namespace troupe::net {

namespace asio = boost::asio;

template <class Call>
auto tls_session::next_attempt(Call call, handler done) {
  return [this, call = std::move(call), done = std::move(done)](error_code ec) mutable {
    if (ec) return done(ec, 0);
    attempt(std::move(call), std::move(done), true);
  };
}

template <class Call>
void tls_session::attempt(Call call, handler done, bool waited) {
  std::size_t bytes = 0;
  error_code ec;
  may_read_ = true;
  // The thread has one queue of errors for all connections. Clearing it is slow even when it is empty.
  if (::ERR_peek_error() != 0) ::ERR_clear_error();
  switch (failed_ ? SSL_ERROR_SSL : ::SSL_get_error(ssl_.get(), call(bytes))) {
  case SSL_ERROR_NONE: break;
  case SSL_ERROR_WANT_READ: return socket_.when_readable(next_attempt(std::move(call), std::move(done)));
  case SSL_ERROR_WANT_WRITE: return socket_.when_writable(next_attempt(std::move(call), std::move(done)));
  case SSL_ERROR_ZERO_RETURN: ec = asio::error::eof; break;
  default: failed_ = true; ec = make_error_code(boost::system::errc::protocol_error);
  }
  if (waited) return done(ec, bytes);
  socket_.later([done = std::move(done), ec, bytes] { done(ec, bytes); });
}

/// As the sockets of OpenSSL, but with at most one read for each attempt. OpenSSL would read until it has
/// data for its caller or the socket is empty, so one client could decide how long the others wait.
const BIO_METHOD* tls_session::socket_method() {
  static const BIO_METHOD* const method = [] {
    auto* made = ::BIO_meth_new(BIO_TYPE_SOURCE_SINK, "socket of a client");
    if (!made) return made;
    ::BIO_meth_set_read(made, [](BIO* bio, char* into, int size) {
      return static_cast<tls_session*>(::BIO_get_data(bio))->receive(bio, into, size);
    });
    ::BIO_meth_set_write(made, [](BIO* bio, const char* bytes, int size) {
      return static_cast<tls_session*>(::BIO_get_data(bio))->send(bio, bytes, size);
    });
    ::BIO_meth_set_ctrl(made, [](BIO* bio, int what, long, void*) -> long {
      if (what == BIO_CTRL_EOF) return static_cast<tls_session*>(::BIO_get_data(bio))->client_ended_;
      if (what == BIO_C_GET_FD) return static_cast<tls_session*>(::BIO_get_data(bio))->socket_.descriptor();
      return what == BIO_CTRL_FLUSH;
    });
    return made;
  }();
  return method;
}

int tls_session::receive(BIO* bio, char* into, int size) {
  BIO_clear_retry_flags(bio);
  error_code ec;
  std::size_t bytes = 0;
  if (std::exchange(may_read_, false))
    bytes = socket_.receive({into, static_cast<std::size_t>(size)}, ec);
  else
    ec = asio::error::would_block;
  if (!ec) return static_cast<int>(bytes);
  if (ec == asio::error::would_block) BIO_set_retry_read(bio);
  if (ec != asio::error::eof) return -1;
  client_ended_ = true;
  return 0;
}

int tls_session::send(BIO* bio, const char* bytes, int size) {
  BIO_clear_retry_flags(bio);
  error_code ec;
  const auto sent = socket_.send({bytes, static_cast<std::size_t>(size)}, ec);
  if (!ec) return static_cast<int>(sent);
  if (ec == asio::error::would_block) BIO_set_retry_write(bio);
  return -1;
}

bool tls_session::attach_socket() {
  auto* bio = ssl_ && socket_method() ? ::BIO_new(socket_method()) : nullptr;
  if (!bio) return false;
  ::BIO_set_data(bio, this);
  ::BIO_set_init(bio, 1);
  ::SSL_set_bio(ssl_.get(), bio, bio);
  return true;
}

void tls_session::handshake(handler done) {
  auto begin = [this, done = std::move(done)](error_code ec, std::size_t) mutable {
    if (!ec && peeked_ != SSL3_RT_HANDSHAKE) ec = make_error_code(boost::system::errc::wrong_protocol_type);
    if (!ec && !attach_socket()) ec = asio::error::no_memory;
    if (ec) return done(ec, 0);
    // Many clients close without close_notify. Protocols notice by themselves that a request was cut off.
    ::SSL_set_options(ssl_.get(), SSL_OP_IGNORE_UNEXPECTED_EOF);
    ::SSL_set_mode(ssl_.get(), SSL_MODE_RELEASE_BUFFERS);
    ::SSL_set_read_ahead(ssl_.get(), 1); // one system call for a record, instead of two
    attempt([this](std::size_t&) { return ::SSL_accept(ssl_.get()); }, std::move(done), true);
  };
  socket_.read_some(asio::buffer(&peeked_, 1), std::move(begin), true);
}

void tls_session::resume() {
  ::BIO_set_data(::SSL_get_rbio(ssl_.get()), this);
}

bool tls_session::has_input() const {
  return ::SSL_has_pending(ssl_.get()) == 1 || (::SSL_get_shutdown(ssl_.get()) & SSL_RECEIVED_SHUTDOWN) != 0;
}

template <class Call>
void tls_session::attempt_with_input(Call call, handler done) {
  if (failed_ || has_input()) return attempt(std::move(call), std::move(done));
  socket_.when_readable(next_attempt(std::move(call), std::move(done)));
}

void tls_session::read_some(asio::mutable_buffer into, handler done) {
  peeking_ = false;
  attempt_with_input(
      [this, into](std::size_t& bytes) {
        return ::SSL_read_ex(ssl_.get(), into.data(), into.size(), &bytes);
      },
      std::move(done));
}

void tls_session::peek(handler done) {
  peeking_ = true;
  // A peek takes bytes from the socket into OpenSSL's buffer, where a read that waits would not notice them.
  attempt_with_input(
      [this](std::size_t& bytes) { return peeking_ ? ::SSL_peek_ex(ssl_.get(), &peeked_, 1, &bytes) : 1; },
      std::move(done));
}

void tls_session::write(std::span<const asio::const_buffer> buffers, handler done) {
  attempt(
      [this, buffers](std::size_t&) mutable {
        for (std::size_t bytes = 0; !buffers.empty(); buffers = buffers.subspan(1))
          if (::SSL_write_ex(ssl_.get(), buffers.front().data(), buffers.front().size(), &bytes) != 1)
            return 0;
        return 1;
      },
      std::move(done));
}

void tls_session::finish() {
  if (ssl_ && !failed_ && ::SSL_is_init_finished(ssl_.get()) == 1 && socket_.descriptor() >= 0)
    ::SSL_shutdown(ssl_.get());
}

std::optional<std::string> tls_session::client_name() const {
  const auto* certificate = ssl_ ? ::SSL_get0_peer_certificate(ssl_.get()) : nullptr;
  if (!certificate || ::SSL_get_verify_result(ssl_.get()) != X509_V_OK) return std::nullopt;
  const auto* subject = ::X509_get_subject_name(certificate);
  const int at = ::X509_NAME_get_index_by_NID(subject, NID_commonName, -1);
  if (at < 0 || ::X509_NAME_get_index_by_NID(subject, NID_commonName, at) >= 0) return std::nullopt;
  unsigned char* text = nullptr;
  const int size =
      ::ASN1_STRING_to_UTF8(&text, ::X509_NAME_ENTRY_get_data(::X509_NAME_get_entry(subject, at)));
  if (size < 0) return std::nullopt;
  std::string name(text, text + size);
  OPENSSL_free(text);
  return name;
}

} // namespace troupe::net
