#pragma once

// Joins a socket and a grpc_session. Includes Asio.

#include "net/grpc/session.hpp"
#include "net/transport/connection.hpp"

namespace troupe::net {

class grpc_connection final : public connection, private grpc_client {
public:
  /// `certificate_users`: the name in the client's certificate goes into the credentials of its calls.
  /// `http1`: gets the connection if the client does not speak HTTP/2; may be null.
  grpc_connection(grpc_context& context, bool certificate_users, listener* http1, accepted_socket&& accepted);

  void start() override;
  void proceed() override;
  void check_deadlines(clock::time_point now) override;
  void drain() override;
  void close() override;

private:
  void wake() override;
  std::string address() const override { return client_address(); }
  const blob& certified_name() const override { return certified_name_; }

  void on_handshake(error_code ec);
  void serve(std::string refusal);
  void read();
  void on_read(error_code ec, std::size_t bytes);
  void choose_protocol(std::string_view bytes);
  void receive(std::string_view bytes);
  void flush();
  void on_written(error_code ec);
  void linger();

  grpc_context& context_;
  const bool certificate_users_;
  listener* http1_;     ///< null once the protocol is known
  std::string opening_; ///< the bytes until then
  blob certified_name_;
  std::unique_ptr<grpc_session> session_; ///< null during the handshake, and when it is over
  std::vector<char> input_;
  std::string output_;
  boost::asio::const_buffer written_; ///< output_, while it is written
  clock::time_point deadline_;        ///< of the preface, or of lingering
  clock::time_point write_deadline_;
  bool reading_ = false;
  bool writing_ = false;
  bool lingering_ = false;
};

} // namespace troupe::net
