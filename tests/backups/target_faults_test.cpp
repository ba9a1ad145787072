// Whatever a target does, nothing succeeds with less than it reports.

#include "tests/backups/leader.hpp"
#include "tests/seed.hpp"

#include <gmock/gmock.h>

namespace troupe::backup::target_faults_tests {

using namespace test;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

/// A call that hangs ends with errc::unavailable, and may have taken effect. No code: it does too little.
const std::array<std::optional<errc>, 6> faults{errc::io_error,  errc::unavailable, errc::inaccessible,
                                                errc::disk_full, errc::not_found,   std::nullopt};

/// One of its calls goes wrong.
struct faulty_store final : object_store {
  struct upload final : object_upload {
    upload(faulty_store& of, std::unique_ptr<object_upload> to) : store(of), real(std::move(to)) {}
    result<void> write(std::string_view bytes) override {
      return store.call([&] { return real->write(bytes); });
    }
    result<void> finish() override {
      const bool is_dropped = store.calls_left == 1 && !store.fault;
      return store.call([&] { return is_dropped ? result<void>{} : real->finish(); });
    }
    faulty_store& store;
    std::unique_ptr<object_upload> real;
  };

  faulty_store(target& to, std::optional<errc> how, int nth, std::mt19937_64& dice)
      : real(to.open().store), fault(how), calls_left(nth), random(dice) {}

  template <class Call>
  std::invoke_result_t<Call> call(const Call& make) {
    if (--calls_left != 0) return make();
    if (fault && fault != errc::unavailable) return error{*fault, "the fault"};
    auto answer = make();
    if (fault) return error{*fault, "the fault"};
    if constexpr (requires { answer.value().resize(0); })
      if (answer && !answer->empty()) answer->resize(random() % answer->size());
    return answer;
  }
  result<std::unique_ptr<object_upload>> begin_upload(const std::string& name, std::uint64_t bytes) override {
    auto begun = call([&] { return real->begin_upload(name, bytes); });
    if (begun) *begun = std::make_unique<upload>(*this, std::move(*begun));
    return begun;
  }
  result<std::string> read(const std::string& name, std::uint64_t offset, std::size_t bytes) override {
    return call([&] { return real->read(name, offset, bytes); });
  }
  result<std::vector<stored_object>> list(const std::string& directory, const std::string& after) override {
    return call([&] { return real->list(directory, after); });
  }
  result<void> remove(const std::string& name) override {
    return call([&] { return real->remove(name); });
  }
  result<void> remove_unfinished(const std::string& directory) override {
    return call([&] { return real->remove_unfinished(directory); });
  }

