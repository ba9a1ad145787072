// How the HTTP embedder finds the text that makes a batch fail, and adapts the rate and size of its requests.

#include "command/limits.hpp"
#include "tests/net/http_embedder_fixture.hpp"

#include <algorithm>

namespace troupe::net::http_embedder_tests {
namespace {

using strings = std::vector<std::string>;

strings inputs_of(const request& asked) {
  return json::value_to<strings>(json::parse(asked.body()).at("input"));
}

/// `bad` answers the requests with an input for which `is_bad` holds.
service::script unless(const std::function<bool(const std::string&)>& is_bad, const service::script& bad) {
  return [=](const request& asked) {
    return std::ranges::any_of(inputs_of(asked), is_bad) ? bad(asked) : vectors_for(asked, 3);
  };
}

bool is_poison(const std::string& text) {
  return text.find("poison") != std::string::npos;
}

service::script says_later(unsigned status, const std::string& retry_after) {
  return [=](const request&) {
    auto r = answer(status, "later");
    r.set(http::field::retry_after, retry_after);
    return r;
  };
}

class http_embedder_batch : public http_embedder_test {
protected:
  /// Embeds the texts, and returns a sign for each: embedded (+), refused (x), or to be tried again (?).
  std::string outcomes(http_embedder& embedder, const strings& texts,
                       search::text_role role = search::text_role::stored) {
    batch_ = embedder.embed_all(texts, {.role = role});
    std::string out;
    for (const auto& made : batch_.texts)
      out += made ? '+' : made.error().code == errc::io_error ? 'x' : '?';
    return out;
  }
  std::string outcomes(const http_embedder_options& o, const strings& texts,
                       search::text_role role = search::text_role::stored) {
    return outcomes(**http_embedder::make(o), texts, role);
  }

