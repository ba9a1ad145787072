// Pending requests and logins without sockets and actors.

#include "net/frontend/request_table.hpp"

#include "command/unread_values.hpp"
#include "net/frontend/authenticator.hpp"
#include "net/secrets/secrets.hpp"
#include "tests/net/fake_loop.hpp"

namespace troupe::net::request_table_tests {
namespace {

using namespace std::chrono_literals;

class request_table_test : public ::testing::Test {
protected:
  request_id submit(decltype(request::body) body, const submit_options& options = {}) {
    return table.submit({0, 100, std::move(body)}, options,
                        [this](answer_body& got) { replies.push_back(got); });
  }
  void answer(request_id id, answer_body body) {
    troupe::answer one{id, std::move(body)};
    table.answered(one);
  }
  void log_in(const std::string& address = "here") {
    passwords.login({draw_token("ada", "login", 1h).command, "a password"}, address, 100,
                    [this](const password_result& result) { replies.push_back(result.body); });
  }
  refusal_kind last_refusal() const { return std::get<refusal>(replies.at(replies.size() - 1)).kind; }

  test::fake_loop loop;
  node_budget budget;
  request_table table{loop, budget};
  authenticator passwords{loop, table};
  std::vector<answer_body> replies;
};

TEST_F(request_table_test, a_handler_may_submit_many_requests) {
  auto own = std::make_unique<std::string>("still here");
  const auto first = table.submit({}, {}, [this, own = std::move(own)](answer_body&) {
    for (int i = 0; i < 1'000; ++i)
      submit(read_request{});
    EXPECT_EQ(*own, "still here");
  });
  loop.take();
  answer(first, query_result{});
  for (const auto& next : loop.requests)
    answer(next.id, query_result{});
  EXPECT_EQ(replies.size(), 1'000u);
  EXPECT_TRUE(table.empty());
}

TEST_F(request_table_test, cancelling_frees_the_slot_of_a_watch_only) {
  budget.in_flight_max = 1;
  EXPECT_TRUE(table.cancel(submit(watch_request{})));
  const auto write = submit(write_request{});
  EXPECT_TRUE(table.cancel(write));
  EXPECT_FALSE(table.cancel(write));
  submit(read_request{});
  EXPECT_EQ(last_refusal(), refusal_kind::overloaded);
  answer(write, command_result{});
  EXPECT_EQ(replies.size(), 1u) << "cancelled handlers are not called";
  EXPECT_TRUE(table.is_open(submit(read_request{})));
}

TEST_F(request_table_test, a_probe_takes_no_slot_from_clients) {
  budget.in_flight_max = 1;
  const auto probe = submit(status_request{}, {.own_budget = true});
  EXPECT_TRUE(table.is_open(submit(read_request{})));
  answer(probe, cluster_status{});
  EXPECT_FALSE(table.is_open(submit(read_request{})));
}

TEST_F(request_table_test, results_are_truncated_when_memory_is_full_unless_the_caller_needs_them_whole) {
  budget.memory.max = 0;
  key_value large;
  large.value = blob{std::string(2 * memory_budget::small_answer, 'v')};
  command_result applied;
  applied.results = {get_result{large}};
  answer(submit(write_request{}), applied);
  answer(submit(write_request{}, {.whole_answer = true}), applied);
  const auto& cut = std::get<command_result>(replies.at(0));
  EXPECT_TRUE(cut.truncated && cut.results.empty());
  EXPECT_EQ(std::get<command_result>(replies.at(1)), applied);
}

TEST_F(request_table_test, a_caller_that_needs_whole_results_gets_outcome_unknown_if_values_are_unread) {
  command_result applied;
  applied.truncated = true; // as for a caller who may only write
  answer(submit(write_request{}, {.whole_answer = true}), applied);
  EXPECT_EQ(std::get<command_result>(replies.at(0)), applied);
  truncate_for_unread_values(applied);
  answer(submit(write_request{}, {.whole_answer = true}), applied);
  EXPECT_EQ(last_refusal(), refusal_kind::outcome_unknown);
}

TEST_F(request_table_test, refuses_at_once_while_it_is_closed) {
  table.close();
  submit(write_request{});
  EXPECT_EQ(last_refusal(), refusal_kind::stopping) << "it is certainly not applied";
  EXPECT_TRUE(loop.requests.empty());
  table.reopen();
  EXPECT_TRUE(table.is_open(submit(write_request{})));
}

TEST_F(request_table_test, a_login_that_waits_for_its_hash_has_a_deadline_and_ends_with_the_node) {
  log_in();
  answer(loop.take().id, access_listing{});
  passwords.time_passed(loop.time + 1'099ms);
  EXPECT_TRUE(replies.empty());
  passwords.time_passed(loop.time + 1'100ms);
  EXPECT_EQ(last_refusal(), refusal_kind::timed_out);
  log_in();
  answer(loop.take().id, access_listing{});
  passwords.close();
  EXPECT_EQ(last_refusal(), refusal_kind::stopping);
  ASSERT_EQ(loop.offloaded.size(), 2u);
  for (const auto& [work, done] : loop.offloaded) {
    work();
    done();
  }
  EXPECT_EQ(replies.size(), 2u);
  EXPECT_TRUE(loop.requests.empty());
}

TEST_F(request_table_test, logins_that_the_node_refuses_do_not_count_as_failed_attempts) {
  for (int i = 0; i < 50; ++i) {
    log_in();
    answer(loop.take().id, refusal{refusal_kind::no_leader, 100, "none"});
    ASSERT_EQ(last_refusal(), refusal_kind::no_leader);
  }
}

TEST_F(request_table_test, login_attempts_for_a_user_are_limited_per_address_and_in_total) {
  for (std::size_t address = 1; address <= 7; ++address) {
    for (int i = 0; i < 12; ++i)
      log_in(std::to_string(address));
    EXPECT_EQ(loop.requests.size(), std::min<std::size_t>(10 * address, 50));
  }
}

} // namespace
} // namespace troupe::net::request_table_tests
