#pragma once

// Writes the head of a response.

#include "net/http/message.hpp"

#include <string>
#include <string_view>

namespace troupe::net {

enum class connection_header : std::uint8_t { none, close, keep_alive };

/// How the client finds the end of the body.
enum class body_framing : std::uint8_t {
  length,    ///< by the header Content-Length
  chunks,    ///< each is sent with its size; one of size 0 is the end
  connection ///< by the end of the connection, as HTTP/1.0 has no chunks
};

/// Appends the status line, the headers and the empty line after them. `date` is a whole header line, or
/// empty; `common` has any number of them.
void append_head(std::string& out, const http_response& response, connection_header connection,
                 std::string_view date, body_framing framing = body_framing::length,
                 std::string_view common = {});
/// Appends the line before the bytes of a chunk, which a CRLF follows.
void append_chunk_size(std::string& out, std::size_t bytes);
/// The end of a body in chunks.
inline constexpr std::string_view last_chunk = "0\r\n\r\n";
/// The header line with the current time: "Date: Tue, 15 Nov 1994 08:12:31 GMT\r\n".
std::string date_header_now();

} // namespace troupe::net
