#include "net/grpc/session.hpp"

#include "net/grpc/framing.hpp"

#include <nghttp2/nghttp2.h>

#include <array>

namespace troupe::net {

namespace {

constexpr std::string_view http2_preface{NGHTTP2_CLIENT_MAGIC, NGHTTP2_CLIENT_MAGIC_LEN};
/// Nothing is read while so many frames wait, so nghttp2's own limit of acknowledgements need only be above
/// what one read can ask for.
constexpr std::size_t backlog_frames = 4'096;
constexpr std::size_t acknowledgements_max = 32'768;

std::string_view text_at(const std::uint8_t* bytes, std::size_t size) {
  return {reinterpret_cast<const char*>(bytes), size};
}

/// A few header fields. nghttp2 only reads through its pointers.
class field_list {
public:
  /// Both are literals.
  void add(std::string_view name, std::string_view value) {
    add(name, value, NGHTTP2_NV_FLAG_NO_COPY_NAME | NGHTTP2_NV_FLAG_NO_COPY_VALUE);
  }
  void add_http_status(unsigned status) {
    text_ = std::to_string(status);
    add(":status", text_, NGHTTP2_NV_FLAG_NO_COPY_NAME);
  }
  void add_status(const rpc_status& status) {
    static constexpr std::array<std::string_view, 17> numbers{
        "0", "1", "2", "3", "4", "5", "6", "7", "8", "9", "10", "11", "12", "13", "14", "15", "16"};
    add("grpc-status", numbers.at(static_cast<std::size_t>(status.code)));
    if (status.message.empty()) return;
    text_ = encode_grpc_message(status.message);
    add("grpc-message", text_, NGHTTP2_NV_FLAG_NO_COPY_NAME);
  }
  const nghttp2_nv* data() const { return fields_.data(); }
  std::size_t size() const { return size_; }

private:
  void add(std::string_view name, std::string_view value, std::uint8_t flags) {
    const auto bytes = [](std::string_view text) {
      return reinterpret_cast<std::uint8_t*>(const_cast<char*>(text.data()));
    };
    fields_.at(size_++) = {bytes(name), bytes(value), name.size(), value.size(), flags};
  }

  std::array<nghttp2_nv, 5> fields_{};
  std::size_t size_ = 0;
  std::string text_; ///< of the one value that is no literal
};

std::string http1_answer(std::string_view status, const std::string& sentence) {
  return "HTTP/1.1 " + std::string{status} +
         "\r\nContent-Type: text/plain; charset=utf-8\r\nConnection: close\r\nContent-Length: " +
         std::to_string(sentence.size() + 1) + "\r\n\r\n" + sentence + "\n";
}

bool ends_stream(const nghttp2_frame& frame) {
  return (frame.hd.type == NGHTTP2_HEADERS || frame.hd.type == NGHTTP2_DATA) &&
         (frame.hd.flags & NGHTTP2_FLAG_END_STREAM) != 0;
}

bool begins_request(const nghttp2_frame& frame) {
  return frame.hd.type == NGHTTP2_HEADERS && frame.headers.cat == NGHTTP2_HCAT_REQUEST;
}

} // namespace

/// What nghttp2 calls. The last argument of each is the grpc_session.
struct grpc_session::callbacks {
  static grpc_session& of(void* self) { return *static_cast<grpc_session*>(self); }

  static int on_begin_headers(nghttp2_session* frames, const nghttp2_frame* frame, void* self) {
    if (!begins_request(*frame)) return 0;
    auto& streams = of(self).streams_;
    auto& made = *streams.emplace_back(std::make_unique<grpc_stream>(of(self).link_, frame->hd.stream_id));
    made.place = streams.size() - 1;
    return ::nghttp2_session_set_stream_user_data(frames, made.id(), &made);
  }

  static int on_header(nghttp2_session*, const nghttp2_frame* frame, const std::uint8_t* name,
                       std::size_t name_size, const std::uint8_t* value, std::size_t value_size, std::uint8_t,
                       void* self) {
    if (auto* stream = begins_request(*frame) ? of(self).find(frame->hd.stream_id) : nullptr)
      stream->on_header(text_at(name, name_size), text_at(value, value_size));
    return 0;
  }

