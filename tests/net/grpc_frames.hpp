#pragma once

// HTTP/2 as a client of gRPC writes it, frame by frame, so that tests can write wrong frames too.

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

namespace troupe::net::test::h2 {

enum frame_type : std::uint8_t {
  data = 0,
  headers = 1,
  reset = 3,
  settings = 4,
  ping = 6,
  goaway = 7,
  window = 8
};
inline constexpr std::uint8_t end_stream = 1, end_headers = 4;
using fields = std::vector<std::pair<std::string, std::string>>;

inline std::string u32(std::size_t n) {
  return {static_cast<char>(n >> 24), static_cast<char>(n >> 16), static_cast<char>(n >> 8),
          static_cast<char>(n)};
}
inline std::uint32_t number_in(std::string_view bytes) {
  std::uint32_t n = 0;
  for (const char byte : bytes)
    n = n << 8 | static_cast<unsigned char>(byte);
  return n;
}

inline std::string frame(frame_type type, std::uint8_t flags, std::uint32_t stream,
                         std::string_view payload) {
  return u32(payload.size()).substr(1) + static_cast<char>(type) + static_cast<char>(flags) + u32(stream) +
         std::string{payload};
}

/// With the window of each stream.
inline std::string preface(std::uint32_t window_bytes = 65'535) {
  return "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n" + frame(settings, 0, 0, std::string{0, 4} + u32(window_bytes));
}

/// A string of HPACK (RFC 7541, section 5.2).
inline std::string literal(std::string_view text) {
  std::string out;
  auto size = text.size();
  if (size >= 127) {
    out += '\x7f';
    for (size -= 127; size >= 128; size /= 128)
      out += static_cast<char>(size % 128 + 128);
  }
  return out + static_cast<char>(size) + std::string{text};
}

inline std::string header_frame(std::uint32_t stream, const fields& all, std::uint8_t flags = end_headers) {
  std::string block;
  for (const auto& [name, value] : all)
    block += '\0' + literal(name) + literal(value);
  return frame(headers, flags, stream, block);
}

inline std::string begin_call(std::uint32_t stream, const std::string& path, const fields& metadata = {}) {
  fields all{{":method", "POST"},
             {":scheme", "http"},
             {":authority", "localhost"},
             {":path", path},
             {"content-type", "application/grpc"}};
  all.insert(all.end(), metadata.begin(), metadata.end());
  return header_frame(stream, all);
}

inline std::string message(std::string_view bytes) {
  return '\0' + u32(bytes.size()) + std::string{bytes};
}

/// In frames of the size that every server takes.
inline std::string data_frames(std::uint32_t stream, std::string_view bytes, bool last = false) {
  constexpr std::size_t most = 16'384;
  std::string out;
  for (; bytes.size() > most; bytes.remove_prefix(most))
    out += frame(data, 0, stream, bytes.substr(0, most));
  return out + frame(data, last ? end_stream : 0, stream, bytes);
}

inline std::string unary_call(std::uint32_t stream, const std::string& path, std::string_view request,
                              const fields& metadata = {}) {
  return begin_call(stream, path, metadata) + data_frames(stream, message(request), true);
}

} // namespace troupe::net::test::h2
