// Whichever call of a backup target fails, no upload, check or restore reports success for missing data.

#include "tests/backup/leader.hpp"
#include "tests/seed.hpp"

#include <gmock/gmock.h>

namespace troupe::backup::target_faults_tests {

using namespace test;
using ::testing::ElementsAre;
using ::testing::HasSubstr;

/// The faults to inject. With errc::unavailable the call takes effect although it fails, as after a timeout.
/// With std::nullopt it succeeds, but drops an upload or shortens its result.
const std::array<std::optional<errc>, 6> faults{errc::io_error,  errc::unavailable, errc::inaccessible,
                                                errc::disk_full, errc::not_found,   std::nullopt};

/// An object store that injects a fault into its nth call.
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

/// Writes and uploads, and expects that whatever the uploader reports as archived can be restored at once.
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

TEST(target_faults, upload_check_and_restore_never_report_false_success_if_a_target_call_fails) {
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

TEST_F(directory_faults, a_listing_fails_if_a_subdirectory_cannot_be_read) {
  for (const auto code : {errc::io_error, errc::inaccessible})
    for (const auto* directory : {"/log", "/full"}) {
      to.disk.fail(file_op::list, 1, code, false, directory);
      const auto listed = list_archives(*to.open().store);
      EXPECT_TRUE(!listed && listed.error().code == code) << directory;
    }
}

TEST_F(directory_faults, unreadable_foreign_files_disturb_neither_listing_nor_upload) {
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

TEST_F(directory_faults, a_check_reports_a_listed_object_that_has_disappeared) {
  auto archive = to.archive();
  to.disk.remove("/target/" + archive.objects.back().name()).value();
  EXPECT_THAT(check_live_archive(archive)->problems, ElementsAre(HasSubstr(archive.objects.back().name())));
}

TEST_F(directory_faults, a_restarted_uploader_repairs_an_emptied_log_object) {
  const auto emptied = to.archive().objects.back();
  l.put("b");
  l.upload();
  to.disk.set_content("/target/" + emptied.name(), "");
  l.restart();
  l.upload();
  EXPECT_EQ(restore_moment(to.archive(), {}).value().state.applied(), l.state.applied());
}

TEST_F(directory_faults, a_live_check_ignores_objects_that_retention_removes_meanwhile) {
  auto archive = to.archive();
  for (int i = 0; i < 5; ++i) {
    l.pass(usual_options.every_ms);
    l.upload();
  }
  ASSERT_FALSE(check_archive(archive)->problems.empty());
  EXPECT_THAT(check_live_archive(archive)->problems, ElementsAre());
}

TEST_F(directory_faults, failed_removals_are_reported_until_one_succeeds) {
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
