#include "tests/net/http_client.hpp"

#include <arpa/inet.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>
#include <sys/socket.h>
#include <unistd.h>

#include <cerrno>
#include <chrono>
#include <csignal>
#include <cstdlib>
#include <stdexcept>
#include <utility>

namespace troupe::net::test {

namespace {

constexpr int patience_ms = 10'000;

} // namespace

http_client::http_client(std::uint16_t port) : fd_(socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0)) {
  sockaddr_in address{};
  address.sin_family = AF_INET;
  address.sin_port = htons(port);
  address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  if (connect(fd_, reinterpret_cast<sockaddr*>(&address), sizeof address) != 0)
    throw std::runtime_error("cannot connect to the server under test");
  const timeval patience{patience_ms / 1'000, 0};
  setsockopt(fd_, SOL_SOCKET, SO_RCVTIMEO, &patience, sizeof patience);
}

http_client::http_client(const server_address& server) : http_client(server.port) {
  if (!server.tls) return;
  std::signal(SIGPIPE, SIG_IGN); // OpenSSL writes without MSG_NOSIGNAL
  const int on = 1;
  setsockopt(fd_, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
  const std::unique_ptr<SSL_CTX, free_ssl> settings{SSL_CTX_new(TLS_client_method())};
  SSL_CTX_set_verify(settings.get(), SSL_VERIFY_PEER, nullptr);
  const auto& files = *server.tls;
  bool usable = SSL_CTX_load_verify_file(settings.get(), files.authority.c_str()) == 1;
  if (usable && !files.certificate.empty())
    usable = SSL_CTX_use_certificate_chain_file(settings.get(), files.certificate.c_str()) == 1 &&
             SSL_CTX_use_PrivateKey_file(settings.get(), files.key.c_str(), SSL_FILETYPE_PEM) == 1;
  if (!usable) throw std::runtime_error("cannot read the certificates of the client");
  tls_.reset(SSL_new(settings.get()));
  SSL_set_fd(tls_.get(), fd_);
  SSL_set_max_proto_version(tls_.get(), server.tls_version_max);
  if (server.session) SSL_set_session(tls_.get(), server.session.get());
  SSL_set_alpn_protos(tls_.get(), reinterpret_cast<const unsigned char*>(server.alpn.data()),
                      static_cast<unsigned>(server.alpn.size()));
  if (SSL_connect(tls_.get()) != 1) shutdown(fd_, SHUT_RDWR);
}

http_client::~http_client() {
  close(fd_);
}

std::string http_client::protocol() const {
  const unsigned char* name = nullptr;
  unsigned size = 0;
  SSL_get0_alpn_selected(tls_.get(), &name, &size);
  return {name, name + size};
}

std::shared_ptr<SSL_SESSION> http_client::session() const {
  // A copy, because OpenSSL invalidates the session of a connection that ends without close_notify.
  return {SSL_SESSION_dup(SSL_get_session(tls_.get())), SSL_SESSION_free};
}

int http_client::unacknowledged() const {
  int bytes = 0;
  if (ioctl(fd_, TIOCOUTQ, &bytes) != 0) throw std::runtime_error("cannot ask for the socket's queue");
  return bytes;
}

bool http_client::send(std::string_view bytes) {
  while (!bytes.empty()) {
    const auto sent = tls_ ? SSL_write(tls_.get(), bytes.data(), static_cast<int>(bytes.size()))
                           : ::send(fd_, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    if (sent <= 0) return false;
    bytes.remove_prefix(static_cast<std::size_t>(sent));
  }
  return true;
}

void http_client::finish_sending() {
  shutdown(fd_, SHUT_WR);
}

void http_client::shrink_receive_buffer() {
  const int small = 4096;
  setsockopt(fd_, SOL_SOCKET, SO_RCVBUF, &small, sizeof small);
}

bool http_client::fill() {
  char bytes[64 * 1024];
  errno = 0;
  const auto received = tls_ ? SSL_read(tls_.get(), bytes, sizeof bytes) : recv(fd_, bytes, sizeof bytes, 0);
  if (received < 0 && errno == EAGAIN)
    throw std::runtime_error("the server under test said nothing for ten seconds");
  if (received <= 0) return false;
  input_.append(bytes, static_cast<std::size_t>(received));
  return true;
}

std::optional<client_response> http_client::receive(bool head_only) {
  std::size_t end;
  while ((end = input_.find("\r\n\r\n")) == std::string::npos)
    if (!fill()) return std::nullopt;
  client_response response;
  response.head = input_.substr(0, end + 2);
  input_.erase(0, end + 4);
  response.status =
      static_cast<unsigned>(std::strtoul(response.head.c_str() + sizeof "HTTP/1.1", nullptr, 10));
  const std::string name = "\r\nContent-Length: ";
  const auto length = response.head.find(name);
  if (head_only || length == std::string::npos) return response;
  const auto size = std::strtoul(response.head.c_str() + length + name.size(), nullptr, 10);
  while (input_.size() < size)
    if (!fill()) return std::nullopt;
  response.body = input_.substr(0, size);
  input_.erase(0, size);
  return response;
}

std::optional<std::string> http_client::take_line(std::size_t bytes) {
  while (input_.size() < bytes + 2)
    if (!fill()) return std::nullopt;
  auto line = input_.substr(0, bytes);
  input_.erase(0, bytes + 2);
  return line;
}

std::optional<std::string> http_client::receive_line() {
  while (input_.find("\r\n") == std::string::npos)
    if (!fill()) return std::nullopt;
  return take_line(input_.find("\r\n"));
}

std::optional<std::string> http_client::receive_chunk() {
  const auto size = receive_line();
  if (!size) return std::nullopt;
  return take_line(std::strtoul(size->c_str(), nullptr, 16));
}

std::string http_client::receive_rest() {
  while (fill()) {
  }
  return std::exchange(input_, {});
}

bool http_client::ended() {
  const auto deadline = std::chrono::steady_clock::now() + std::chrono::milliseconds{patience_ms};
  while (std::chrono::steady_clock::now() < deadline) {
    if (!fill()) return true;
    input_.clear();
  }
  return false;
}

} // namespace troupe::net::test