  search::embedded_batch batch_;
  const strings poisoned_{"a", "bb", "poison", "dddd", "eeeee"};
};

TEST_F(http_embedder_batch, only_the_text_that_is_refused_alone_has_failed) {
  for (const auto& refusal : {says(400, "no"), says(413, "no"), says(422, "no"), says(424, "no"),
                              says(500, "no"), says(200, R"({"data":[{"embedding":[0,0,0]}]})")}) {
    service s{{unless(is_poison, refusal)}};
    ASSERT_EQ(outcomes(options(s), poisoned_), "++x++");
    EXPECT_EQ(batch_.outage, "");
    for (const std::size_t i : {0, 1, 3, 4})
      EXPECT_EQ(batch_.texts[i]->vectors.at(0), static_cast<float>(i + 1));
  }
}

TEST_F(http_embedder_batch, a_text_that_times_out_can_be_retried_and_does_not_block_the_others) {
  for (const unsigned status : {408, 502, 503, 504}) {
    service s{{unless(is_poison, says(status, "no"))}};
    EXPECT_EQ(outcomes(options(s), poisoned_), "++?++") << status;
    EXPECT_EQ(batch_.outage, "");
  }
}

TEST_F(http_embedder_batch, an_error_for_every_text_is_treated_as_an_outage) {
  for (const unsigned status : {200, 400, 401, 404, 429, 500, 503}) {
    service s{{says(status, "no")}};
    EXPECT_EQ(outcomes(options(s), poisoned_), "?????") << status;
    EXPECT_NE(batch_.outage, "");
    EXPECT_LE(s.requests().size(), 5U);
  }
}

TEST_F(http_embedder_batch, an_outage_at_any_moment_fails_no_healthy_text) {
  for (std::size_t good = 0; good < 12; ++good) {
    std::deque<service::script> scripts(good, unless(is_poison, says(500, "no")));
    scripts.push_back(says(500, "down"));
    service s{scripts};
    EXPECT_THAT(outcomes(options(s), poisoned_), ::testing::MatchesRegex("[+?]{2}[x?][+?]{2}")) << good;
  }
}

TEST_F(http_embedder_batch, a_refused_passage_is_halved_until_it_is_accepted) {
  service s{{unless([](const std::string& text) { return text.size() > 300; }, says(500, "too large"))}};
  std::string text;
  while (text.size() < 300 * http_embedder_passage_bytes)
    text += "日本";
  ASSERT_EQ(outcomes(options(s), {text, "short"}), "++");
  const auto& made = *batch_.texts[0];
  ASSERT_EQ(made.passages.size(), limits::passages_max);
  ASSERT_EQ(made.vectors.size(), 3 * made.passages.size());
  std::uint32_t at = 0;
  for (std::size_t i = 0; i < made.passages.size(); at = made.passages[i++].end) {
    EXPECT_EQ(made.passages[i].begin, at);
    EXPECT_EQ(at % 3, 0U) << "between characters";
    EXPECT_EQ(made.vectors[3 * i], static_cast<float>(made.passages[i].end - at));
  }
}

TEST_F(http_embedder_batch, a_refused_query_fails_and_is_not_shortened) {
  service s{{unless(is_poison, says(400, "no"))}};
  EXPECT_EQ(outcomes(options(s), {std::string(100, 'a') + " poison"}, search::text_role::query), "x");
}

TEST_F(http_embedder_batch, a_server_error_for_one_query_is_retryable_and_not_an_outage) {
  service s{{unless(is_poison, says(500, "no"))}};
  EXPECT_EQ(outcomes(options(s), {"poison"}, search::text_role::query), "?");
  EXPECT_EQ(batch_.outage, "") << "other callers are served";
}

TEST_F(http_embedder_batch, a_batch_resumes_where_a_rate_limit_interrupted_it) {
  int count = 0;
  const auto serves = unless(is_poison, says(400, "no"));
  service s{{[&](const request& asked) { return count++ % 6 == 0 ? serves(asked) : answer(429, "slowly"); }}};
  auto o = options(s);
  o.tries = 1;
  EXPECT_EQ(outcomes(o, poisoned_), "++x++");
}

TEST_F(http_embedder_batch, waits_as_long_as_retry_after_says) {
  service s{{says_later(429, "7"), says_later(503, "3"), gives_vectors(3)}};
  EXPECT_EQ(outcomes(options(s), {"a"}), "+");
  EXPECT_THAT(waits_, ::testing::ElementsAre(7'000, 3'000));
}

TEST_F(http_embedder_batch, a_long_retry_after_holds_back_all_connections_but_no_query) {
  for (const auto* later : {"999999999", "Fri, 31 Dec 2100 23:59:59 GMT"}) {
    service s{{says_later(429, later), gives_vectors(3)}};
    const auto o = options(s);
    EXPECT_EQ(outcomes(o, {"a"}), "?");
    EXPECT_EQ(batch_.retry_after_ms, 3'600'000) << later;
    EXPECT_EQ(outcomes(o, {"a"}, search::text_role::query), "+");
    EXPECT_EQ(outcomes(o, {"a"}), "?");
    EXPECT_EQ(s.requests().size(), 2U);
    now_ms_ += 3'600'000;
    EXPECT_EQ(outcomes(o, {"a"}), "+");
  }
}

TEST_F(http_embedder_batch, requests_shrink_for_an_endpoint_that_is_too_slow_for_them) {
  service s{{hangs(), gives_vectors(3)}};
  auto o = options(s);
  o.timeout = std::chrono::seconds{2};
  o.tries = 1;
  o.inputs_max = 4;
  const auto embedder = http_embedder::make(o);
  const strings four(4, "a");
  EXPECT_EQ(outcomes(**embedder, four), "++++");
  EXPECT_EQ(outcomes(**embedder, four), "++++");
  EXPECT_EQ(inputs_of(s.requests().back()).size(), 2U);
  for (unsigned i = 0; i < request_size::quick_answers_to_grow; ++i)
    outcomes(**embedder, four);
  EXPECT_EQ(inputs_of(s.requests().back()).size(), 4U);
}

TEST_F(http_embedder_batch, requests_shrink_for_a_rate_limit_that_never_admits_them) {
  service s{
      {[](const request& r) { return inputs_of(r).size() > 2 ? answer(429, "tokens") : vectors_for(r, 3); }}};
  const auto embedder = http_embedder::make(options(s));
  EXPECT_EQ(outcomes(**embedder, poisoned_), "?????");
  now_ms_ += request_size::limited_ms_max;
  EXPECT_EQ(outcomes(**embedder, poisoned_), "?????");
  EXPECT_EQ(outcomes(**embedder, poisoned_), "+++++");
}

TEST_F(http_embedder_batch, a_limit_of_inputs_is_learnt_once) {
  int refusals = 0;
  service s{{[&](const request& r) {
    return inputs_of(r).size() > 10 && ++refusals ? answer(413, "10") : vectors_for(r, 3);
  }}};
  const auto embedder = http_embedder::make(options(s));
  for (int i = 0; i < 10; ++i)
    EXPECT_EQ(outcomes(**embedder, strings(32, "a")), std::string(32, '+'));
  EXPECT_LE(refusals, 5) << "32, 16 and 16; then one more batch tries 16";
}

TEST_F(http_embedder_batch, a_refused_text_does_not_shrink_the_requests) {
  service s{{unless(is_poison, says(400, "no"))}};
  const auto embedder = http_embedder::make(options(s));
  outcomes(**embedder, poisoned_);
  outcomes(**embedder, strings(32, "a"));
  EXPECT_EQ(inputs_of(s.requests().back()).size(), 32U);
}

/// Admits so many requests in any minute, and counts the refused ones too.
struct rate_limit {
  std::ptrdiff_t most;
  const std::int64_t& now_ms;
  std::vector<std::int64_t> times = {};

