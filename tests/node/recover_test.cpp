// Tests of recovering a cluster from its remaining folders: which folders are refused, what the new folder
// contains, and that a power cut at any point does no harm.

#include "actors/cluster/folder_record.hpp"
#include "node/open_data.hpp"
#include "node/recover.hpp"
#include "raft/bootstrap.hpp"
#include "raft/fsm.hpp"
#include "raft/peer_identity.hpp"
#include "tests/storage/state_driver.hpp"
#include "tests/support/fault_file.hpp"

#include <gtest/gtest.h>

#include <limits>

namespace troupe::recover_tests {
namespace {

using storage::testing::driver;
using storage::testing::putting;

membership members_of(std::size_t count) {
  membership out{cluster_id{7, 8}, {}};
  for (std::size_t i = 1; i <= count; ++i) {
    auto name = "n" + std::to_string(i);
    out.members.push_back({node_id{name}, storage_id{1, i}, name + ":1", name + ":2", true});
  }
  return out;
}

/// Puts of k2, k3, ... up to index `last`, with these terms.
std::vector<entry> history(const membership& members, std::uint64_t last, std::uint64_t last_term) {
  std::vector<entry> out{raft::first_entry(members)};
  for (std::uint64_t i = 2; i <= last; ++i) {
    entry e;
    e.term = term_t{i == last ? last_term : 1};
    e.index = index_t{i};
    e.kind = entry_kind::command;
    e.leader_time_ms = static_cast<std::int64_t>(1'000 + i);
    e.payload = blob{encode_command(putting("k" + std::to_string(i), "value " + std::to_string(i)))};
    out.push_back(std::move(e));
  }
  return out;
}

struct recover_test : testing::Test {
  /// Creates the folder /nX of member X.
  void write_folder(file_system& disk, const membership& members, std::size_t number, std::uint64_t last,
                    std::uint64_t last_term = 1) {
    auto& self = members.members[number - 1];
    auto path = "/" + self.id.name;
    ASSERT_TRUE(disk.make_folder(path));
    auto folder = storage::data_folder::open(disk, path);
    ASSERT_TRUE(folder);
    storage::wal_options options;
    options.folder = folder->wal_folder();
    options.segment_bytes = 16u << 10;
    storage::recovered_log nothing;
    auto log = storage::wal::open(disk, options, nothing);
    ASSERT_TRUE(log);
    ASSERT_TRUE((*log)->save(hard_state{term_t{last_term + 1}, node_id{"n2"}}));
    ASSERT_TRUE((*log)->append(history(members, last, last_term)));
    ASSERT_TRUE((*log)->sync());
    folder_record record{{members, true}, true};
    ASSERT_TRUE(storage::write_node_identity(disk, path, {self.storage, self.id, encode(record)}));
    ASSERT_TRUE(disk.sync_folder("/"));
  }
  static surveyed_folder look(file_system& disk, const std::string& path) {
    auto found = survey(disk, path);
    if (!found) {
      ADD_FAILURE() << found.error().detail;
      std::abort();
    }
    return std::move(*found);
  }
  static std::vector<surveyed_folder> look_at(file_system& disk, const std::vector<std::string>& paths) {
    std::vector<surveyed_folder> out;
    for (auto& p : paths)
      out.push_back(look(disk, p));
    return out;
  }
  static constexpr std::uint64_t now_us = 1'767'225'600'000'000;
  static recovery_order order() {
    return {"/new", cluster_id{9, 9}, storage_id{5, 5},
            "2026-01-01T00:00:00Z version=1 by=somebody@somewhere", now_us};
  }
  /// Writes a backup of this state.
  static std::string back_up(file_system& disk, storage::state_machine& state) {
    EXPECT_TRUE(disk.make_folder("/backup"));
    auto view = open_read_view(state, 0);
    auto writer = storage::snapshot_writer::begin(disk, "/backup", view->meta());
    while (!view->done())
      EXPECT_TRUE(writer->append(view->next_chunk()));
    return writer->finish().value().path;
  }
  static key_value read(const storage::state_machine& state, const std::string& key) {
    auto found = state.run(get_query{key, {}});
    if (found.items.size() == 1) return found.items[0];
    ADD_FAILURE() << key << " is not there";
    return {};
  }
  /// A conditional put that requires this entity tag; returns whether it was applied.
  static bool put_if(driver& machine, const std::string& key, std::uint64_t tag, std::string_view value) {
    transaction t;
    t.compares.push_back({key, compare_target::mod_revision, compare_op::equal, {}, tag});
    t.success.push_back(storage::testing::put_of(key, value));
    return machine.apply(storage::testing::command_of(std::move(t))).succeeded;
  }
  static opened_data open_new(file_system& disk) {
    open_data_options o;
    o.folder = "/new";
    o.self = node_id{"n1"};
    o.segment_bytes = 16u << 10;
    auto opened = open_data(disk, o);
    if (auto* why = std::get_if<cannot_start>(&opened)) {
      ADD_FAILURE() << why->why;
      std::abort();
    }
    return std::move(std::get<opened_data>(opened));
  }

  membership three = members_of(3);
  fault_file_system disk{1};
};

TEST_F(recover_test, a_survey_changes_nothing) {
  write_folder(disk, three, 1, 20);
  // A torn tail, which a node would truncate.
  std::string segment;
  for (auto& path : disk.files())
    if (path.ends_with(".wal")) segment = path;
  auto before_files = disk.files();
  auto before = disk.content(segment);
  auto operations = disk.operations();
  auto found = look(disk, "/n1");
  EXPECT_EQ(disk.operations(), operations);
  EXPECT_EQ(disk.files(), before_files);
  EXPECT_EQ(disk.content(segment), before);
  EXPECT_EQ(found.node, node_id{"n1"});
  EXPECT_EQ(found.last, index_t{20});
  EXPECT_EQ(found.state.term, term_t{2});
  EXPECT_EQ(found.members(), three);
}

TEST_F(recover_test, a_folder_in_use_is_refused) {
  write_folder(disk, three, 1, 5);
  auto held = storage::data_folder::open(disk, "/n1");
  ASSERT_TRUE(held);
  auto found = survey(disk, "/n1");
  ASSERT_FALSE(found);
  EXPECT_EQ(found.error().code, errc::locked);
}

TEST_F(recover_test, no_node_starts_with_a_folder_during_a_survey) {
  write_folder(disk, three, 1, 5);
  auto found = look(disk, "/n1");
  EXPECT_EQ(storage::data_folder::open(disk, "/n1").error().code, errc::locked);
}

TEST_F(recover_test, the_folder_of_something_else_is_refused) {
  EXPECT_EQ(survey(disk, "/nothing").error().code, errc::not_found);
}

TEST_F(recover_test, a_damaged_folder_is_refused) {
  write_folder(disk, three, 1, 200);
  for (auto& path : disk.files())
    if (path.ends_with(".wal")) {
      disk.flip_bit(path, 700, 3);
      break;
    }
  EXPECT_EQ(survey(disk, "/n1").error().code, errc::corrupt);
}

TEST_F(recover_test, the_log_with_the_highest_last_term_is_the_most_complete) {
  auto five = members_of(5);
  write_folder(disk, five, 1, 30, 1);
  write_folder(disk, five, 2, 20, 3);
  auto folders = look_at(disk, {"/n1", "/n2"});
  auto plan = plan_recovery(folders);
  ASSERT_TRUE(plan);
  EXPECT_EQ(plan->chosen, 1u);
  EXPECT_EQ(plan->lost, (std::vector<node_id>{node_id{"n3"}, node_id{"n4"}, node_id{"n5"}}));
}

TEST_F(recover_test, of_equal_logs_that_of_a_voter_is_chosen) {
  three.members.front().voter = false;
  write_folder(disk, three, 1, 10);
  write_folder(disk, three, 2, 10);
  EXPECT_EQ(plan_recovery(look_at(disk, {"/n1", "/n2"})).value().chosen, 1u);
}

TEST_F(recover_test, a_majority_needs_no_recovery) {
  write_folder(disk, three, 1, 10);
  write_folder(disk, three, 2, 10);
  auto folders = look_at(disk, {"/n1", "/n2"});
  EXPECT_EQ(plan_recovery(folders).error().code, errc::invalid_argument);
}

TEST_F(recover_test, folders_of_different_clusters_are_refused) {
  write_folder(disk, three, 1, 10);
  auto other = members_of(3);
  other.cluster = cluster_id{3, 3};
  write_folder(disk, other, 2, 10);
  auto folders = look_at(disk, {"/n1", "/n2"});
  EXPECT_NE(plan_recovery(folders).error().detail.find("different clusters"), std::string::npos);
}

TEST_F(recover_test, the_new_folder_has_all_data_and_one_member) {
  write_folder(disk, three, 1, 50);
  auto folders = look_at(disk, {"/n1"});
  auto plan = plan_recovery(folders);
  ASSERT_TRUE(plan);
  auto built = rebuild(disk, folders, *plan, order());
  ASSERT_TRUE(built) << built.error().detail;
  EXPECT_EQ(built->entry, index_t{now_us}) << "above every index that the old cluster can have given";
  EXPECT_EQ(built->term, term_t{3}) << "after every term that the folder knows of";
  EXPECT_EQ(built->keys, 49u);

  auto data = open_new(disk);
  EXPECT_EQ(data.identity.storage, (storage_id{5, 5}));
  EXPECT_TRUE(data.record.log_started);
  ASSERT_TRUE(data.recovered);
  auto& alone = data.recovered->snapshot.members;
  EXPECT_EQ(alone.cluster, (cluster_id{9, 9}));
  ASSERT_EQ(alone.members.size(), 1u);
  EXPECT_EQ(alone.members[0], (member{node_id{"n1"}, storage_id{5, 5}, "n1:1", "n1:2", true}));
  EXPECT_EQ(data.state->revision(), revision_t{now_us});
  for (std::uint64_t i = 2; i <= 50; ++i)
    EXPECT_EQ(read(*data.state, "k" + std::to_string(i)).value.view(), "value " + std::to_string(i));

  // The new node becomes leader at once, in a later term, and accepts writes.
  raft::fsm core{raft::settings{}, node_id{"n1"}, *data.recovered, 1};
  auto out = core.ready();
  ASSERT_TRUE(out.persist);
  core.persisted(out.persist->number);
  core.ready();
  EXPECT_EQ(core.role(), raft::role_kind::leader);
  EXPECT_EQ(core.term(), term_t{4});
}

TEST_F(recover_test, recoveries_log_keeps_all_lines) {
  write_folder(disk, three, 1, 5);
  auto folders = look_at(disk, {"/n1"});
  ASSERT_TRUE(rebuild(disk, folders, *plan_recovery(folders), order()));
  auto data = open_new(disk);
  ASSERT_EQ(data.recoveries.size(), 1u);
  auto& line = data.recoveries[0];
  for (auto* part : {"by=somebody@somewhere", "old_members=n1,n2,n3", "lost_members=n2,n3", "last_index=5",
                     "writes_may_be_lost=yes", "begins_at=1767225600000000"})
    EXPECT_NE(line.find(part), std::string::npos) << part << " in " << line;
}

TEST_F(recover_test, the_new_cluster_refuses_members_of_the_old_one) {
  write_folder(disk, three, 1, 5);
  auto folders = look_at(disk, {"/n1"});
  ASSERT_TRUE(rebuild(disk, folders, *plan_recovery(folders), order()));
  auto members = open_new(disk).recovered->snapshot.members;
  raft::known_members known{members, {}, members, {}};
  for (auto& old : three.members) {
    raft::hello greeting{old, {"n1:1", "n2:1", "n3:1"}, {three, true}, false, {}};
    EXPECT_EQ(raft::check_hello(known, greeting).verdict, raft::hello_verdict::foreign_cluster)
        << old.id.name;
  }
}

TEST_F(recover_test, a_second_recovery_into_the_same_folder_is_refused) {
  write_folder(disk, three, 1, 5);
  auto folders = look_at(disk, {"/n1"});
  auto plan = plan_recovery(folders);
  ASSERT_TRUE(rebuild(disk, folders, *plan, order()));
  EXPECT_EQ(rebuild(disk, folders, *plan, order()).error().code, errc::invalid_argument);
  EXPECT_EQ(open_new(disk).state->keys(), 4u);
}

TEST_F(recover_test, a_folder_with_anything_in_it_is_not_overwritten) {
  write_folder(disk, three, 1, 5);
  ASSERT_TRUE(disk.make_folder("/new"));
  disk.set_content("/new/letters.txt", "dear");
  auto folders = look_at(disk, {"/n1"});
  EXPECT_EQ(rebuild(disk, folders, *plan_recovery(folders), order()).error().code, errc::invalid_argument);
  EXPECT_EQ(disk.content("/new/letters.txt"), "dear");
}

TEST_F(recover_test, a_backup_is_restored_for_any_node) {
  driver machine;
  for (auto& e : history(three, 30, 1))
    machine.m.apply(e);
  auto backup = back_up(disk, machine.m);

  member self{node_id{"n1"}, {}, "elsewhere:1", "elsewhere:2", true};
  auto built = restore(disk, backup, self, order());
  ASSERT_TRUE(built) << built.error().detail;
  EXPECT_EQ(built->keys, 29u);
  auto data = open_new(disk);
  ASSERT_TRUE(data.recovered);
  self.storage = storage_id{5, 5};
  EXPECT_EQ(data.recovered->snapshot.members, (membership{cluster_id{9, 9}, {self}}));
  EXPECT_EQ(data.recovered->snapshot.index, index_t{now_us});
  ASSERT_EQ(data.recoveries.size(), 1u);
  EXPECT_NE(data.recoveries[0].find("restored from=/backup"), std::string::npos) << data.recoveries[0];
}

/// An entity tag from the old cluster never matches a version that the new cluster has written.
TEST_F(recover_test, no_number_is_reused_after_a_restore) {
  driver machine;
  machine.m.apply(raft::first_entry(three));
  machine.apply(putting("balance", "100"));
  machine.apply(putting("name", "x"));
  auto backup = back_up(disk, machine.m);
  // This write is lost with the old cluster, but a client remembers its entity tag.
  auto lost_tag = machine.apply(putting("balance", "150")).revision;
  auto lost_session = machine.apply({{}, {}, open_session{}}).session;
  machine.apply(putting("other", "y"));

  member self{node_id{"n1"}, {}, "n1:1", "n1:2", true};
  ASSERT_TRUE(restore(disk, backup, self, order()));
  auto data = open_new(disk);
  driver restored{std::move(*data.state)};
  restored.term = restored.m.applied_term();
  const revision_t beginning{now_us};
  EXPECT_EQ(restored.m.revision(), beginning);
  EXPECT_EQ(restored.get("balance", beginning), "100") << "it can be read at its first revision";
  for (auto before : {revision_t{2}, lost_tag, beginning - 1})
    EXPECT_EQ(restored.m.run(get_query{"balance", before}).code, query_outcome::compacted) << before.value;

  EXPECT_GT(restored.apply(putting("balance", "999")).revision, beginning);
  EXPECT_FALSE(put_if(restored, "balance", lost_tag.value, "151"));
  EXPECT_TRUE(put_if(restored, "name", 2, "z")) << "the write that the tag names is in the backup";
  EXPECT_GT(restored.apply({{}, {}, open_session{}}).session, lost_session);
  command late = putting("balance", "0");
  late.session = session_stamp{lost_session, sequence_t{1}, sequence_t{1}};
  EXPECT_EQ(restored.apply(late).code, outcome::session_unknown);
}

TEST_F(recover_test, repeated_restores_use_different_numbers_even_if_the_clock_is_behind) {
  member self{node_id{"n1"}, {}, "n1:1", "n1:2", true};
  driver machine;
  machine.m.apply(raft::first_entry(three));
  auto first = back_up(disk, machine.m);
  auto begin_of = [&](const std::string& backup, const std::string& folder, std::uint64_t unix_us) {
    auto o = order();
    o.output = folder;
    o.unix_us = unix_us;
    return restore(disk, backup, self, o).value().revision.value;
  };
  ASSERT_EQ(begin_of(first, "/new", now_us), now_us);
  EXPECT_EQ(begin_of(first, "/again", now_us + 1'000'000), now_us + 1'000'000);
  driver second{std::move(*open_new(disk).state)};
  second.term = second.m.applied_term();
  const auto given = second.apply(putting("k", "v")).revision.value;
  const auto newer = back_up(disk, second.m);
  const auto behind = begin_of(newer, "/behind", 5'000'000);
  EXPECT_GE(behind, given + skipped_numbers_min);
  EXPECT_EQ(begin_of(newer, "/behind-again", 6'000'000), behind + 1'000'000);
}

TEST_F(recover_test, restores_end_where_numbers_are_no_longer_exact) {
  member self{node_id{"n1"}, {}, "n1:1", "n1:2", true};
  driver machine;
  machine.m.apply(raft::first_entry(three));
  auto backup = back_up(disk, machine.m);
  auto o = order();
  o.above = exact_number_max - 2 * skipped_numbers_min;
  EXPECT_EQ(restore(disk, backup, self, o).error().code, errc::invalid_argument);
  o.above -= 1;
  auto last = restore(disk, backup, self, o);
  ASSERT_TRUE(last) << last.error().detail;
  EXPECT_GT(last->revision.value, o.above);
  EXPECT_LT(last->revision.value, exact_number_max);
}

/// The lost majority may have committed other entries at the same indexes, and so other writes with the same
/// revisions.
TEST_F(recover_test, uncertain_revisions_match_no_entity_tag) {
  write_folder(disk, three, 1, 20);
  // Entries up to here are in a snapshot, so they were committed.
  driver committed;
  for (auto& e : history(three, 9, 1))
    committed.m.apply(e);
  auto view = open_read_view(committed.m, 0);
  ASSERT_TRUE(disk.make_folder("/n1/snapshots"));
  auto writer = storage::snapshot_writer::begin(disk, "/n1/snapshots", view->meta());
  while (!view->done())
    ASSERT_TRUE(writer->append(view->next_chunk()));
  ASSERT_TRUE(writer->finish());

  auto folders = look_at(disk, {"/n1"});
  ASSERT_TRUE(rebuild(disk, folders, *plan_recovery(folders), order()));
  auto data = open_new(disk);
  auto certain = read(*data.state, "k9");
  EXPECT_EQ(certain.mod_revision, revision_t{8});
  EXPECT_EQ(certain.create_revision, revision_t{8});
  auto uncertain = read(*data.state, "k10");
  EXPECT_EQ(uncertain.value.view(), "value 10");
  EXPECT_EQ(uncertain.mod_revision, revision_t{now_us});
  EXPECT_EQ(uncertain.create_revision, revision_t{now_us});
  EXPECT_EQ(data.state->keys(), 19u);
}

TEST_F(recover_test, a_damaged_backup_is_refused) {
  driver machine;
  for (auto& e : history(three, 30, 1))
    machine.m.apply(e);
  auto backup = back_up(disk, machine.m);
  disk.flip_bit(backup, disk.content(backup).size() / 2, 1);
  member self{node_id{"n1"}, {}, "h:1", "h:2", true};
  EXPECT_EQ(restore(disk, backup, self, order()).error().code, errc::corrupt);
  EXPECT_FALSE(disk.exists("/new/node.id").value());
}

/// A cluster that starts from such a file would soon exhaust the counter and stop.
TEST_F(recover_test, a_backup_with_impossible_counters_is_refused) {
  member self{node_id{"n1"}, {}, "h:1", "h:2", true};
  auto restore_of = [&](term_t term, std::int64_t time_ms) {
    storage::state_machine state;
    auto first = history(three, 1, 1).front();
    first.term = term;
    first.leader_time_ms = time_ms;
    state.apply(first);
    return restore(disk, back_up(disk, state), self, order());
  };
  auto end_of_time = restore_of(term_t{1}, std::numeric_limits<std::int64_t>::max());
  EXPECT_EQ(end_of_time.error().code, errc::corrupt);
  EXPECT_NE(end_of_time.error().detail.find("log time"), std::string::npos) << end_of_time.error().detail;
  auto last_term = restore_of(term_t{std::numeric_limits<std::uint64_t>::max()}, 1);
  EXPECT_EQ(last_term.error().code, errc::corrupt);
  EXPECT_FALSE(disk.exists("/new/node.id").value());
  EXPECT_TRUE(restore_of(term_t{1}, 1'750'000'000'000)) << "milliseconds since 1970, of older versions";
}

/// After a power cut at any point a node either refuses the folder, and the command can be repeated, or finds
/// it complete.
TEST_F(recover_test, a_power_cut_at_any_point_does_no_harm) {
  for (auto mode : {crash_mode::drop_unsynced, crash_mode::keep_all, crash_mode::reorder}) {
    bool finished = false;
    for (std::uint64_t n = 0; !finished; n += 3) {
      SCOPED_TRACE(std::to_string(n) + " operations");
      fault_file_system power{n + 1};
      write_folder(power, three, 1, 40);
      auto old_node_id = power.content("/n1/node.id");
      {
        auto folders = look_at(power, {"/n1"});
        auto plan = plan_recovery(folders);
        power.power_off_after(n);
        finished = rebuild(power, folders, *plan, order()).has_value();
      }
      power.crash(mode);
      ASSERT_EQ(power.content("/n1/node.id"), old_node_id);
      auto identity = storage::read_node_identity(power, "/new");
      bool complete = identity && *identity;
      ASSERT_TRUE(complete || !finished);
      if (!complete) {
        auto folders = look_at(power, {"/n1"});
        auto again = rebuild(power, folders, *plan_recovery(folders), order());
        ASSERT_TRUE(again) << again.error().detail;
      }
      auto data = open_new(power);
      ASSERT_TRUE(data.recovered);
      ASSERT_EQ(data.state->keys(), 39u);
      ASSERT_EQ(data.recovered->snapshot.members.cluster, (cluster_id{9, 9}));
      ASSERT_EQ(data.recoveries.size(), 1u);
    }
  }
}

} // namespace
} // namespace troupe::recover_tests
