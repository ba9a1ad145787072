#include "net/frontend/recent_metrics.hpp"

#include <boost/json/parse.hpp>
#include <gtest/gtest.h>
#include <prometheus/counter.h>
#include <prometheus/histogram.h>
#include <prometheus/registry.h>

namespace troupe::net::recent_metrics_tests {
namespace {

class recent_samples : public testing::Test {
protected:
  void observe(const std::string& route, double seconds, int times) {
    auto& one = durations.Add({{"route", route}}, prometheus::Histogram::BucketBoundaries{0.001, 0.01});
    for (int i = 0; i < times; ++i)
      one.Observe(seconds);
  }
  void sample_at(std::int64_t ms) { recent.add(registry.Collect(), ms, recent_metrics::interval); }
  boost::json::array after(std::int64_t ms) const {
    return boost::json::parse(recent.document(ms)).at("samples").as_array();
  }

  prometheus::Registry registry;
  prometheus::Family<prometheus::Histogram>& durations =
      prometheus::BuildHistogram().Name("troupe_http_request_duration_seconds").Register(registry);
  recent_metrics recent;
};

TEST_F(recent_samples, a_sample_covers_only_the_requests_of_its_own_interval) {
  auto& changes = prometheus::BuildCounter().Name("troupe_raft_leader_changes_total").Register(registry);
  observe("kv", 5, 1'000);
  sample_at(1);
  observe("kv", 0.0002, 50);
  observe("search", 0.002, 50);
  observe("watch", 30, 100);
  changes.Add({}).Increment();
  sample_at(2);
  sample_at(3);
  const auto samples = after(0);
  ASSERT_EQ(samples.size(), 2U);
  EXPECT_EQ(samples[0].at("requests_per_second").to_number<double>(), 20);
  EXPECT_EQ(samples[0].at("request_p50_ms").to_number<double>(), 1);
  EXPECT_NEAR(samples[0].at("request_p99_ms").to_number<double>(), 9.82, 1e-6);
  EXPECT_EQ(samples[0].at("leader_changes").to_number<int>(), 1);
  EXPECT_TRUE(samples[1].at("request_p50_ms").is_null());
  EXPECT_EQ(samples[1].at("leader_changes").to_number<int>(), 0);
}

TEST_F(recent_samples, cover_an_hour_and_ascend_when_the_clock_goes_back) {
  for (std::int64_t ms = 1; ms <= 2'000; ++ms)
    sample_at(ms);
  EXPECT_EQ(after(0).size(), recent_metrics::samples_max);
  EXPECT_EQ(after(1'990).size(), 10U);
  sample_at(1'995);
  EXPECT_EQ(after(1'990).size(), 5U);
}

} // namespace
} // namespace troupe::net::recent_metrics_tests
