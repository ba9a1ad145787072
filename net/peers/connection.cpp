#include "net/peers/connection.hpp"

#include "net/peers/direct_stream.hpp"
#include "net/peers/socket_owner.hpp"

#include <caf/io/basp_broker.hpp>
#include <caf/io/network/default_multiplexer.hpp>
#include <caf/io/network/doorman_impl.hpp>
#include <caf/policy/tcp.hpp>

#include <openssl/bio.h>
#include <openssl/err.h>
#include <openssl/ssl.h>
#include <openssl/x509_vfy.h>

#include <sys/socket.h>

#include <atomic>
#include <deque>
#include <optional>
#include <utility>
#include <vector>

namespace troupe::net {

namespace {

using caf::io::network::rw_state;
using multiplexer = caf::io::network::default_multiplexer;

/// Of what CAF sends before the handshake is complete, which is its own greeting.
constexpr std::size_t early_bytes_max = 64u << 10;

/// Like the sockets of OpenSSL, but writing to a closed connection raises no SIGPIPE, which would end the
/// program of a client.
const BIO_METHOD* quiet_sockets() {
  static const BIO_METHOD* const method = [] {
    const auto* usual = ::BIO_s_socket();
    auto* quiet = ::BIO_meth_new(BIO_TYPE_SOCKET, "socket without SIGPIPE");
    if (!quiet) return quiet;
    ::BIO_meth_set_create(quiet, ::BIO_meth_get_create(usual));
    ::BIO_meth_set_destroy(quiet, ::BIO_meth_get_destroy(usual));
    ::BIO_meth_set_ctrl(quiet, ::BIO_meth_get_ctrl(usual));
    ::BIO_meth_set_read(quiet, ::BIO_meth_get_read(usual));
    ::BIO_meth_set_write(quiet, [](BIO* bio, const char* bytes, int size) {
      int fd = -1;
      ::BIO_get_fd(bio, &fd);
      const auto sent = static_cast<int>(::send(fd, bytes, static_cast<std::size_t>(size), MSG_NOSIGNAL));
      BIO_clear_retry_flags(bio);
      if (sent < 0 && ::BIO_sock_should_retry(sent)) BIO_set_retry_write(bio);
      return sent;
    });
    return quiet;
  }();
  return method;
}

/// What the certificates have to do with the failure; empty: nothing.
std::string certificate_problem(SSL* connection) {
  switch (const auto verdict = ::SSL_get_verify_result(connection)) {
  case X509_V_OK: break;
  case X509_V_ERR_CERT_HAS_EXPIRED: return "its certificate, or that of its CA, has expired";
  case X509_V_ERR_CERT_NOT_YET_VALID:
    return "its certificate, or that of its CA, is not valid yet; compare the clocks";
  case X509_V_ERR_DEPTH_ZERO_SELF_SIGNED_CERT:
  case X509_V_ERR_SELF_SIGNED_CERT_IN_CHAIN:
  case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT:
  case X509_V_ERR_UNABLE_TO_GET_ISSUER_CERT_LOCALLY:
  case X509_V_ERR_UNABLE_TO_VERIFY_LEAF_SIGNATURE:
  case X509_V_ERR_CERT_SIGNATURE_FAILURE:
    return "its certificate is not signed by a CA in tls.ca (for troupe: --ca)";
  case X509_V_ERR_HOSTNAME_MISMATCH:
  case X509_V_ERR_IP_ADDRESS_MISMATCH:
    return "its certificate does not name this host; use a name or an address that is in the certificate";
  default: return std::string("its certificate is refused: ") + ::X509_verify_cert_error_string(verdict);
  }
  const auto code = ::ERR_peek_error();
  if (ERR_GET_LIB(code) != ERR_LIB_SSL) return {};
  switch (ERR_GET_REASON(code)) {
  case SSL_R_TLSV1_ALERT_UNKNOWN_CA:
    return "it refuses the certificate here, which is not signed by a CA in its tls.ca (at a client port: "
           "client_tls.ca)";
  case SSL_R_SSLV3_ALERT_CERTIFICATE_EXPIRED: return "it refuses the certificate here, which has expired";
  case SSL_R_SSLV3_ALERT_BAD_CERTIFICATE:
    return "it refuses the certificate here, which may not be valid yet; compare the clocks";
  default: break;
  }
  // Alerts begin at 1000. Anything else that is not an alert comes from bytes that are no TLS.
  if (ERR_GET_REASON(code) < SSL_AD_REASON_OFFSET) return {};
  const char* text = ::ERR_reason_error_string(code);
  return std::string("it refused the TLS handshake: ") + (text ? text : "unknown alert");
}

/// A connection while its handshake is not complete.
struct handshake {
  int socket = -1; ///< -1: it is over, in one way or the other
};

/// Reads and writes for CAF's stream, on the thread of the multiplexer.
class tls_stream {
public:
  tls_stream(ssl_pointer connection, int socket, std::shared_ptr<tls_failure> failure)
      : connection_(std::move(connection)), failure_(std::move(failure)),
        begun_(std::make_shared<handshake>(socket)) {}
  tls_stream(tls_stream&&) = default;
  ~tls_stream() {
    if (begun_) begun_->socket = -1;
  }

