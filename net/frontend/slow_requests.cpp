#include "net/frontend/slow_requests.hpp"

#include "formats/json/text.hpp"

#include <algorithm>
#include <utility>

namespace troupe::net {

namespace {

std::int64_t in_ms(std::chrono::nanoseconds time) {
  return std::chrono::duration_cast<std::chrono::milliseconds>(time).count();
}

} // namespace

std::optional<std::string> slow_requests::line(const answered_request& request) {
  if (lines_ == lines_max) {
    ++others_;
    slowest_ = std::max(slowest_, request.took);
    return std::nullopt;
  }
  ++lines_;
  std::string text = "slow request: method=";
  text += request.method;
  text += " route=";
  text += request.route;
  if (request.key.size() > shown_key_bytes_max) {
    append_field(text, " key_bytes=", std::uint64_t{request.key.size()});
  } else if (!request.key.empty()) {
    text += " key=";
    append_json_bytes(text, request.key);
  }
  append_field(text, " ms=", in_ms(request.took));
  append_field(text, " status=", std::uint64_t{request.status});
  append_field(text, " request_bytes=", std::uint64_t{request.request_bytes});
  append_field(text, " answer_bytes=", std::uint64_t{request.answer_bytes});
  return text;
}

std::optional<std::string> slow_requests::time_passed(clock::time_point now) {
  if (now < period_end_) return std::nullopt;
  period_end_ = now + period;
  return end_period();
}

std::optional<std::string> slow_requests::end_period() {
  lines_ = 0;
  if (others_ == 0) return std::nullopt;
  std::string text = "slow requests: ";
  append_number(text, std::exchange(others_, 0));
  append_field(text, " more within the last ", std::int64_t{period.count()});
  append_field(text, " s; the slowest took ", in_ms(std::exchange(slowest_, {})));
  return text + " ms";
}

} // namespace troupe::net
