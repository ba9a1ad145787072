#include "net/grpc/idle_resets.hpp"

#include "net/grpc/context.hpp"
#include "net/grpc/framing.hpp"

#include <nghttp2/nghttp2.h>

#include <algorithm>

namespace troupe::net {

void idle_reset_filter::pass(std::string_view bytes, clock::time_point now,
                             const std::function<void(std::string_view)>& deliver) {
  std::size_t undelivered = 0;
  for (std::size_t at = 0; at < bytes.size();) {
    if (payload_left_ > 0) {
      const auto payload = std::min(payload_left_, bytes.size() - at);
      payload_left_ -= payload;
      at += payload;
      if (dropping_) undelivered = at;
      continue;
    }
    const auto part = bytes.substr(at, frame_header_bytes - header_.size());
    header_ += part;
    const bool complete = header_.size() == frame_header_bytes;
    if (complete) begin_frame(now);
    if (part.size() < frame_header_bytes || dropping_) {
      deliver(bytes.substr(undelivered, at - undelivered));
      undelivered = at + part.size();
      if (complete && !dropping_) deliver(header_);
    }
    at += part.size();
    if (complete) header_.clear();
  }
  deliver(bytes.substr(undelivered));
}

void idle_reset_filter::begin_frame(clock::time_point now) {
  constexpr auto share = std::chrono::microseconds{1'000'000 / grpc_limits::resets_rate};
  constexpr auto burst = share * std::int64_t{grpc_limits::resets_burst};
  const std::string_view header = header_;
  const auto type = header[3];
  const auto stream = big_endian_number(header.substr(5)) & INT32_MAX;
  payload_left_ = big_endian_number(header.substr(0, 3));
  if (type == NGHTTP2_HEADERS) newest_stream_ = std::max(newest_stream_, stream);
  dropping_ = type == NGHTTP2_RST_STREAM && payload_left_ == 4 && stream % 2 == 1 &&
              stream > newest_stream_ && paid_until_ < now + burst;
  if (dropping_) paid_until_ = std::max(paid_until_, now) + share;
}

} // namespace troupe::net
