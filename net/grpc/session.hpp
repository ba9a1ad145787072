#pragma once

// The server's side of one gRPC connection, without the socket: bytes in, bytes out. nghttp2 does the framing
// of HTTP/2. Told the time. Handlers run only within receive(), advance() and check_deadlines().

#include "net/grpc/idle_resets.hpp"
#include "net/grpc/stream.hpp"

struct nghttp2_session;

namespace troupe::net {

class grpc_session {
public:
  using clock = grpc_link::clock;

  /// With a `refusal`, a sentence, the client gets only that, in the protocol that it begins to speak.
  grpc_session(grpc_context& context, grpc_client& client, std::string refusal = {});
  grpc_session(const grpc_session&) = delete;
  grpc_session& operator=(const grpc_session&) = delete;
  /// Cancels the open calls.
  ~grpc_session();

  void receive(std::string_view bytes, clock::time_point now);
  /// Does what handlers have asked for. Call it after grpc_client::wake(), even if nothing can be written.
  void advance(clock::time_point now);
  /// Appends what is to be sent, until `out` has about `bytes_max`.
  void write_to(std::string& out, std::size_t bytes_max);
  void check_deadlines(clock::time_point now);
  /// The node stops: tells the client to go elsewhere, and ends the calls that may wait.
  void drain();

  /// The client has begun as HTTP/2 demands.
  bool greeted() const { return greeted_; }
  bool has_output() const;
  /// So many frames wait to be written that nothing should be read meanwhile.
  bool backlogged() const;
  /// Nothing more is read or written: close the connection.
  bool over() const;

private:
  struct callbacks;

  /// False: not enough has arrived yet, or the client is refused.
  bool check_preface(std::string_view& bytes);
  void begin();
  grpc_stream* find(std::int32_t id) const;
  void open_window(grpc_stream& stream);
  void answer(grpc_stream& stream);
  void begin_answer(grpc_stream& stream);
  void remove(grpc_stream& stream);
  /// For the result of a function of nghttp2. After a fatal error none may be called again.
  void check(long result);

  grpc_link link_;
  std::string refusal_;
  nghttp2_session* frames_ = nullptr; ///< null before the preface
  idle_reset_filter idle_resets_;
  std::vector<std::unique_ptr<grpc_stream>> streams_;
  std::vector<std::int32_t> advancing_;
  std::string plain_answer_;   ///< to a client that does not speak HTTP/2
  std::string* out_ = nullptr; ///< during write_to()
  std::size_t out_max_ = 0;
  std::size_t preface_bytes_ = 0;
  bool greeted_ = false;
  bool failed_ = false;
};

} // namespace troupe::net