  static int on_data(nghttp2_session* frames, std::uint8_t, std::int32_t id, const std::uint8_t* bytes,
                     std::size_t size, void* self) {
    // Only streams hold back, so that one which waits does not stop the others.
    of(self).check(::nghttp2_session_consume_connection(frames, size));
    if (auto* stream = of(self).find(id)) stream->on_data(text_at(bytes, size));
    return 0;
  }

  static int on_frame(nghttp2_session*, const nghttp2_frame* frame, void* self) {
    if (frame->hd.type == NGHTTP2_SETTINGS) of(self).greeted_ = true;
    auto* stream = of(self).find(frame->hd.stream_id);
    if (!stream) return 0;
    if (begins_request(*frame)) stream->on_headers_end();
    if (ends_stream(*frame))
      stream->on_request_end();
    else if (frame->hd.type == NGHTTP2_DATA)
      of(self).open_window(*stream);
    return 0;
  }

  /// An answer may be complete before its request is (RFC 9113, section 8.1).
  static int on_frame_sent(nghttp2_session* frames, const nghttp2_frame* frame, void* self) {
    const auto id = frame->hd.stream_id;
    if (ends_stream(*frame) && ::nghttp2_session_get_stream_remote_close(frames, id) == 0)
      of(self).check(::nghttp2_submit_rst_stream(frames, NGHTTP2_FLAG_NONE, id, NGHTTP2_NO_ERROR));
    return 0;
  }

  static int on_stream_close(nghttp2_session*, std::int32_t id, std::uint32_t, void* self) {
    if (auto* stream = of(self).find(id)) of(self).remove(*stream);
    return 0;
  }

  /// Says how many bytes the next DATA frame has; send_data() follows at once.
  static ssize_t measure_data(nghttp2_session* frames, std::int32_t id, std::uint8_t*, std::size_t room,
                              std::uint32_t* flags, nghttp2_data_source* source, void* self) {
    auto& stream = *static_cast<grpc_stream*>(source->ptr);
    const auto bytes = std::min(room, stream.unsent_bytes());
    if (bytes > 0) *flags |= NGHTTP2_DATA_FLAG_NO_COPY;
    if (bytes < stream.unsent_bytes()) return static_cast<ssize_t>(bytes);
    const bool ended = stream.answer == grpc_stream::phase::ended; // by trailers or a reset
    if (!stream.status() || stream.abandoned() || ended) {
      if (bytes > 0) return static_cast<ssize_t>(bytes);
      if (!ended) stream.answer = grpc_stream::phase::waiting;
      return NGHTTP2_ERR_DEFERRED;
    }
    stream.answer = grpc_stream::phase::ended;
    *flags |= NGHTTP2_DATA_FLAG_EOF;
    if (!stream.is_plain()) {
      *flags |= NGHTTP2_DATA_FLAG_NO_END_STREAM;
      field_list trailers;
      trailers.add_status(*stream.status());
      of(self).check(::nghttp2_submit_trailer(frames, id, trailers.data(), trailers.size()));
    }
    return static_cast<ssize_t>(bytes);
  }

  static int send_data(nghttp2_session*, nghttp2_frame*, const std::uint8_t* header, std::size_t bytes,
                       nghttp2_data_source* source, void* self) {
    auto& out = *of(self).out_;
    auto& stream = *static_cast<grpc_stream*>(source->ptr);
    // Once for a large message, so that its start is not copied with each doubling.
    if (stream.unsent_bytes() > bytes && out.capacity() < out.size() + frame_header_bytes + bytes)
      out.reserve(std::min(out.size() + stream.unsent_bytes(), of(self).out_max_) + 2 * bytes);
    out += text_at(header, frame_header_bytes);
    stream.take_output(bytes, out);
    return out.size() < of(self).out_max_ ? 0 : NGHTTP2_ERR_PAUSE;
  }

