#pragma once

// The server's side of one gRPC connection, without the socket: bytes in, bytes out. nghttp2 does the framing
// of HTTP/2. The session reads no clock: its caller passes the time. It calls handlers only within receive()
// and advance(), but write_to() and the destructor may destroy them too.

#include "net/grpc/idle_resets.hpp"
#include "net/grpc/stream.hpp"

struct nghttp2_session;

namespace troupe::net {

class grpc_session {
public:
  using clock = grpc_link::clock;

  /// If `refusal` is not empty, no call is served and the client gets only this sentence: in a GOAWAY frame
  /// if it speaks HTTP/2, and otherwise in an HTTP/1.1 response with status 503.
  grpc_session(grpc_context& context, grpc_client& client, std::string refusal = {});
  grpc_session(const grpc_session&) = delete;
  grpc_session& operator=(const grpc_session&) = delete;
  /// Cancels the open calls.
  ~grpc_session();

  /// Processes bytes from the client, which may open calls and run their handlers. After a fatal error,
  /// further bytes are ignored. Check has_output() and over() afterwards: frames such as acknowledgements
  /// cause no grpc_client::wake().
  void receive(std::string_view bytes, clock::time_point now);
  /// Does what handlers have asked for: resumes their input, submits their answers to nghttp2 and ends
  /// finished calls. Call it after grpc_client::wake(), even if nothing can be written.
  void advance(clock::time_point now);
  /// Appends the bytes to send to `out`, until there are no more or `out` has at least `bytes_max` bytes. The
  /// last frame may go beyond that size. It destroys the streams that these frames close, and calls
  /// grpc_client::wake() for those that are no longer congested.
  void write_to(std::string& out, std::size_t bytes_max);
  /// Ends the calls that are overdue, as grpc_stream::check_deadlines() describes.
  void check_deadlines(clock::time_point now);
  /// Prepares for the node's stop: sends GOAWAY, so that the client goes elsewhere, and ends the calls whose
  /// method takes_any_time() with UNAVAILABLE. Other open calls go on. Without a complete preface the session
  /// just ends.
  void drain();

  /// Returns whether the client has sent the HTTP/2 preface and its first SETTINGS frame.
  bool greeted() const { return greeted_; }
  /// Returns whether write_to() may have bytes to send. An answer that still waits for advance() does not
  /// count.
  bool has_output() const;
  /// Returns whether so many frames wait to be written that nothing should be read meanwhile.
  bool backlogged() const;
  /// Returns whether nothing more will be read or written, so that the connection should be closed.
  bool over() const;

private:
  /// The functions that nghttp2 calls.
  struct callbacks;

  /// Removes the next part of the HTTP/2 preface from `bytes`, and calls begin() once the preface is
  /// complete. Returns whether the remaining bytes are to be processed: false if the preface is incomplete,
  /// the client is refused, or the session has failed. A client that sends something else gets an error in
  /// HTTP/1.1.
  bool check_preface(std::string_view& bytes);
  /// Creates the session of nghttp2 and submits the server's SETTINGS, followed by GOAWAY if there is a
  /// refusal.
  void begin();
  /// Returns the open stream with this id, or null. Precondition: begin() has created `frames_`.
  grpc_stream* find(std::int32_t id) const;
  /// Gives the flow-control window that the client has used on the stream back to it, unless the stream is
  /// paused or congested.
  void open_window(grpc_stream& stream);
  /// Tells nghttp2 what is next for the stream: a reset if it is abandoned, or else the response's header
  /// fields, more data, or the trailers. Does nothing if there is nothing to send.
  void answer(grpc_stream& stream);
  /// Submits the response's header fields. If a gRPC call ends without a message, they include its status
  /// (Trailers-Only).
  void begin_answer(grpc_stream& stream);
  /// Destroys a stream, which cancels its call if that is still open.
  void remove(grpc_stream& stream);
  /// Marks the session as failed if `result`, the return value of a function of nghttp2, is a fatal error.
  /// After that, none of these functions may be called again.
  void check(long result);

  grpc_link link_;
  std::string refusal_;
  nghttp2_session* frames_ = nullptr; ///< null before the preface
  idle_reset_filter idle_resets_;
  std::vector<std::unique_ptr<grpc_stream>> streams_;
  std::vector<std::int32_t> advancing_; ///< the ids of the streams that advance() is working on
  std::string plain_answer_;            ///< the unsent answer to a client that does not speak HTTP/2
  std::string* out_ = nullptr;          ///< the `out` of write_to(), valid only while that runs
  std::size_t out_max_ = 0;             ///< its `bytes_max`
  std::size_t preface_bytes_ = 0;       ///< received so far
  bool greeted_ = false;
  bool failed_ = false;
};

} // namespace troupe::net
