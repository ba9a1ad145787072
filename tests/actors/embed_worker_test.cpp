// The embed worker: its answer to each kind of text, and its behaviour while the model is unavailable.

#include "actors/search/embed_worker_actor.hpp"
#include "tests/actors/actor_stage.hpp"
#include "tests/actors/fake_model.hpp"

#include <future>

namespace troupe::test::embed_worker_tests {
namespace {

TEST(embed_worker, answers_each_text_in_its_place) {
  stage s;
  probe caller{s};
  embed_worker_options o;
  o.make = [] { return fake_model::make(8); };
  auto worker = s.spawn(embed_worker_behavior, o);
  caller.tell(worker, embed_texts{{"red shoes", "", "impossible", "away", "blue"}});
  s.run();
  auto a = caller.last<embedded_texts>().attempts;
  ASSERT_EQ(a.size(), 5u);
  EXPECT_EQ(a[0].result, attempt_result::embedded);
  EXPECT_EQ(a[0].made.vectors.size(), 8u);
  ASSERT_EQ(a[0].made.passages.size(), 1u);
  EXPECT_EQ(a[0].made.passages[0].end, 9u);
  EXPECT_EQ(a[1].result, attempt_result::nothing);
  EXPECT_EQ(a[2].result, attempt_result::failed);
  EXPECT_EQ(a[2].why, "cannot be embedded");
  EXPECT_EQ(caller.last<embedded_texts>().outage, "");
  EXPECT_EQ(a[3].result, attempt_result::unavailable);
  EXPECT_EQ(a[4].result, attempt_result::embedded);
}

TEST(embed_worker, the_outage_of_a_model_is_passed_on) {
  struct broken_model : fake_model {
    using fake_model::fake_model;
    search::embedded_batch embed_all(std::span<const std::string> texts,
                                     const search::embed_terms&) override {
      const error why{errc::unavailable, "the model embeds no text: not finite"};
      return {std::vector<result<passage_vectors>>(texts.size(), why), why.detail};
    }
  };
  stage s;
  probe caller{s};
  embed_worker_options o;
  o.make = []() -> result<std::unique_ptr<search::embedder>> {
    return std::unique_ptr<search::embedder>{std::make_unique<broken_model>(8)};
  };
  caller.tell(s.spawn(embed_worker_behavior, o), embed_texts{{"a", "b"}});
  s.run();
  const auto made = caller.last<embedded_texts>();
  EXPECT_EQ(made.outage, "the model embeds no text: not finite");
  EXPECT_EQ(made.attempts.at(0).result, attempt_result::unavailable);
  EXPECT_EQ(made.attempts.at(1).result, attempt_result::unavailable);
}

TEST(embed_worker, an_outage_does_not_quote_the_response_to_another_caller) {
  stage s;
  probe caller{s};
  embed_worker_options o;
  o.now_ms = [] { return 1; };
  o.retry_after_ms = 1'000;
  o.make = [] { return error{errc::unavailable, "status 403, saying: no salaries"}; };
  const auto worker = s.spawn(embed_worker_behavior, o);
  for (const auto* why : {"status 403, saying: no salaries", "status 403"}) {
    caller.tell(worker, embed_texts{{"a"}});
    s.run();
    EXPECT_EQ(caller.last<embedded_texts>().attempts.at(0).why, why);
  }
}

TEST(embed_worker, corrects_the_words_that_the_model_does_not_know) {
  stage s;
  probe caller{s};
  embed_worker_options o;
  o.make = [] { return fake_model::make(8); };
  auto worker = s.spawn(embed_worker_behavior, o);
  const auto embedded = [&](std::string text, std::vector<search::mistyped_word> mistyped = {}) {
    caller.tell(worker, embed_texts{{std::move(text)}, 0, std::move(mistyped)});
    s.run();
    return caller.last<embedded_texts>();
  };
  const search_correction dies{"dies", {"does"}}, recieve{"recieve", {"receive", "relieve"}};
  const auto made = embedded("it dies to recieve guests", {{3, 7, dies}, {11, 18, recieve}});
  EXPECT_EQ(made.corrections, std::vector{recieve}) << "no value has \"dies\", but it is a word";
  EXPECT_EQ(made.attempts.at(0).made.vectors,
            embedded("it dies to receive guests").attempts.at(0).made.vectors);
  const search_correction other{"recieve", {"deceive"}};
  EXPECT_TRUE(embedded("recieve", {{0, 7, other}}).corrections.empty())
      << "the first letter is hardly ever wrong";
}

TEST(embed_worker, rests_after_it_had_to_wait_for_the_processor) {
  stage s;
  probe caller{s};
  std::int64_t now = 0, worked = 0, took = 0, work = 0;
  embed_worker_options o;
  o.make = [] { return fake_model::make(8); };
  // Each clock is read before and after the work.
  o.now_ms = [&] { return std::exchange(now, now + took); };
  o.worked_ms = [&] { return std::exchange(worked, worked + work); };
  auto worker = s.spawn(embed_worker_behavior, o);
  const auto rest_after = [&](std::int64_t took_ms, std::int64_t worked_ms) {
    took = took_ms;
    work = worked_ms;
    caller.tell(worker, embed_texts{{"a"}});
    s.run();
    return caller.last<embedded_texts>().rest_ms;
  };
  EXPECT_EQ(rest_after(40, 40), 0) << "nobody else needs the processor";
  EXPECT_EQ(rest_after(44, 40), 40) << "it had to wait for a moment";
  EXPECT_EQ(rest_after(100, 40), 300) << "40 of 400 ms";
  EXPECT_EQ(rest_after(500, 40), 0) << "it had less than a tenth of a core";
  EXPECT_EQ(rest_after(20'000, 10'000), 2'000) << "by then others may be done";
}

TEST(embed_worker, an_idle_helper_frees_its_model_and_makes_it_again) {
  static std::promise<void> freed;
  struct watched_model : fake_model {
    using fake_model::fake_model;
    ~watched_model() override { freed.set_value(); }
  };
  caf::actor_system_config config;
  caf::actor_system system{config};
  caf::scoped_actor self{system};
  embed_worker_options o;
  o.make = []() -> result<std::unique_ptr<search::embedder>> {
    return std::unique_ptr<search::embedder>{std::make_unique<watched_model>(8)};
  };
  o.helpers_max = 1;
  o.helper_idle_ms = 1;
  const auto worker = system.spawn(embed_worker_behavior, o);
  for (int round = 0; round < 2; ++round) {
    const auto gone = (freed = {}).get_future();
    self->request(worker, std::chrono::seconds{60}, embed_texts{{"a"}})
        .receive(
            [](embedded_texts& made) { EXPECT_EQ(made.attempts.at(0).result, attempt_result::embedded); },
            [](const caf::error&) { ADD_FAILURE() << "no answer"; });
    EXPECT_EQ(gone.wait_for(std::chrono::seconds{60}), std::future_status::ready);
  }
  self->send_exit(worker, caf::exit_reason::kill);
}

TEST(embed_worker, a_model_that_cannot_be_made_is_tried_again) {
  stage s;
  probe caller{s};
  int tries = 0;
  int threads_prepared = 0;
  embed_worker_options o;
  o.make = [&]() -> result<std::unique_ptr<search::embedder>> {
    if (++tries == 1) return error{errc::not_found, "no such file"};
    return fake_model::make(8);
  };
  o.on_thread = [&] { ++threads_prepared; };
  auto worker = s.spawn(embed_worker_behavior, o);
  caller.tell(worker, embed_texts{{"a"}});
  s.run();
  EXPECT_EQ(caller.last<embedded_texts>().attempts[0].result, attempt_result::unavailable);
  EXPECT_EQ(caller.last<embedded_texts>().attempts[0].why, "no such file");
  caller.tell(worker, embed_texts{{"a"}});
  s.run();
  EXPECT_EQ(caller.last<embedded_texts>().attempts[0].result, attempt_result::embedded);
  caller.tell(worker, embed_texts{{"a"}});
  s.run();
  EXPECT_EQ(tries, 2) << "a model is made once";
  EXPECT_EQ(threads_prepared, 1);
}

TEST(embed_worker, rests_when_the_model_is_away_and_drops_what_is_late) {
  stage s;
  probe caller{s};
  std::int64_t now = 1'000;
  int asked = 0;
  bool away = true;
  embed_worker_options o;
  o.now_ms = [&] { return now; };
  o.make = [&]() -> result<std::unique_ptr<search::embedder>> {
    ++asked;
    if (away) return error{errc::unavailable, "nobody answers"};
    return fake_model::make(8);
  };
  auto worker = s.spawn(embed_worker_behavior, o);
  auto ask = [&](std::int64_t deadline_ms) {
    caller.tell(worker, embed_texts{{"a", "b"}, deadline_ms});
    s.run();
    return caller.last<embedded_texts>().attempts[1].result;
  };
  EXPECT_EQ(ask(0), attempt_result::unavailable);
  EXPECT_EQ(asked, 1) << "the second text is not tried at once";
  away = false;
  EXPECT_EQ(ask(0), attempt_result::unavailable);
  EXPECT_EQ(asked, 1);
  now += o.retry_after_ms;
  EXPECT_EQ(ask(now), attempt_result::unavailable) << "its time is over";
  EXPECT_EQ(ask(now + 1), attempt_result::embedded);
}

} // namespace
} // namespace troupe::test::embed_worker_tests
