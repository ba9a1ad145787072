// Which requests wait for the first embedding model of a cluster, and for how long.

#include "actors/raft/requests/first_model.hpp"
#include "tests/actors/raft_group.hpp"

namespace troupe::test::first_model_tests {
namespace {

class first_model_test : public testing::Test {
protected:
  void start(bool needs_empty_cluster = false) {
    auto& n2 = group.at("n2");
    auto options = n2.ctx.options;
    options.models = {{embedding_provider::http, "m", 3, vector_metric::cosine, 500}};
    options.model_needs_empty_cluster = needs_empty_cluster;
    ctx.emplace(options, n2.out, raft_start{});
    model.emplace(*ctx);
  }
  void elect() {
    group.elect("n1");
    ctx->core.emplace(std::move(*group.at("n2").ctx.core));
  }
  void pass(std::int64_t ms) {
    for (const auto end = ctx->now_ms + ms; ctx->now_ms < end; ctx->now_ms += 50)
      model->time_passed();
  }
  bool waits(search_mode mode = search_mode::semantic,
             consistency freshness = consistency::linearizable) const {
    search_request search;
    search.mode = mode;
    search.freshness = freshness;
    return model->is_awaited_by({1, 5'000, search});
  }

  raft_group group{"n1", "n2", "n3"};
  std::optional<raft_context> ctx;
  std::optional<first_model> model;
};

TEST_F(first_model_test, only_requests_that_need_the_model_wait_for_it) {
  start();
  EXPECT_TRUE(waits());
  EXPECT_FALSE(waits(search_mode::text));
  EXPECT_FALSE(waits(search_mode::semantic, consistency::stale));
  EXPECT_FALSE(model->is_awaited_by({1, 5'000, write_request{}}));
  ctx->facts.has_model = true;
  EXPECT_FALSE(waits());
}

TEST_F(first_model_test, the_wait_ends_if_the_leader_sets_no_model) {
  start();
  pass(2 * first_model::patience_ms);
  elect();
  pass(first_model::patience_ms - 500);
  EXPECT_TRUE(waits());
  pass(1'000);
  EXPECT_FALSE(waits());
}

TEST_F(first_model_test, a_follower_that_restarts_under_the_same_leader_does_not_wait) {
  start();
  elect();
  ctx->replay.committed = index_t{2};
  pass(50);
  EXPECT_FALSE(waits());
}

TEST_F(first_model_test, requests_do_not_wait_for_a_model_that_the_cluster_cannot_adopt) {
  start(true);
  elect();
  EXPECT_TRUE(waits());
  ctx->facts.level_held = true;
  EXPECT_FALSE(waits());
  ctx->facts.level = feature_level_floor;
  EXPECT_TRUE(waits());
  ctx->facts.revision = revision_t{1};
  EXPECT_FALSE(waits());
}

} // namespace
} // namespace troupe::test::first_model_tests
