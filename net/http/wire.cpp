#include "net/http/wire.hpp"

#include "net/http/append.hpp"

#include <ostream> // boost/beast/http/status.hpp needs it, but does not include it

#include <boost/beast/http/status.hpp>

#include <charconv>
#include <cstdio>
#include <ctime>

namespace troupe::net {

namespace {

std::string_view cache_header(cache_control caching) {
  switch (caching) {
  case cache_control::no_cache: return "Cache-Control: no-cache\r\n";
  case cache_control::one_hour: return "Cache-Control: max-age=3600\r\n";
  case cache_control::no_store: break;
  }
  return "Cache-Control: no-store\r\n";
}

} // namespace

void append_head(std::string& out, const http_response& response, connection_header connection,
                 std::string_view date, body_framing framing, std::string_view common) {
  const auto reason = boost::beast::http::obsolete_reason(boost::beast::http::int_to_status(response.status));
  append_all(out, "HTTP/1.1 ", decimal_digits{response.status}, " ",
             std::string_view{reason.data(), reason.size()}, "\r\n", date);
  if (!response.content_type.empty()) append_all(out, "Content-Type: ", response.content_type, "\r\n");
  append_all(out, cache_header(response.caching), common, response.headers);
  if (response.retry_after_s != 0)
    append_all(out, "Retry-After: ", decimal_digits{response.retry_after_s}, "\r\n");
  // A 204 has no Content-Length, and that of a 304 would have to be that of the 200 response (RFC 9110 §8.6).
  if (framing == body_framing::chunks)
    out += "Transfer-Encoding: chunked\r\n";
  else if (framing == body_framing::length && response.status != 304 && response.status != 204)
    append_all(out, "Content-Length: ", decimal_digits{response.body.size()}, "\r\n");
  if (connection == connection_header::close) out += "Connection: close\r\n";
  if (connection == connection_header::keep_alive) out += "Connection: keep-alive\r\n";
  out += "\r\n";
}

void append_chunk_size(std::string& out, std::size_t bytes) {
  char digits[2 * sizeof bytes];
  out.append(digits, std::to_chars(digits, digits + sizeof digits, bytes, 16).ptr);
  out += "\r\n";
}

std::string date_header_now() {
  // strftime() would use the names of days and months of the locale.
  static constexpr const char* days[] = {"Sun", "Mon", "Tue", "Wed", "Thu", "Fri", "Sat"};
  static constexpr const char* months[] = {"Jan", "Feb", "Mar", "Apr", "May", "Jun",
                                           "Jul", "Aug", "Sep", "Oct", "Nov", "Dec"};
  const std::time_t now = std::time(nullptr);
  std::tm utc{};
  gmtime_r(&now, &utc);
  char line[64];
  std::snprintf(line, sizeof line, "Date: %s, %02d %s %d %02d:%02d:%02d GMT\r\n", days[utc.tm_wday],
                utc.tm_mday, months[utc.tm_mon], utc.tm_year + 1900, utc.tm_hour, utc.tm_min, utc.tm_sec);
  return line;
}

} // namespace troupe::net
