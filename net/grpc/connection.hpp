#pragma once

// Joins a socket and a grpc_session. Includes Asio.

#include "net/grpc/session.hpp"
#include "net/transport/connection.hpp"

namespace troupe::net {

class grpc_connection final : public connection, private grpc_client {
public:
  /// With `certificate_users`, the name in the client's certificate is the credential of calls without a
  /// token. `http1` takes over the connection if the client does not speak HTTP/2, unless serve() refuses it;
  /// if it is null, such a client gets grpc_context::advice.
  grpc_connection(grpc_context& context, bool certificate_users, listener* http1, accepted_socket&& accepted);

  /// Sets the deadline for the client's first SETTINGS, and starts the session: after the TLS handshake, if
  /// the port has TLS.
  void start() override;
  /// Calls grpc_session::advance(), which resumes the calls and submits their answers, and then flush(). The
  /// calls advance even while a write is open. Does nothing during the handshake or while lingering.
  void proceed() override;
  /// Closes the connection if the client's first SETTINGS are overdue, if one write has taken
  /// grpc_limits::write_timeout, or if the time for lingering is over. Otherwise checks the deadlines of the
  /// calls.
  void check_deadlines(clock::time_point now) override;
  /// Calls grpc_session::drain(), and schedules proceed() to send the result. During the handshake or while
  /// lingering, it closes the connection at once.
  void drain() override;
  /// Closes the socket at once and destroys the session, which cancels the open calls. Unsent answers are
  /// lost. Does nothing if already closed.
  void close() override;

private:
  /// Schedules proceed(), unless the connection is closed.
  void wake() override;
  std::string address() const override { return client_address(); }
  const blob& certified_name() const override { return certified_name_; }
  connection_guard client_guard() const override { return guard(); }

  /// Starts the session after the TLS handshake. A client that does not speak TLS gets a refusal in plain
  /// text. After any other failure the connection ends without a session.
  void on_handshake(error_code ec);
  /// Creates the session and starts reading. If `refusal` is not empty, the client gets only that sentence. A
  /// connection beyond the node's limit is always refused.
  void serve(std::string refusal);
  /// Starts a read, unless one is open or the session is backlogged.
  void read();
  /// Passes on the bytes that have arrived, or discards them while lingering, and reads again. Closes the
  /// connection after an error, or when the client has closed its side.
  void on_read(error_code ec, std::size_t bytes);
  /// Collects the client's first bytes until they show the protocol. Passes them to the session if they begin
  /// as the HTTP/2 preface does, and otherwise hands the connection over to `http1_`.
  void choose_protocol(std::string_view bytes);
  /// Passes bytes to the session, and schedules proceed() if it then has output or is over.
  void receive(std::string_view bytes);
  /// Starts writing the session's next output, unless a write is open. If there is none, it goes on reading,
  /// or lingers if the session is over. Precondition: there is a session.
  void flush();
  /// Releases the written bytes and writes the next ones. Closes the connection after an error.
  void on_written(error_code ec);
  /// Destroys the session, closes the sending side, and discards input until the client closes the connection
  /// or two seconds have passed. Closing at once could destroy the last answer before the client has read it.
  void linger();

  grpc_context& context_;
  const bool certificate_users_;
  listener* http1_;     ///< null once the protocol is known, or if there is no choice
  std::string opening_; ///< the bytes received while the protocol is unknown
  blob certified_name_;
  std::unique_ptr<grpc_session> session_; ///< null during the handshake, and when it is over
  std::vector<char> input_;
  std::string output_;
  boost::asio::const_buffer written_; ///< output_, while it is written
  clock::time_point deadline_;        ///< for the client's first SETTINGS, or for lingering
  clock::time_point write_deadline_;  ///< for the open write; unset until check_deadlines() sees that write
  bool reading_ = false;
  bool writing_ = false;
  bool lingering_ = false;
};

} // namespace troupe::net