  /// Null if memory is exhausted.
  static nghttp2_session* new_session(grpc_session& self) {
    nghttp2_session_callbacks* all = nullptr;
    nghttp2_option* options = nullptr;
    nghttp2_session* made = nullptr;
    if (::nghttp2_session_callbacks_new(&all) == 0 && ::nghttp2_option_new(&options) == 0) {
      ::nghttp2_session_callbacks_set_on_begin_headers_callback(all, on_begin_headers);
      ::nghttp2_session_callbacks_set_on_header_callback(all, on_header);
      ::nghttp2_session_callbacks_set_on_data_chunk_recv_callback(all, on_data);
      ::nghttp2_session_callbacks_set_on_frame_recv_callback(all, on_frame);
      ::nghttp2_session_callbacks_set_on_frame_send_callback(all, on_frame_sent);
      ::nghttp2_session_callbacks_set_on_stream_close_callback(all, on_stream_close);
      ::nghttp2_session_callbacks_set_send_data_callback(all, send_data);
      ::nghttp2_option_set_no_recv_client_magic(options, 1);
      // Clients send what is no authority, such as "http://HOST:PORT". grpc_request_head checks what matters.
      ::nghttp2_option_set_no_http_messaging(options, 1);
      ::nghttp2_option_set_no_auto_window_update(options, 1);
      ::nghttp2_option_set_no_closed_streams(options, 1);
      ::nghttp2_option_set_max_outbound_ack(options, acknowledgements_max);
      ::nghttp2_option_set_stream_reset_rate_limit(options, grpc_limits::resets_burst,
                                                   grpc_limits::resets_rate);
      if (::nghttp2_session_server_new2(&made, all, &self, options) != 0) made = nullptr;
    }
    ::nghttp2_option_del(options);
    ::nghttp2_session_callbacks_del(all);
    return made;
  }
};

grpc_session::grpc_session(grpc_context& context, grpc_client& client, std::string refusal)
    : link_{context, client}, refusal_(std::move(refusal)) {}

grpc_session::~grpc_session() {
  ::nghttp2_session_del(frames_);
  while (!streams_.empty())
    remove(*streams_.back());
}

void grpc_session::check(long result) {
  if (result < 0 && ::nghttp2_is_fatal(static_cast<int>(result)) != 0) failed_ = true;
}

grpc_stream* grpc_session::find(std::int32_t id) const {
  return static_cast<grpc_stream*>(::nghttp2_session_get_stream_user_data(frames_, id));
}

void grpc_session::remove(grpc_stream& stream) {
  // Destroyed last: the end of its handler may touch other streams.
  const auto gone = std::move(streams_[stream.place]);
  if (auto last = std::move(streams_.back())) {
    last->place = stream.place;
    streams_[stream.place] = std::move(last);
  }
  streams_.pop_back();
}

void grpc_session::receive(std::string_view bytes, clock::time_point now) {
  link_.now = now;
  if (failed_ || (!frames_ && !check_preface(bytes))) return;
  idle_resets_.pass(bytes, now, [this](std::string_view kept) {
    const auto* data = reinterpret_cast<const std::uint8_t*>(kept.data());
    if (!failed_ && !kept.empty() && ::nghttp2_session_mem_recv(frames_, data, kept.size()) < 0)
      failed_ = true;
  });
}

bool grpc_session::check_preface(std::string_view& bytes) {
  const auto part = bytes.substr(0, http2_preface.size() - preface_bytes_);
  if (!http2_preface.substr(preface_bytes_).starts_with(part)) {
    plain_answer_ = refusal_.empty() ? http1_answer("505 HTTP Version Not Supported", link_.context.advice)
                                     : http1_answer("503 Service Unavailable", refusal_);
    failed_ = true;
    return false;
  }
  bytes.remove_prefix(part.size());
  preface_bytes_ += part.size();
  if (preface_bytes_ == http2_preface.size()) begin();
  return frames_ && !failed_ && refusal_.empty();
}

void grpc_session::begin() {
  frames_ = callbacks::new_session(*this);
  failed_ = frames_ == nullptr;
  if (failed_) return;
  const std::array<nghttp2_settings_entry, 3> settings{
      {{NGHTTP2_SETTINGS_MAX_CONCURRENT_STREAMS, grpc_limits::streams_max},
       {NGHTTP2_SETTINGS_INITIAL_WINDOW_SIZE, grpc_limits::stream_window_bytes},
       {NGHTTP2_SETTINGS_MAX_HEADER_LIST_SIZE,
        static_cast<std::uint32_t>(link_.context.limits.header_bytes_max)}}};
  check(::nghttp2_submit_settings(frames_, NGHTTP2_FLAG_NONE, settings.data(), settings.size()));
  if (refusal_.empty())
    return check(::nghttp2_session_set_local_window_size(frames_, NGHTTP2_FLAG_NONE, 0,
                                                         grpc_limits::connection_window_bytes));
  check(::nghttp2_submit_goaway(frames_, NGHTTP2_FLAG_NONE, 0, NGHTTP2_REFUSED_STREAM,
                                reinterpret_cast<const std::uint8_t*>(refusal_.data()), refusal_.size()));
}

void grpc_session::open_window(grpc_stream& stream) {
  if (const auto bytes = stream.take_window())
    check(::nghttp2_session_consume_stream(frames_, stream.id(), bytes));
}

void grpc_session::advance(clock::time_point now) {
  link_.now = now;
  // Streams that are touched meanwhile wake the connection again, so that none keeps the loop for itself.
  advancing_.swap(link_.touched);
  for (const auto id : advancing_) {
    auto* stream = failed_ ? nullptr : find(id);
    if (!stream) continue;
    stream->advance();
    if (!stream->status()) open_window(*stream);
    answer(*stream);
  }
  advancing_.clear();
}

void grpc_session::answer(grpc_stream& stream) {
  using enum grpc_stream::phase;
  if (stream.answer == ended) return;
  if (stream.abandoned()) {
    stream.answer = ended;
    const auto why = stream.needs_http1() ? NGHTTP2_HTTP_1_1_REQUIRED : NGHTTP2_CANCEL;
    return check(::nghttp2_submit_rst_stream(frames_, NGHTTP2_FLAG_NONE, stream.id(), why));
  }
  if (stream.unsent_bytes() == 0 && !stream.status()) return;
  if (stream.answer == silent) return begin_answer(stream);
  if (stream.unsent_bytes() == 0 && !stream.is_plain()) {
    // Trailers need no window, but nghttp2 asks for data only while it has one.
    field_list trailers;
    trailers.add_status(*stream.status());
    stream.answer = ended;
    return check(::nghttp2_submit_trailer(frames_, stream.id(), trailers.data(), trailers.size()));
  }
  if (std::exchange(stream.answer, sending) == waiting)
    check(::nghttp2_session_resume_data(frames_, stream.id()));
}

void grpc_session::begin_answer(grpc_stream& stream) {
  const bool has_body = stream.unsent_bytes() > 0;
  field_list fields;
  if (stream.is_plain()) {
    fields.add_http_status(stream.page().status);
    fields.add("content-type", stream.page().content_type);
  } else {
    fields.add(":status", "200");
    fields.add("content-type", "application/grpc");
    if (!has_body) {
      fields.add("grpc-accept-encoding", "identity,gzip,deflate");
      fields.add_status(*stream.status());
    }
  }
  stream.answer = has_body ? grpc_stream::phase::sending : grpc_stream::phase::ended;
  const nghttp2_data_provider body{{.ptr = &stream}, callbacks::measure_data};
  check(::nghttp2_submit_response(frames_, stream.id(), fields.data(), fields.size(),
                                  has_body ? &body : nullptr));
}

void grpc_session::write_to(std::string& out, std::size_t bytes_max) {
  out += std::exchange(plain_answer_, {});
  out_ = &out;
  out_max_ = bytes_max;
  while (frames_ && !failed_ && out.size() < bytes_max) {
    const std::uint8_t* bytes = nullptr;
    const auto size = ::nghttp2_session_mem_send(frames_, &bytes);
    if (size < 0) failed_ = true;
    if (size <= 0) break;
    out += text_at(bytes, static_cast<std::size_t>(size));
  }
}

void grpc_session::check_deadlines(clock::time_point now) {
  link_.now = now;
  for (const auto& stream : streams_)
    stream->check_deadlines();
}

void grpc_session::drain() {
  if (!frames_) failed_ = true;
  if (failed_) return;
  const auto last = ::nghttp2_session_get_last_proc_stream_id(frames_);
  check(::nghttp2_submit_goaway(frames_, NGHTTP2_FLAG_NONE, last, NGHTTP2_NO_ERROR, nullptr, 0));
  for (const auto& stream : streams_)
    stream->drain();
}

bool grpc_session::has_output() const {
  return !plain_answer_.empty() || (frames_ && !failed_ && ::nghttp2_session_want_write(frames_) != 0);
}

bool grpc_session::backlogged() const {
  return frames_ && !failed_ && ::nghttp2_session_get_outbound_queue_size(frames_) >= backlog_frames;
}

bool grpc_session::over() const {
  return !has_output() && (failed_ || (frames_ && ::nghttp2_session_want_read(frames_) == 0));
}

} // namespace troupe::net