  rw_state read_some(std::size_t& size, int, void* to, std::size_t room) {
    size = 0;
    if (!open_ && !continue_handshake()) return rw_state::failure;
    if (!open_) return rw_state::success;
    ::ERR_clear_error();
    return checked(::SSL_read_ex(connection_.get(), to, room, &size));
  }
  rw_state write_some(std::size_t& size, int, const void* from, std::size_t bytes) {
    size = 0;
    if (bytes == 0) return rw_state::indeterminate;
    if (!open_) {
      // If this did not take the bytes, the multiplexer would offer them again and again until the handshake
      // is complete, without a pause.
      if (early_.size() + bytes > early_bytes_max) return rw_state::failure;
      auto* first = static_cast<const char*>(from);
      early_.insert(early_.end(), first, first + bytes);
      size = bytes;
      return rw_state::success;
    }
    ::ERR_clear_error();
    return checked(::SSL_write_ex(connection_.get(), from, bytes, &size));
  }
  bool must_read_more(int, std::size_t threshold) {
    return static_cast<std::size_t>(::SSL_pending(connection_.get())) >= threshold;
  }

  /// False: the connection has failed.
  bool continue_handshake() {
    ::ERR_clear_error();
    const int done = ::SSL_do_handshake(connection_.get());
    if (done != 1) return checked(done) == rw_state::success;
    open_ = true;
    begun_->socket = -1;
    if (early_.empty()) return true;
    std::size_t size = 0;
    const int sent = ::SSL_write_ex(connection_.get(), early_.data(), early_.size(), &size);
    early_ = {};
    // The buffer of a new socket has room for it, so a write that would have to wait has failed as well.
    return checked(sent) == rw_state::success && sent == 1;
  }

  std::shared_ptr<const handshake> begun() const { return begun_; }

private:
  /// What an operation has done that returned 1 for success.
  rw_state checked(int returned) {
    if (returned == 1) return rw_state::success;
    const int state = ::SSL_get_error(connection_.get(), returned);
    if (state == SSL_ERROR_WANT_READ || state == SSL_ERROR_WANT_WRITE) return rw_state::success;
    if (failure_) {
      if (state == SSL_ERROR_SYSCALL) receive_alert();
      failure_->set(certificate_problem(connection_.get()));
    }
    return rw_state::failure;
  }

  /// A node that refuses a certificate sends an alert and closes the connection at once. A write may find it
  /// closed while the alert still waits to be read. Bytes of a frame stay where they are.
  void receive_alert() {
    char unused = 0;
    std::size_t size = 0;
    ::ERR_clear_error();
    ::SSL_peek_ex(connection_.get(), &unused, 1, &size);
  }

