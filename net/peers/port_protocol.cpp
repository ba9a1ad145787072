#include "net/peers/port_protocol.hpp"

#include <poll.h>
#include <sys/socket.h>
#include <unistd.h>

#include <string_view>

namespace troupe::net {

namespace {

/// A TLS handshake message without content, and the end of an HTTP request. A TLS port answers with an alert,
/// an HTTP port with status 400. A peer port without TLS speaks first, whatever it receives.
constexpr std::string_view any_protocol{"\x16\x03\x01\x00\x04\x01\x00\x00\x00\r\n\r\n", 13};

port_protocol protocol_of(std::string_view answer) {
  if (answer.starts_with("HTTP/")) return port_protocol::http;
  // Types of TLS records: alert, handshake.
  if (answer.starts_with('\x15') || answer.starts_with('\x16')) return port_protocol::tls;
  // The header of CAF's protocol begins with the operation, 0 for the greeting of a server, padding and
  // flags.
  if (answer.starts_with(std::string_view{"\0\0\0\0", 4})) return port_protocol::peer;
  return port_protocol::unknown;
}

port_protocol ask(const socket_address& address, std::string_view question,
                  std::chrono::milliseconds timeout) {
  const auto fd = connect_to({address}, timeout);
  if (!fd) return port_protocol::unknown;
  char answer[8];
  ssize_t size = ::send(*fd, question.data(), question.size(), MSG_NOSIGNAL);
  if (size > 0) {
    pollfd p{*fd, POLLIN, 0};
    size = ::poll(&p, 1, static_cast<int>(timeout.count())) == 1 ? ::recv(*fd, answer, sizeof answer, 0) : 0;
  }
  ::close(*fd);
  return protocol_of({answer, static_cast<std::size_t>(size > 0 ? size : 0)});
}

} // namespace

port_protocol probe_port(const socket_address& address, std::chrono::milliseconds timeout) {
  const auto found = ask(address, any_protocol, timeout);
  // A node's HTTPS port answers a plain request, with status 400.
  const bool https =
      found == port_protocol::tls && ask(address, "GET / HTTP/1.0\r\n\r\n", timeout) == port_protocol::http;
  return https ? port_protocol::http : found;
}

} // namespace troupe::net
