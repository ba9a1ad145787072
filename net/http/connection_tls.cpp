// The part of a connection that begins TLS.

#include "net/http/connection.hpp"

namespace troupe::net {

namespace asio = boost::asio;

void http_connection::shake_hands() {
  handshaking_ = true;
  read_deadline_ = clock::now() + shared_.limits.header_timeout;
  handshake([this, self = shared_from_this()](error_code ec) { on_handshake(ec); });
}

void http_connection::on_handshake(error_code ec) {
  handshaking_ = false;
  if (closed()) return;
  if (!ec) return serve();
  if (ec == asio::error::eof) return close(); // as a probe of the port does
  // The client has to get OpenSSL's alert, which says what is wrong.
  if (ec != boost::system::errc::wrong_protocol_type) return linger();
  pipeline_.clear();
  refuse(problem(problems::tls_required, "this port speaks TLS: write https:// in place of http://"));
  flush();
}

} // namespace troupe::net