  ssl_pointer connection_;
  std::shared_ptr<tls_failure> failure_; ///< null: nobody asks
  bool open_ = false;                    ///< the handshake is complete
  std::vector<char> early_;              ///< sent when it is
  std::shared_ptr<handshake> begun_;
};

/// A handle that no other connection of this process has had. CAF would use the number of the socket, but
/// cleans up after a connection when its last messages are read; another connection may have that number by
/// then.
caf::io::connection_handle new_handle() {
  static std::atomic<std::int64_t> last = std::int64_t{1} << 32; // above all sockets
  return caf::io::connection_handle::from_int(++last);
}

/// As caf::io::network::scribe_impl, but with TLS or without, and with another idea of silence. CAF closes a
/// connection after a time without a complete message, so a large one would never arrive over a slow network.
/// Here bytes count.
template <class Policy>
class peer_scribe final : public caf::io::scribe {
public:
  /// `begun`: the TLS handshake, during which bytes do not count; null: without TLS.
  template <class... Ts>
  explicit peer_scribe(multiplexer& m, int socket, std::shared_ptr<const handshake> begun, Ts&&... policy)
      : scribe(new_handle()), begun_(std::move(begun)),
        stream_(*this, m, socket, std::forward<Ts>(policy)...) {}

  void configure_read(caf::io::receive_policy::config config) override {
    stream_.configure_read(config);
    if (std::exchange(launched_, true)) return;
    // Before the first bytes CAF would close a connection that it has opened at the next heartbeat, and one
    // that it has accepted never.
    end_silence();
    stream_.start(this);
  }
  bool consume(caf::execution_unit* unit, const void* bytes, std::size_t size) override {
    if (!filter) return scribe::consume(unit, bytes, size);
    if (detached()) return false;
    switch (filter->received({static_cast<const char*>(bytes), size})) {
    case client_frames::verdict::pass:
      filter->mark_untrusted(rd_buf());
      return scribe::consume(unit, bytes, size);
    case client_frames::verdict::skip:
      stream_.configure_read(caf::io::receive_policy::exactly(filter->next_bytes()));
      return true;
    case client_frames::verdict::close: break;
    }
    ::shutdown(stream_.fd(), SHUT_RDWR);
    io_failure(unit, caf::io::network::operation::read);
    return false;
  }
  void ack_writes(bool enable) override { stream_.ack_writes(enable); }
  std::vector<char>& wr_buf() override { return stream_.wr_buf(); }
  std::vector<char>& rd_buf() override { return stream_.rd_buf(); }
  void graceful_shutdown() override {
    stream_.graceful_shutdown();
    detach(&stream_.backend(), false);
  }
  void flush() override { stream_.write_now(this); }
  std::string addr() const override {
    auto text = caf::io::network::remote_addr_of_fd(stream_.fd());
    return text ? *text : std::string{};
  }
  std::uint16_t port() const override {
    auto number = caf::io::network::remote_port_of_fd(stream_.fd());
    return number ? *number : std::uint16_t{0};
  }
  void add_to_loop() override { stream_.activate(this); }
  void remove_from_loop() override { stream_.passivate(); }

  std::optional<client_frames> filter; ///< none: the other side is trusted
  std::shared_ptr<const void> counted; ///< the doorman counts its connections by these references

private:
  class stream final : public direct_stream<Policy> {
  public:
    template <class... Ts>
    explicit stream(peer_scribe& owner, Ts&&... xs)
        : direct_stream<Policy>(std::forward<Ts>(xs)...), owner_(owner) {}

    void handle_event(caf::io::network::operation what) override {
      const bool shakes_hands = owner_.begun_ && owner_.begun_->socket >= 0;
      if (what == caf::io::network::operation::read && !shakes_hands) owner_.end_silence();
      direct_stream<Policy>::handle_event(what);
    }

  private:
    peer_scribe& owner_;
  };

  void end_silence() {
    if (auto* broker = static_cast<caf::io::basp_broker*>(parent())) broker->set_context(hdl());
  }

  const std::shared_ptr<const handshake> begun_;
  stream stream_;
  bool launched_ = false;
};

/// Begins the handshake. None if that fails; then the caller still owns the socket.
std::optional<tls_stream> begin_tls(int socket, bool accepts, const tls_credentials& credentials,
                                    std::shared_ptr<tls_failure> failure, const std::string& host = {}) {
  auto connection = credentials.new_connection();
  if (connection && !host.empty() && ::SSL_set1_host(connection.get(), host.c_str()) != 1)
    return std::nullopt;
  auto* bio = connection && quiet_sockets() ? ::BIO_new(quiet_sockets()) : nullptr;
  if (!bio) return std::nullopt;
  BIO_set_fd(bio, socket, BIO_NOCLOSE);
  ::SSL_set_bio(connection.get(), bio, bio);
  if (accepts)
    ::SSL_set_accept_state(connection.get());
  else
    ::SSL_set_connect_state(connection.get());
  caf::io::network::nonblocking(socket, true);
  std::optional<tls_stream> stream{std::in_place, std::move(connection), socket, std::move(failure)};
  if (!stream->continue_handshake()) return std::nullopt;
  return stream;
}

class peer_doorman final : public caf::io::network::doorman_impl {
public:
  peer_doorman(multiplexer& m, int socket, std::shared_ptr<const tls_credentials> credentials,
               client_frames filter, trusted_clients trusted)
      : doorman_impl(m, socket), credentials_(std::move(credentials)), filter_(std::move(filter)),
        trusted_(trusted) {}

