#include "net/grpc/inflate.hpp"

#include <zlib.h>

#include <algorithm>
#include <memory>

namespace troupe::net {

result<std::string> inflate_message(std::string_view compressed, std::size_t bytes_max) {
  constexpr int either_header = 32;
  constexpr std::size_t first_bytes = 1'024;
  z_stream stream{};
  if (inflateInit2(&stream, MAX_WBITS + either_header) != Z_OK)
    return error{errc::unavailable, "there is no memory to decompress the message"};
  const std::unique_ptr<z_stream, decltype(&::inflateEnd)> guard{&stream, &::inflateEnd};
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(compressed.data()));
  stream.avail_in = static_cast<uInt>(compressed.size());
  std::string out;
  int state = Z_OK;
  while (state == Z_OK && stream.total_out <= bytes_max) {
    out.resize(std::min(std::max(2 * out.size(), first_bytes), bytes_max + 1));
    stream.next_out = reinterpret_cast<Bytef*>(out.data()) + stream.total_out;
    stream.avail_out = static_cast<uInt>(out.size() - stream.total_out);
    state = ::inflate(&stream, Z_NO_FLUSH);
  }
  // In the words of grpc-go.
  if (stream.total_out > bytes_max)
    return error{errc::too_large,
                 "grpc: received message after decompression larger than max " + std::to_string(bytes_max)};
  if (state != Z_STREAM_END || stream.avail_in != 0)
    return error{errc::corrupt, "the message is marked as compressed, but cannot be decompressed"};
  out.resize(stream.total_out);
  return out;
}

} // namespace troupe::net
