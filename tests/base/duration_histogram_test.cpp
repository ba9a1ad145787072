// Durations in buckets, as /metrics shows them.

#include "base/duration_histogram.hpp"

#include <gtest/gtest.h>

namespace troupe::duration_histogram_tests {
namespace {

using namespace std::chrono_literals;

std::size_t bucket_of(std::chrono::nanoseconds took) {
  duration_histogram h;
  h.add(took);
  for (std::size_t bucket = 0; bucket < duration_histogram::buckets; ++bucket)
    if (h.counts()[bucket] != 0) return bucket;
  return duration_histogram::buckets;
}

TEST(duration_histogram, has_bounds_that_people_can_read) {
  EXPECT_EQ(duration_histogram::bound(0), 62'500ns);
  EXPECT_EQ(duration_histogram::bound(4), 1ms);
  EXPECT_EQ(duration_histogram::bound(duration_histogram::buckets - 2), 8'192ms);
}

TEST(duration_histogram, a_bound_belongs_to_its_own_bucket) {
  for (std::size_t bucket = 0; bucket + 1 < duration_histogram::buckets; ++bucket) {
    EXPECT_EQ(bucket_of(duration_histogram::bound(bucket)), bucket);
    EXPECT_EQ(bucket_of(duration_histogram::bound(bucket) + 1ns), bucket + 1);
  }
}

TEST(duration_histogram, takes_every_duration) {
  EXPECT_EQ(bucket_of(0ns), 0u);
  EXPECT_EQ(bucket_of(-5ms), 0u);
  EXPECT_EQ(bucket_of(std::chrono::nanoseconds::max()), duration_histogram::buckets - 1);
}

TEST(duration_histogram, adds_up) {
  duration_histogram h;
  h.add(1ms);
  h.add(1ms);
  h.add(3s);
  EXPECT_EQ(h.sum(), 3'002ms);
  EXPECT_EQ(h.counts()[4], 2u);
}

} // namespace
} // namespace troupe::duration_histogram_tests
