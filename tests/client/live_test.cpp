// Keys that end, watches, leases and locks of the C++ client with real nodes. test_live.py starts the nodes,
// runs this program, and kills nodes meanwhile. TROUPE_TEST_ENDPOINTS has their peer ports.

#include "client/client.hpp"
#include "client/clock.hpp"
#include "client/recipes.hpp"
#include "client/watching.hpp"

#include <caf/all.hpp>
#include <gtest/gtest.h>

#include <signal.h>
#include <sys/wait.h>
#include <unistd.h>

#include <cstdlib>
#include <future>
#include <iostream>
#include <mutex>
#include <set>
#include <sstream>
#include <thread>

namespace troupe::client::testing {

namespace {

using namespace std::chrono_literals;

std::vector<std::string> list_in(const char* variable) {
  std::istringstream text{std::getenv(variable) ? std::getenv(variable) : ""};
  std::vector<std::string> parts;
  for (std::string part; std::getline(text, part, ',');)
    parts.push_back(part);
  return parts;
}

range_query range_of(const std::string& prefix) {
  range_query range;
  range.start = prefix;
  range.end = prefix_end(prefix);
  return range;
}

template <class Condition>
bool eventually(Condition holds) {
  for (const auto until = now_ms() + 20'000; now_ms() < until; std::this_thread::sleep_for(5ms))
    if (holds()) return true;
  return false;
}

/// Every test has keys of its own.
class live_test : public ::testing::Test {
protected:
  client store{list_in("TROUPE_TEST_ENDPOINTS")};
  std::string folder = std::string{::testing::UnitTest::GetInstance()->current_test_info()->name()} + "/";

  std::vector<std::string> keys() {
    const auto page = store.scan(range_of(folder));
    std::vector<std::string> found;
    for (auto& item : page->items)
      found.push_back(item.key.substr(folder.size()));
    return found;
  }
  /// Waits until a key with this time to live has ended, so that the time has passed for the cluster.
  void outlast(std::chrono::milliseconds ttl) {
    const auto key = folder + "outlasted";
    ASSERT_TRUE(store.put(key, "v", media_type::text, {}, false, key_end::after(ttl.count())));
    for (const auto began = now_ms(); store.get(key)->found; std::this_thread::sleep_for(10ms))
      ASSERT_LT(now_ms() - began, 20'000);
  }
  void SetUp() override { ASSERT_TRUE(store.erase_range({.prefix = folder})); }
};

TEST_F(live_test, keys_say_what_is_left_of_them) {
  ASSERT_TRUE(store.put(folder + "a", "v", media_type::text, {}, false, key_end::after(60'000)));
  const auto read = store.get(folder + "a");
  ASSERT_TRUE(read && read->end);
  EXPECT_GT(read->end->left_ms, 50'000);
  EXPECT_TRUE(store.touch(folder + "a", {})->found);
  EXPECT_FALSE(store.get(folder + "a")->end);
  EXPECT_FALSE(store.touch(folder + "b", {})->found);
  EXPECT_EQ(store.increment(folder + "n", 2, key_end::after(60'000))->value, 2);
  EXPECT_EQ(store.increment(folder + "n")->value, 3);
  const auto page = store.scan(range_of(folder));
  ASSERT_EQ(page->ends.size(), 1U) << "a counter keeps its end";
  EXPECT_EQ(page->items[page->ends[0].item].key, folder + "n");
}

TEST_F(live_test, a_held_lease_outlives_its_length_and_takes_its_keys_along) {
  std::optional<held_lease> lease{store.hold_lease(500ms).value()};
  ASSERT_TRUE(store.put(folder + "a", "v", media_type::text, {}, false, lease->end()));
  outlast(1'200ms);
  EXPECT_FALSE(lease->lost());
  EXPECT_EQ(keys().size(), 1U);
  lease.reset();
  EXPECT_TRUE(keys().empty());
}

TEST_F(live_test, writes_that_get_return_the_previous_value) {
  EXPECT_FALSE(store.get_and_put({.key = folder + "a", .value = blob{"1"}}).value().previous);
  const auto put = store.get_and_put({.key = folder + "a", .value = blob{"2"}}).value();
  EXPECT_EQ(put.previous.value().value.view(), "1");
  EXPECT_EQ(store.get_and_erase(folder + "a").value().previous.value().value.view(), "2");
  EXPECT_TRUE(keys().empty());
}

TEST_F(live_test, search_many_returns_the_results_in_order_or_fails_as_a_whole) {
  ASSERT_TRUE(store.put(folder + "a", "green tea", media_type::text));
  ASSERT_TRUE(store.put(folder + "b", "black coffee", media_type::text));
  const auto asking = [&](std::string query) {
    search_request asked;
    asked.query = std::move(query);
    asked.prefix = folder;
    return asked;
  };
  const auto found = store.search_many({asking("coffee"), asking("water"), asking("tea")}).value();
  ASSERT_EQ(found.size(), 3U);
  EXPECT_EQ(found[0].hits.at(0).key, folder + "b");
  EXPECT_TRUE(found[1].hits.empty());
  EXPECT_EQ(found[2].hits.at(0).key, folder + "a");
  EXPECT_TRUE(store.search_many({}).value().empty());
  auto wrong = asking("tea");
  wrong.collection = "absent";
  EXPECT_EQ(store.search_many({asking("tea"), wrong}).error().kind, failure_kind::invalid);
}

TEST_F(live_test, remove_collection_keeps_the_keys_and_refuses_an_unknown_name) {
  ASSERT_TRUE(store.put_collection("drinks", {.prefix = folder}));
  ASSERT_TRUE(store.put(folder + "a", "tea", media_type::text));
  EXPECT_EQ(store.collections("drinks").value().collections.size(), 1U);
  ASSERT_TRUE(store.remove_collection("drinks"));
  EXPECT_TRUE(store.collections("drinks").value().collections.empty());
  EXPECT_EQ(keys(), std::vector<std::string>{"a"});
  EXPECT_EQ(store.remove_collection("drinks").error().kind, failure_kind::conflict);
}

TEST_F(live_test, leases_that_the_program_renews) {
  const auto granted = store.grant_lease(60s);
  ASSERT_TRUE(granted);
  const auto renewed = store.renew_leases({granted->lease, granted->lease + 1});
  ASSERT_TRUE(renewed);
  ASSERT_EQ(renewed->size(), 1U);
  EXPECT_EQ(renewed->front().ttl_ms, 60'000);
  ASSERT_TRUE(store.put(folder + "a", "v", media_type::text, {}, false, key_end::with(granted->lease)));
  EXPECT_EQ(store.leases(granted->lease - 1)->front().keys, 1U);
  EXPECT_EQ(store.revoke_lease(granted->lease)->deleted, 1U);
  EXPECT_EQ(store.revoke_lease(granted->lease).error().kind, failure_kind::conflict);
}

TEST_F(live_test, a_watch_returns_each_revision_in_order) {
  const auto first = store.put(folder + "a", "1")->revision;
  store.put(folder + "a", "2");
  store.erase(folder + "a");
  auto watch = store.watch({.prefix = folder, .from = first, .previous = true});
  EXPECT_EQ(watch.next()->changes[0].now.value.view(), "1");
  EXPECT_EQ(watch.revision(), first);
  EXPECT_EQ(watch.next()->changes[0].before->value.view(), "1");
  EXPECT_EQ(watch.next()->changes[0].what, key_event::kind::deleted);
  EXPECT_EQ(watch.next(0ms).error().kind, failure_kind::timed_out);
  EXPECT_EQ(store.watch({.filter = "("}).next().error().kind, failure_kind::invalid);
  auto waits = std::async(std::launch::async, [&] { return watch.next(20s); });
  const auto began = now_ms();
  store.put(folder + "b", "3");
  EXPECT_EQ(waits.get()->changes[0].now.key, folder + "b");
  EXPECT_LT(now_ms() - began, 5'000);
}

struct program_config : caf::actor_system_config {
  program_config() {
    std::string name = "program";
    char* argv[] = {name.data(), nullptr};
    parse(1, argv, "/dev/null");
    configure(*this);
  }
};

TEST_F(live_test, an_actor_watches_until_it_cancels) {
  const auto first = store.put(folder + "k", "0")->revision;
  for (int i = 1; i < 200; ++i)
    ASSERT_TRUE(store.put(folder + "k", std::to_string(i)));
  program_config config;
  caf::actor_system system{config};
  auto actors = spawn_store(system, list_in("TROUPE_TEST_ENDPOINTS"));
  ASSERT_TRUE(actors);
  auto all = std::make_shared<std::promise<std::vector<std::string>>>();
  auto seen = std::make_shared<std::vector<std::string>>();
  const auto receiver = system.spawn([=]() -> watch_receiver::behavior_type {
    return {[=](const revision_events& now) {
              seen->emplace_back(now.changes.at(0).now.value.view());
              if (seen->size() == 200) all->set_value(*seen);
            },
            [](const watch_compacted&) {}};
  });
  const auto watch = spawn_watch(system, *actors, {.prefix = folder, .from = first}, receiver);
  const auto values = all->get_future().get();
  for (int i = 0; i < 200; ++i)
    EXPECT_EQ(values[i], std::to_string(i));
  caf::scoped_actor self{system};
  caf::anon_send_exit(watch, caf::exit_reason::user_shutdown);
  self->wait_for(watch);
  // A watch ends with its receiver, and with an error if its filter is wrong.
  const auto second = spawn_watch(system, *actors, {.prefix = folder}, receiver);
  const auto wrong = spawn_watch(system, *actors, {.filter = "("}, receiver);
  self->monitor(wrong);
  self->receive([](const caf::down_msg& down) { EXPECT_TRUE(down.reason == failure_kind::invalid); });
  caf::anon_send_exit(receiver, caf::exit_reason::user_shutdown);
  self->wait_for(second);
  self->send_exit(*actors, caf::exit_reason::user_shutdown);
}

/// test_live.py kills one node after the other meanwhile.
TEST_F(live_test, a_watch_misses_nothing_while_nodes_die) {
  auto watch = store.watch({.prefix = folder});
  // One call gets a second, in which there may be no leader.
  ASSERT_TRUE(eventually([&] { return watch.next(0ms).error().kind == failure_kind::timed_out; }));
  std::jthread writer{[&](const std::stop_token& stop) {
    client other{list_in("TROUPE_TEST_ENDPOINTS"), {.timeout = 60s}};
    for (int i = 0; !stop.stop_requested(); ++i) {
      EXPECT_TRUE(other.put(folder + "k", std::to_string(i)));
      std::this_thread::sleep_for(1ms);
    }
    EXPECT_TRUE(other.erase(folder + "k"));
  }};
  const auto until = now_ms() + 12'000;
  for (int i = 0;; ++i) {
    const auto events = watch.next();
    ASSERT_TRUE(events) << events.error().detail;
    ASSERT_EQ(events->changes.size(), 1U);
    if (events->changes[0].what != key_event::kind::put) break;
    ASSERT_EQ(events->changes[0].now.value.view(), std::to_string(i));
    if (now_ms() > until) writer.request_stop();
  }
}

TEST_F(live_test, a_lock_has_one_holder_in_the_order_of_asking) {
  std::vector<std::thread> waiting;
  std::mutex access;
  std::vector<int> order;
  std::vector<revision_t> tokens;
  {
    const auto first = take_lock(store, folder + "x");
    ASSERT_TRUE(first);
    EXPECT_EQ(take_lock(store, folder + "x", {.wait = 100ms}).error().kind, failure_kind::conflict);
    EXPECT_TRUE(take_lock(store, folder + "x/y", {.wait = 5s})) << "another lock in the same folder";
    for (int i = 0; i < 5; ++i) {
      waiting.emplace_back([&, i] {
        const auto lock = take_lock(store, folder + "x");
        ASSERT_TRUE(lock);
        EXPECT_TRUE(access.try_lock()) << "somebody else has the lock";
        order.push_back(i);
        tokens.push_back(lock->token());
        transaction write;
        write.compares.push_back(lock->still_held());
        write.success.emplace_back(put_operation{folder + "done", blob{"x"}});
        EXPECT_TRUE(store.transact(write)->succeeded);
        access.unlock();
      });
      const auto places = "lock/" + folder + "x/";
      while (store.scan(range_of(places))->items.size() < i + 2U)
        std::this_thread::sleep_for(1ms);
    }
    EXPECT_TRUE(order.empty());
  }
  for (auto& thread : waiting)
    thread.join();
  EXPECT_EQ(order, (std::vector{0, 1, 2, 3, 4}));
  EXPECT_TRUE(std::ranges::is_sorted(tokens));
}

/// test_live.py has this lock meanwhile, and leads.
TEST_F(live_test, python_programs_have_the_same_locks) {
  const auto refused = take_lock(store, "shared", {.wait = 100ms});
  ASSERT_FALSE(refused);
  EXPECT_EQ(refused.error().kind, failure_kind::conflict);
  EXPECT_EQ(leader_of(store, "shared")->value(), "python");
}

TEST_F(live_test, a_lock_is_lost_when_no_renewal_is_confirmed) {
  const auto pids = list_in("TROUPE_TEST_PIDS");
  const auto lock = take_lock(store, folder + "x", {.ttl = 1s});
  ASSERT_TRUE(lock);
  outlast(1'500ms);
  ASSERT_FALSE(lock->lost());
  const auto began = now_ms();
  for (auto& pid : pids)
    ::kill(std::stoi(pid), SIGSTOP);
  while (!lock->lost() && now_ms() - began < 5'000)
    std::this_thread::sleep_for(1ms);
  const auto took = now_ms() - began;
  for (auto& pid : pids)
    ::kill(std::stoi(pid), SIGCONT);
  EXPECT_GT(took, 500);
  EXPECT_LE(took, 1'050);
  outlast(500ms);
  EXPECT_TRUE(lock->lost()) << "whatever the cluster says";
}

TEST_F(live_test, an_election_and_a_rate_limit) {
  EXPECT_EQ(leader_of(store, folder)->has_value(), false);
  {
    const auto term = become_leader(store, folder, "host-1");
    ASSERT_TRUE(term);
    EXPECT_EQ(leader_of(store, folder)->value(), "host-1");
  }
  EXPECT_EQ(leader_of(store, folder)->has_value(), false);
  std::vector<bool> allowed;
  for (int i = 0; i < 4; ++i)
    allowed.push_back(within_rate(store, folder, 2, 60s).value());
  EXPECT_EQ(allowed, (std::vector{true, true, false, false}));
  store.erase("rate/" + folder);
}

TEST_F(live_test, a_rate_limit_gives_its_counter_a_missing_ttl) {
  const auto key = "rate/" + folder;
  ASSERT_TRUE(store.put(key, "0", media_type::text));
  EXPECT_TRUE(within_rate(store, folder, 1, 60s).value());
  ASSERT_TRUE(store.get(key)->end);
  EXPECT_FALSE(within_rate(store, folder, 1, 1h).value());
  EXPECT_LE(store.get(key)->end->left_ms, 60'000) << "a TTL that it has stays";
}

TEST_F(live_test, a_leader_whose_key_is_deleted_has_lost) {
  const auto term = become_leader(store, folder, "first", {.ttl = 3s});
  ASSERT_TRUE(term);
  ASSERT_EQ(store.erase_range({.prefix = "election/" + folder})->deleted, 1U);
  const auto next = become_leader(store, folder, "second", {.wait = 20s});
  ASSERT_TRUE(next);
  EXPECT_TRUE(eventually([&] { return term->lost(); }));
  EXPECT_FALSE(next->lost());
}

TEST_F(live_test, a_child_process_neither_holds_nor_releases_the_lock) {
  std::optional<held_lock> lock{take_lock(store, folder).value()};
  const auto child = ::fork();
  if (child == 0) {
    const bool lost = lock->lost();
    lock.reset();
    ::_exit(lost ? 0 : 1);
  }
  int status = -1;
  ::waitpid(child, &status, 0);
  EXPECT_EQ(status, 0);
  EXPECT_FALSE(lock->lost());
  EXPECT_TRUE(store.transact({{lock->still_held()}, {}, {}})->succeeded);
}

/// With a cluster of one node, which test_live.py stops, starts and wipes when it is told to.
class live_faults : public live_test {
protected:
  static void let_node(const char* what) {
    std::cout << "\nnode: " << what << std::endl;
    std::string done;
    std::getline(std::cin, done);
  }
};

TEST_F(live_faults, a_candidate_waits_through_an_outage) {
  std::optional<held_lock> leader{become_leader(store, folder, "first", {.ttl = 1min}).value()};
  client hasty{list_in("TROUPE_TEST_ENDPOINTS"), {.timeout = 1s}};
  auto candidate =
      std::async(std::launch::async, [&] { return become_leader(hasty, folder, "second", {.ttl = 2s}); });
  EXPECT_TRUE(eventually([&] { return store.scan(range_of("election/" + folder))->items.size() == 2; }));
  let_node("stop");
  EXPECT_EQ(candidate.wait_for(4s), std::future_status::timeout) << "longer than its TTL and its timeout";
  let_node("start");
  leader.reset();
  const auto term = candidate.get();
  ASSERT_TRUE(term) << term.error().detail;
  EXPECT_FALSE(term->lost());
  EXPECT_EQ(store.scan(range_of("election/" + folder))->items.size(), 1U);
}

TEST_F(live_faults, a_lock_that_was_lost_in_an_outage_is_released) {
  std::optional<held_lock> lock{take_lock(store, folder, {.ttl = 4s}).value()};
  let_node("stop");
  EXPECT_TRUE(eventually([&] { return lock->lost(); }));
  let_node("start");
  const auto lease = lock->lease().id();
  lock.reset();
  EXPECT_FALSE(store.revoke_lease(lease)) << "the restart has given it its full TTL again";
}

TEST_F(live_faults, the_time_to_wait_bounds_every_request) {
  client patient{list_in("TROUPE_TEST_ENDPOINTS"), {.timeout = 10min}};
  ASSERT_TRUE(patient.get(folder));
  auto watch = patient.watch({.prefix = folder});
  ASSERT_EQ(watch.next(0s).error().kind, failure_kind::timed_out);
  let_node("stop");
  EXPECT_EQ(take_lock(patient, folder, {.wait = 1s}).error().kind, failure_kind::unavailable);
  EXPECT_EQ(watch.next(100ms).error().kind, failure_kind::timed_out);
  let_node("start");
}

TEST_F(live_faults, nothing_of_a_wiped_cluster_counts_in_the_next) {
  const auto lease = store.grant_lease(1min, lease_id{7}).value().lease;
  std::optional<held_lock> old_term{become_leader(store, folder, "old", {.ttl = 6s}).value()};
  for (int i = 0; i < 20; ++i)
    ASSERT_TRUE(store.put(folder + "old", "v"));
  auto watch = store.watch({.prefix = folder});
  ASSERT_EQ(watch.next(0s).error().kind, failure_kind::timed_out);
  let_node("wipe");
  client other{list_in("TROUPE_TEST_ENDPOINTS")};
  ASSERT_TRUE(other.grant_lease(1min, lease));
  ASSERT_TRUE(other.grant_lease(1min, old_term->lease().id()));

  EXPECT_EQ(watch.next(20s).error().kind, failure_kind::compacted);
  EXPECT_EQ(watch.revision(), other.get(folder)->revision);
  ASSERT_TRUE(store.put(folder + "new", "v")) << "with a new session";
  EXPECT_EQ(watch.next(20s).value().changes.at(0).now.key, folder + "new");

  EXPECT_TRUE(eventually([&] { return old_term->lost(); }));
  old_term.reset();
  EXPECT_TRUE(store.renew_leases({lease})->empty());
  EXPECT_EQ(store.revoke_lease(lease).error().kind, failure_kind::conflict);
  EXPECT_FALSE(store.put(folder + "k", "v", media_type::text, {}, false, key_end::with(lease)));
  EXPECT_EQ(other.leases()->size(), 2U);
}

} // namespace

} // namespace troupe::client::testing
