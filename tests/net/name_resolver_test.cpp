// Names whose name server is silent.

#include "net/peers/name_resolver.hpp"

#include <gtest/gtest.h>

#include <atomic>
#include <future>
#include <map>
#include <mutex>

namespace troupe::net::test::name_resolver_tests {
namespace {

using namespace std::chrono_literals;

/// Answers what the test says. A name without an answer is looked up until the end of the test.
class name_server {
public:
  result<std::vector<socket_address>> look_up(const std::string& host, std::uint16_t port) {
    if (++asked == 1) first_question.set_value();
    const auto answer = [&]() -> std::optional<result<std::vector<socket_address>>> {
      const std::lock_guard guard{lock_};
      const auto found = answers_.find(host);
      if (found == answers_.end()) return std::nullopt;
      if (!found->second) return found->second.error();
      return parse_ip(*found->second, port);
    }();
    if (answer) return *answer;
    ended_.wait();
    return error{errc::unavailable, "the test has ended"};
  }
  void answer(const std::string& host, result<std::string> with) {
    const std::lock_guard guard{lock_};
    answers_.insert_or_assign(host, std::move(with));
  }
  /// Ends all threads that still wait.
  void end() { end_.set_value(); }
  void fall_silent() {
    const std::lock_guard guard{lock_};
    answers_.clear();
  }

  std::atomic<int> asked = 0;
  std::promise<void> first_question;

private:
  std::mutex lock_;
  std::map<std::string, result<std::string>> answers_;
  std::promise<void> end_;
  std::shared_future<void> ended_ = end_.get_future().share();
};

class resolving : public testing::Test {
protected:
  void TearDown() override { server->end(); }
  /// The first byte of the address, or 0.
  int resolve(const std::string& host, std::chrono::milliseconds timeout = 10s) {
    const auto found = names.resolve(host, 7000, timeout);
    last = found ? errc{} : found.error().code;
    if (!found) return 0;
    return static_cast<int>(reinterpret_cast<const unsigned char*>(&found->front().bytes)[4]);
  }

  // The threads of the resolver may outlive the test.
  std::shared_ptr<name_server> server = std::make_shared<name_server>();
  name_resolver names{[s = server](auto& host, auto port) { return s->look_up(host, port); }};
  errc last{};
};

TEST_F(resolving, a_silent_name_keeps_no_other_one_waiting) {
  server->answer("n1", std::string("1.0.0.1"));
  EXPECT_EQ(resolve("n3", 1ms), 0);
  EXPECT_EQ(last, errc::unavailable);
  ASSERT_EQ(server->first_question.get_future().wait_for(10s), std::future_status::ready);
  EXPECT_EQ(resolve("n1"), 1);
  EXPECT_EQ(resolve("n3", 1ms), 0);
  EXPECT_EQ(server->asked, 2) << "n3 is still being looked up";
}

TEST_F(resolving, an_address_is_not_asked_for) {
  EXPECT_EQ(resolve("9.0.0.1", 0ms), 9);
  EXPECT_EQ(server->asked, 0);
}

TEST_F(resolving, the_last_good_answer_counts_while_there_is_none) {
  server->answer("n1", std::string("1.0.0.1"));
  EXPECT_EQ(resolve("n1"), 1);
  server->answer("n1", std::string("2.0.0.1"));
  EXPECT_EQ(resolve("n1"), 2) << "each time it is looked up again";
  server->answer("n1", error{errc::unavailable, "the server has no time"});
  EXPECT_EQ(resolve("n1"), 2);
  server->answer("n1", error{errc::invalid_argument, "there is no such name"});
  EXPECT_EQ(resolve("n1"), 0) << "the name is gone";
  EXPECT_EQ(last, errc::invalid_argument);
  server->answer("n1", std::string("3.0.0.1"));
  EXPECT_EQ(resolve("n1"), 3);
  server->fall_silent();
  EXPECT_EQ(resolve("n1", 1ms), 3);
}

TEST_F(resolving, threads_and_memory_are_bounded) {
  server->answer("n1", std::string("1.0.0.1"));
  EXPECT_EQ(resolve("n1"), 1);
  for (std::size_t i = 0; i < 2 * name_resolver::names_max; ++i)
    EXPECT_EQ(resolve("silent" + std::to_string(i), 0ms), 0);
  EXPECT_EQ(resolve("n1"), 0) << "all threads are taken";
}

} // namespace
} // namespace troupe::net::test::name_resolver_tests
