// Tests of the library in programs that fork, such as daemons and servers with worker processes.

#include "client/client.hpp"
#include "tests/client/fake_node.hpp"

#include <gtest/gtest.h>

#include <sched.h>
#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

namespace troupe::client::testing::fork_tests {

namespace {

constexpr int fine = 0;
constexpr int took_too_long = 99;
constexpr int cannot_isolate = 77;

/// Runs `work` in a child process and returns its exit code, the result of `work`.
template <class Work>
int code_in_child(Work work) {
  const auto child = ::fork();
  if (child == 0) {
    // The kernel does not deliver unhandled signals to process 1 of a namespace.
    ::signal(SIGALRM, [](int) { ::_exit(took_too_long); });
    ::alarm(20);
    ::_exit(work());
  }
  int status = 0;
  ::waitpid(child, &status, 0);
  return WIFEXITED(status) ? WEXITSTATUS(status) : -1;
}

class client_across_fork : public ::testing::Test {
protected:
  fake_node node{std::make_shared<fake_cluster>(), [](const request&) { return reaction::serve; }};
  client_options options{.timeout = std::chrono::minutes(1), .tls = {}};

  /// Whether every kind of call on a client of the parent fails at once, and the client can be destroyed.
  static bool is_refused(std::unique_ptr<client> of_parent) {
    const auto write = of_parent->put("k", "child");
    const auto read = of_parent->get("k");
    const auto status = of_parent->status();
    of_parent.reset();
    return !write && write.error().kind == failure_kind::invalid &&
           write.error().detail.find("fork") != std::string::npos && !read &&
           read.error().kind == failure_kind::invalid && !status;
  }
};

TEST_F(client_across_fork, is_refused_in_the_child_and_goes_on_in_the_parent) {
  auto store = std::make_unique<client>(std::vector{node.address()}, options);
  ASSERT_TRUE(store->put("k", "parent"));
  // The child moves its own copy.
  EXPECT_EQ(code_in_child([&] { return is_refused(std::move(store)) ? fine : 1; }), fine);
  const auto read = store->get("k");
  ASSERT_TRUE(read && read->found);
  EXPECT_EQ(read->found->value.view(), "parent");
  EXPECT_TRUE(store->put("k", "again")) << "the child has not closed the session";
}

TEST_F(client_across_fork, a_child_can_create_its_own_client) {
  client store{{node.address()}, options};
  ASSERT_TRUE(store.put("k", "parent"));
  EXPECT_EQ(code_in_child([&] {
              client own{{node.address()}, options};
              return own.put("k", "child") ? fine : 1;
            }),
            fine);
  EXPECT_EQ(store.get("k")->found->value.view(), "child");
}

/// Parent and child are both process 1 of their own namespaces, as in containers, and connected to the same
/// node.
TEST_F(client_across_fork, parent_and_child_may_have_the_same_process_id) {
  const auto code = code_in_child([&] {
    if (::unshare(CLONE_NEWPID) != 0) return cannot_isolate;
    return code_in_child([&] {
      auto store = std::make_unique<client>(std::vector{node.address()}, options);
      if (::getpid() != 1 || !store->put("k", "parent") || ::unshare(CLONE_NEWPID) != 0) return 1;
      const auto of_child = code_in_child([&] {
        if (::getpid() != 1 || !is_refused(std::move(store))) return 2;
        client own{{node.address()}, options};
        return own.put("k", "child") ? fine : 3;
      });
      if (of_child != fine) return of_child;
      return store->put("k", "again") ? fine : 4;
    });
  });
  if (code == cannot_isolate) GTEST_SKIP() << "this user cannot make process id namespaces";
  EXPECT_EQ(code, fine);
}

} // namespace

} // namespace troupe::client::testing::fork_tests