  std::shared_ptr<object_store> real;
  std::optional<errc> fault;
  int calls_left;
  std::mt19937_64& random;
};

/// Each report of the uploader is true when it is made.
void write_and_upload(leader& l, target& to) {
  for (int round = 0; round < 9; ++round) {
    if (round % 4 != 2) l.put("key" + std::to_string(round));
    l.pass(25'000);
    if (const auto newest = l.upload().newest) {
      EXPECT_GE(restore_moment(to.archive(), {}).value().state.applied(), newest->last);
    }
  }
}

/// A listing that lacks its end looks like an older archive, so the listed span is what counts as reported.
void verify_and_restore(leader& l, const std::shared_ptr<faulty_store>& store) {
  const auto objects = list_archives(*store);
  if (!objects || objects->empty()) return;
  const cluster_archive archive{{store}, *objects};
  const auto end = objects->back();
  if (auto checked = check_archive(archive); checked && checked->problems.empty()) {
    EXPECT_EQ(hash_of_state(checked->newest.value().state), l.hashes.at(end.last));
  } else if (checked) {
    EXPECT_EQ(store->fault, errc::not_found) << "this is no damage: " << checked->problems.front();
  }
  for (const replay_goal& goal : {replay_goal{}, {.revision = end.revision}, {.unix_ms = end.unix_ms}})
    if (auto restored = restore_moment(archive, goal)) {
      EXPECT_EQ(hash_of_state(restored->state), l.hashes.at(end.last));
    }
}

TEST(target_faults, at_any_call_make_nothing_succeed_with_less_than_it_reports) {
  std::mt19937_64 random{test_seed()};
  for (const auto fault : faults)
    for (int nth = 1; !HasFailure(); ++nth) {
      SCOPED_TRACE(std::string{fault ? to_string(*fault) : "too little"} + " at " + std::to_string(nth));
      target to;
      const auto store = std::make_shared<faulty_store>(to, fault, nth, random);
      leader l{to};
      l.restart_with({store});
      write_and_upload(l, to);
      verify_and_restore(l, store);
      if (store->calls_left > 0) break;
    }
}

class directory_faults : public ::testing::Test {
protected:
  directory_faults() {
    l.upload();
    l.put("a");
    l.upload();
  }
  target to;
  leader l{to};
};

TEST_F(directory_faults, fail_the_listing) {
  for (const auto code : {errc::io_error, errc::inaccessible})
    for (const auto* directory : {"/log", "/full"}) {
      to.disk.fail(file_op::list, 1, code, false, directory);
      const auto listed = list_archives(*to.open().store);
      EXPECT_TRUE(!listed && listed.error().code == code) << directory;
    }
}

TEST_F(directory_faults, of_foreign_files_do_not_matter) {
  const auto before = to.archive().objects;
  const auto own = "/target/" + before.front().cluster.to_string();
  to.disk.make_folder("/target/foreign directory").value();
  for (const auto& path :
       {own + "-foreign", own + "/foreign.tmp", own + "/log/foreign.tmp", "/target/" + std::string(32, 'f')})
    to.disk.set_content(path, "x");
  for (const auto operation : {file_op::open, file_op::list, file_op::remove})
    to.disk.fail(operation, 1, errc::inaccessible, true, "foreign");
  EXPECT_EQ(to.archive().objects, before);
  l.pass(usual_options.every_ms);
  EXPECT_EQ(l.upload().problem, "");
  EXPECT_THAT(l.core->take_events().warnings, ElementsAre());
}

TEST_F(directory_faults, make_a_listed_object_that_is_gone_a_problem) {
  auto archive = to.archive();
  to.disk.remove("/target/" + archive.objects.back().name()).value();
  EXPECT_THAT(check_live_archive(archive)->problems, ElementsAre(HasSubstr(archive.objects.back().name())));
}

TEST_F(directory_faults, that_empty_an_object_are_repaired) {
  const auto emptied = to.archive().objects.back();
  l.put("b");
  l.upload();
  to.disk.set_content("/target/" + emptied.name(), "");
  l.restart();
  l.upload();
  EXPECT_EQ(restore_moment(to.archive(), {}).value().state.applied(), l.state.applied());
}

TEST_F(directory_faults, do_not_include_what_retention_removes_during_a_check) {
  auto archive = to.archive();
  for (int i = 0; i < 5; ++i) {
    l.pass(usual_options.every_ms);
    l.upload();
  }
  ASSERT_FALSE(check_archive(archive)->problems.empty());
  EXPECT_THAT(check_live_archive(archive)->problems, ElementsAre());
}

TEST_F(directory_faults, in_removals_are_reported_until_one_succeeds) {
  for (const bool idle : {true, false}) {
    const auto round = [&] {
      if (!idle) l.put("a");
      l.pass(idle ? 1'000 : usual_options.every_ms);
      return l.upload();
    };
    to.disk.fail(file_op::remove, 1, errc::inaccessible, true, "/log/");
    for (int i = 0; i < 4; ++i)
      EXPECT_EQ(round().problem, "");
    l.upload();
    l.term = l.term + 1; // it lists the target again
    EXPECT_THAT(l.upload().removal_problem, HasSubstr("are not removed"));
    to.disk.heal();
    EXPECT_EQ(round().removal_problem, "");
  }
}

} // namespace troupe::backup::target_faults_tests
