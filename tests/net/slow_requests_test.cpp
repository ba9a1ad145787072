// The lines of the log about slow requests.

#include "net/frontend/slow_requests.hpp"

#include "net/http/metrics.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe::net::slow_requests_tests {
namespace {

using namespace std::chrono_literals;
using ::testing::HasSubstr;
using ::testing::Not;

answered_request get_of(std::string_view key) {
  return {"GET", "kv", key, 200, 0, 17, 812'345us};
}

TEST(slow_requests, begin_at_the_threshold) {
  EXPECT_FALSE(slow_requests{500ms}.is_slow(499'999us));
  EXPECT_TRUE(slow_requests{500ms}.is_slow(500ms));
  EXPECT_FALSE(may_be_slow(route_family::health));
  EXPECT_FALSE(may_be_slow(route_family::watch));
  EXPECT_TRUE(may_be_slow(route_family::kv));
  EXPECT_FALSE(slow_requests{0ms}.is_slow(1h));
}

TEST(slow_requests, are_described_in_one_line) {
  slow_requests slow{500ms};
  EXPECT_EQ(
      slow.line(get_of("users/17")),
      "slow request: method=GET route=kv key=\"users/17\" ms=812 status=200 request_bytes=0 answer_bytes=17");
  EXPECT_EQ(slow.line({"POST", "bulk", {}, 504, 1'000, 99, 6s}),
            "slow request: method=POST route=bulk ms=6000 status=504 request_bytes=1000 answer_bytes=99");
}

TEST(slow_requests, cannot_put_lines_into_the_log_by_their_keys) {
  slow_requests slow{500ms};
  EXPECT_THAT(slow.line(get_of("a\nb\"c")).value(), HasSubstr("key=\"a\\nb\\\"c\" "));
  EXPECT_THAT(slow.line(get_of("\xff\n")).value(), HasSubstr("key={\"base64\":\"/wo=\"} "));
  const std::string longest(slow_requests::shown_key_bytes_max, 'k');
  EXPECT_THAT(slow.line(get_of(longest)).value(), HasSubstr("key=\"" + longest + "\" "));
  const auto longer = slow.line(get_of(longest + "k")).value();
  EXPECT_THAT(longer, HasSubstr(" key_bytes=65 "));
  EXPECT_THAT(longer, Not(HasSubstr("kk")));
}

TEST(slow_requests, beyond_the_limit_are_counted) {
  slow_requests slow{500ms};
  const slow_requests::clock::time_point begin{1h};
  EXPECT_FALSE(slow.time_passed(begin));
  for (std::size_t i = 0; i < slow_requests::lines_max; ++i)
    EXPECT_TRUE(slow.line(get_of("a")));
  for (int i = 0; i < 5; ++i)
    EXPECT_FALSE(slow.line(get_of("a")));
  EXPECT_FALSE(slow.time_passed(begin + slow_requests::period - 1ms));
  EXPECT_EQ(slow.time_passed(begin + slow_requests::period),
            "slow requests: 5 more within the last 10 s; the slowest took 812 ms");
  EXPECT_TRUE(slow.line(get_of("a"))) << "a new period";
  EXPECT_FALSE(slow.end_period()) << "there were no others";
}

} // namespace
} // namespace troupe::net::slow_requests_tests