  bool new_connection() override {
    // As in doorman_impl: the multiplexer may not have removed the socket yet.
    if (detached()) return false;
    auto scribe = accept(acceptor_.accepted_socket());
    if (!scribe) return true;
    const auto handle = scribe->hdl();
    parent()->add_scribe(std::move(scribe));
    return doorman::new_connection(&acceptor_.backend(), handle);
  }

private:
  caf::io::scribe_ptr accept(int socket) {
    auto& m = acceptor_.backend();
    const bool is_trusted =
        trusted_ == trusted_clients::members && (credentials_ || is_from_own_user(socket));
    if (!is_trusted && static_cast<std::size_t>(counted_.use_count()) > client_connections_max) {
      caf::io::network::close_socket(socket);
      return nullptr;
    }
    const auto filtered = [this, is_trusted](auto scribe) {
      if (is_trusted) return scribe;
      scribe->filter = filter_;
      scribe->counted = counted_;
      return scribe;
    };
    if (!credentials_) return filtered(caf::make_counted<peer_scribe<caf::policy::tcp>>(m, socket, nullptr));
    auto stream = begin_tls(socket, true, *credentials_, nullptr);
    if (!stream) {
      caf::io::network::close_socket(socket);
      return nullptr;
    }
    remember(stream->begun());
    return filtered(
        caf::make_counted<peer_scribe<tls_stream>>(m, socket, stream->begun(), std::move(*stream)));
  }
  void remember(std::shared_ptr<const handshake> begun) {
    std::erase_if(handshakes_, [](auto& h) { return h->socket < 0; });
    // The multiplexer then finds the end of the connection, and closes it.
    if (handshakes_.size() >= handshakes_max) {
      ::shutdown(handshakes_.front()->socket, SHUT_RDWR);
      handshakes_.pop_front();
    }
    handshakes_.push_back(std::move(begun));
  }

  const std::shared_ptr<const tls_credentials> credentials_; ///< null: without TLS
  std::deque<std::shared_ptr<const handshake>> handshakes_;  ///< oldest first
  const client_frames filter_;
  const trusted_clients trusted_;
  const std::shared_ptr<const void> counted_ =
      std::make_shared<char>(); ///< each filtered connection has a copy
};

} // namespace

void tls_failure::set(std::string why) {
  const std::lock_guard guard{lock_};
  // What fails afterwards is a consequence.
  if (why_.empty()) why_ = std::move(why);
}

std::string tls_failure::get() const {
  const std::lock_guard guard{lock_};
  return why_;
}

caf::io::scribe_ptr new_scribe(caf::io::network::multiplexer& backend, int socket,
                               const tls_credentials* credentials, std::shared_ptr<tls_failure> failure,
                               const std::string& host) {
  auto& m = static_cast<multiplexer&>(backend);
  if (!credentials) return caf::make_counted<peer_scribe<caf::policy::tcp>>(m, socket, nullptr);
  auto stream = begin_tls(socket, false, *credentials, std::move(failure), host);
  if (stream)
    return caf::make_counted<peer_scribe<tls_stream>>(m, socket, stream->begun(), std::move(*stream));
  caf::io::network::close_socket(socket);
  return nullptr;
}

caf::io::doorman_ptr new_doorman(caf::io::network::multiplexer& backend, int socket,
                                 std::shared_ptr<const tls_credentials> credentials, client_frames filter,
                                 trusted_clients trusted) {
  return caf::make_counted<peer_doorman>(static_cast<multiplexer&>(backend), socket, std::move(credentials),
                                         std::move(filter), trusted);
}

} // namespace troupe::net
