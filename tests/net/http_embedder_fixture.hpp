#pragma once

// An embedder for a scripted service, on a clock that only its waits advance.

#include "net/embedding/http_embedder.hpp"
#include "tests/net/embedding_service.hpp"
#include "tests/seed.hpp"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace troupe::net::http_embedder_tests {

class http_embedder_test : public ::testing::Test {
protected:
  http_embedder_options options(const service& s) {
    http_embedder_options o;
    o.url = s.url() + "/";
    o.model = "some-model";
    o.dimension = 3;
    o.tries = 3;
    o.backoff = std::chrono::milliseconds{100};
    o.backoff_max = std::chrono::milliseconds{150};
    o.wait = [this](std::chrono::milliseconds time) {
      waits_.push_back(time.count());
      now_ms_ += time.count();
    };
    o.now_ms = [this] { return now_ms_; };
    o.pace = std::make_shared<endpoint_pace>(test_seed(1));
    return o;
  }

  result<passage_vectors> embed(const service& s, std::string_view text = "hello") {
    auto embedder = http_embedder::make(options(s));
    EXPECT_TRUE(embedder);
    return (*embedder)->embed(text);
  }

  std::vector<std::int64_t> waits_;
  std::int64_t now_ms_ = 1;
};

} // namespace troupe::net::http_embedder_tests