  bool has_room() const {
    return std::ranges::count_if(times, [&](auto at) { return at > now_ms - 60'000; }) < most;
  }
  response operator()(const request& asked) {
    const bool admits = has_room();
    times.push_back(now_ms);
    return admits ? vectors_for(asked, 3) : answer(429, "slowly");
  }
};

TEST_F(http_embedder_batch, embedding_adapts_to_a_rate_limit_and_leaves_capacity_for_queries) {
  for (const int most : {3, 30}) {
    rate_limit limit{most, now_ms_};
    service s{{std::ref(limit)}};
    auto o = options(s);
    int seconds = 0, with_room = 0, embedded = 0;
    o.wait = [&](auto) {
      now_ms_ += 1'000;
      ++seconds;
      with_room += limit.has_room();
    };
    const auto embedder = http_embedder::make(o);
    for (; seconds < 1'800; o.wait({}))
      embedded += outcomes(**embedder, {"a"}) == "+";
    EXPECT_GT(embedded, most * 30 / 3) << most;
    EXPECT_GT(with_room, most == 3 ? 0 : seconds * 3 / 4) << most;
  }
}

TEST_F(http_embedder_batch, a_single_refusal_does_not_lastingly_slow_or_shrink_requests) {
  service s{{says(400, "oh"), gives_vectors(3), says_later(429, "60"), gives_vectors(3)}};
  const auto embedder = http_embedder::make(options(s));
  EXPECT_EQ(outcomes(**embedder, {"a", "b"}), "++");
  EXPECT_EQ(outcomes(**embedder, strings(1'000, "a")), std::string(1'000, '+'));
  EXPECT_THAT(waits_, ::testing::ElementsAre(60'000));
  EXPECT_LT(s.requests().size(), 70U);
}

TEST_F(http_embedder_batch, a_pause_does_not_quote_the_response_to_another_caller) {
  service s{{says_later(429, "3000")}};
  const auto embedder = http_embedder::make(options(s)).value();
  EXPECT_THAT(embedder->embed("a").error().detail, ::testing::EndsWith("later"));
  EXPECT_THAT(embedder->embed("b").error().detail, ::testing::EndsWith("status 429"));
}

TEST_F(http_embedder_batch, a_new_api_key_ends_a_rate_limit_pause) {
  service s{{says_later(429, "86400"), gives_vectors(3)}};
  auto o = options(s);
  EXPECT_EQ(outcomes(o, {"a"}), "?");
  o.key = [] { return "new"; };
  EXPECT_EQ(outcomes(o, {"a"}), "+");
}

TEST_F(http_embedder_batch, a_retry_delay_in_the_response_body_is_honoured) {
  const std::string body = R"({"error":{"code":429,"details":[{"links":[]},{"retryDelay":"41.5s"}]}})";
  service s{{says(429, "[" + body + "]"), says(200, body), gives_vectors(3)}};
  EXPECT_EQ(outcomes(options(s), {"a"}), "+");
  EXPECT_THAT(waits_, ::testing::ElementsAre(41'500, 41'500));
}

TEST_F(http_embedder_batch, an_outage_quotes_the_error_of_the_endpoint_with_secrets_masked) {
  for (const unsigned status : {200, 400})
    for (const auto* body :
         {R"({"error":{"message":"a\/b or 12345678 expired"}})", R"({"error":"a\/b or 12345678 expired"})",
          R"({"data":null,"msg":"a/b or 12345678 expired"})", "<p>a/b or 12345678 expired"}) {
      service s{{says(status, body)}};
      auto o = options(s);
      o.url += "?v=1&key=12345678";
      o.key = [] { return "a/b"; };
      EXPECT_EQ(outcomes(o, {"a"}, search::text_role::query), "?") << status << body;
      EXPECT_THAT(batch_.outage, ::testing::HasSubstr("*** or *** expired"));
    }
}

TEST_F(http_embedder_batch, a_stop_ends_a_request_and_is_no_outage) {
  service s{{hangs()}};
  const auto batch = (*http_embedder::make(options(s)))->embed_all(strings{"a"}, {.is_stopping = [&] {
                                                                     return !s.requests().empty();
                                                                   }});
  EXPECT_EQ(batch.texts.at(0).error().code, errc::unavailable);
  EXPECT_EQ(batch.outage, "");
}

} // namespace
} // namespace troupe::net::http_embedder_tests
