// Backups: what a snapshot has to cover, when one is written for them, and the files that they read.

#include "actors/messages/snapshotter_messages.hpp"
#include "actors/raft/requests/client_reads.hpp"
#include "actors/raft/resources/snapshot_schedule.hpp"
#include "actors/storage/backup_files.hpp"
#include "tests/actors/raft_group.hpp"
#include "tests/storage/snapshot_support.hpp"

namespace troupe::test::backup_tests {
namespace {

using troupe::storage::testing::folder;

class backup_files_test : public testing::Test {
protected:
  backup_files_test() {
    troupe::storage::testing::prepare(disk);
    write_snapshot();
  }
  void write_snapshot() {
    state.apply(troupe::storage::testing::putting("large", std::string(2'500'000, 'v')));
    newest = *troupe::storage::testing::write_snapshot(disk, folder, state.m);
  }
  std::variant<backup_part, refusal> read(std::uint64_t transfer, std::uint64_t offset,
                                          std::int64_t now_ms = 1'000) {
    return *files.read(disk, newest, {transfer, newest->meta.index, offset},
                       deadline{now_ms, backup_silence_ms});
  }
  std::string bytes_of(const std::variant<backup_part, refusal>& answered) {
    auto* part = std::get_if<backup_part>(&answered);
    EXPECT_TRUE(part) << std::get<refusal>(answered).detail;
    return part ? part->bytes : std::string{};
  }
  refusal_kind refusal_of(const std::variant<backup_part, refusal>& answered) {
    auto* refused = std::get_if<refusal>(&answered);
    EXPECT_TRUE(refused);
    return refused ? refused->kind : refusal_kind::invalid;
  }

  fault_file_system disk{1};
  troupe::storage::testing::driver state;
  std::optional<troupe::storage::snapshot_info> newest;
  backup_files files;
};

TEST_F(backup_files_test, the_parts_are_the_file_even_if_it_is_removed_and_a_newer_one_exists) {
  const auto first = *newest;
  auto begin = read(7, 0);
  std::string copy = bytes_of(begin);
  EXPECT_EQ(copy.size(), backup_files::part_bytes);
  EXPECT_EQ(std::get<backup_part>(begin).file_bytes, first.bytes);
  ASSERT_TRUE(disk.remove(first.path));
  write_snapshot();
  while (copy.size() < first.bytes) {
    auto more = bytes_of(read(7, copy.size()));
    ASSERT_FALSE(more.empty());
    copy += more;
  }
  auto sink = troupe::storage::snapshot_sink::begin_backup(disk, "/data", "copy", ".part");
  ASSERT_TRUE(sink && sink->write(0, copy));
  auto stored = sink->finish();
  ASSERT_TRUE(stored) << stored.error().detail;
  EXPECT_EQ(stored->meta, first.meta);
  EXPECT_EQ(refusal_of(read(7, 1)), refusal_kind::not_possible) << "the last part closes the file";
}

TEST_F(backup_files_test, few_are_open_at_once_and_the_silent_ones_are_closed) {
  for (std::uint64_t transfer = 1; transfer <= backup_files::open_max; ++transfer)
    bytes_of(read(transfer, 0));
  EXPECT_EQ(refusal_of(read(99, 0)), refusal_kind::overloaded);
  bytes_of(read(1, 0)); // beginning again needs no further file
  files.close_silent(2'000);
  bytes_of(read(1, 1, 2'000));
  files.close_silent(2'000 + backup_silence_ms);
  EXPECT_EQ(refusal_of(read(2, 1)), refusal_kind::not_possible);
  bytes_of(read(1, 2));
  bytes_of(read(99, 0));
}

TEST_F(backup_files_test, a_full_disk_keeps_only_the_newest_snapshot_open) {
  bytes_of(read(1, 0));
  write_snapshot();
  bytes_of(read(2, 0));
  files.close_all_but(newest->meta.index);
  EXPECT_EQ(refusal_of(read(1, 1)), refusal_kind::not_possible);
  bytes_of(read(2, 1));
}

class backup_request_test : public testing::Test {
protected:
  void ask(std::uint64_t id, std::uint64_t covers, std::uint64_t offset = 0) {
    request r{id, 5'000, backup_request{7, index_t{covers}, offset}};
    snapshots.accept(r, std::get<backup_request>(r.body), {});
  }
  bool told_to_wait(std::uint64_t id) {
    auto a = n1.answer_to(id);
    auto* part = a ? std::get_if<backup_part>(&a->body) : nullptr;
    return part && part->file_bytes == 0;
  }

  raft_group group{"n1", "n2", "n3"};
  group_node& n1 = group.at("n1");
  snapshot_schedule snapshots{n1.ctx, {}};
};

TEST_F(backup_request_test, learns_an_index_that_a_majority_has_confirmed) {
  client_reads reads{n1.ctx};
  n1.on_output = [&](raft::output& out) { reads.process(out); };
  group.elect("n2");
  const auto committed = group.at("n2").ctx.core->commit();
  group.isolate("n1");
  reads.accept_backup({1, 5'000, backup_request{7, {}, 0}}, {});
  reads.submit();
  group.settle();
  EXPECT_FALSE(n1.answer_to(1)) << "a node without a majority may lack acknowledged writes";
  group.heal();
  group.pass(200);
  reads.submit();
  group.pass(200);
  auto a = n1.answer_to(1);
  ASSERT_TRUE(a && std::holds_alternative<backup_part>(a->body));
  EXPECT_GE(std::get<backup_part>(a->body).covers, committed);
}

TEST_F(backup_request_test, waits_for_a_snapshot_that_covers_it) {
  group.elect("n1");
  const auto last = n1.ctx.core->commit();
  n1.ctx.facts.applied = index_t{last.value - 1};
  ask(1, last.value);
  EXPECT_TRUE(told_to_wait(1));
  EXPECT_TRUE(n1.out.drain<snapshot_trigger>().empty())
      << "a snapshot without the last entry would be useless";
  n1.ctx.facts.applied = last;
  ask(2, last.value);
  ask(3, last.value);
  EXPECT_TRUE(told_to_wait(3));
  EXPECT_EQ(n1.out.drain<snapshot_trigger>().size(), 1u);
  EXPECT_TRUE(n1.out.drain<backup_read>().empty());
  snapshots.reported({true, {last, n1.ctx.core->term(), n1.ctx.core->members()}, 100, {}});
  ask(4, last.value);
  auto passed_on = n1.out.drain<backup_read>();
  ASSERT_EQ(passed_on.size(), 1u);
  EXPECT_EQ(passed_on[0].id, 4u);
  EXPECT_TRUE(n1.out.drain<snapshot_trigger>().empty());
}

TEST_F(backup_request_test, is_told_why_the_snapshot_was_not_written) {
  group.elect("n1");
  const auto last = n1.ctx.core->commit();
  n1.ctx.facts.applied = last;
  ask(1, last.value);
  snapshots.reported({false, {}, 0, "no space", true});
  n1.out.drain<snapshot_trigger>();
  ask(2, last.value, 100);
  EXPECT_EQ(n1.out.drain<backup_read>().size(), 1u) << "a backup that is being copied goes on";
  for (std::uint64_t waiting : {3, 4}) {
    ask(waiting, last.value);
    EXPECT_EQ(n1.refusal_of(waiting), refusal_kind::disk_full);
  }
  for (int seconds = 0; seconds < 3; ++seconds) {
    n1.ctx.now_ms += 1'000;
    snapshots.maintain();
  }
  n1.out.drain<snapshot_trigger>();
  ask(5, last.value);
  EXPECT_TRUE(told_to_wait(5)) << "the reason of an old failure may be over";
}

TEST_F(backup_request_test, has_its_file_closed_when_it_is_silent) {
  group.elect("n1");
  snapshots.maintain();
  EXPECT_TRUE(n1.out.drain<close_silent>().empty()) << "no backup, no messages";
  ask(1, 1, 100);
  auto silent = n1.out.drain<backup_read>().at(0).silent;
  bool closed = false;
  for (int seconds = 0; seconds < 2 * backup_silence_ms / 1'000; ++seconds) {
    n1.ctx.now_ms += 1'000;
    snapshots.maintain();
    for (auto& now : n1.out.drain<close_silent>())
      closed = silent.passed(now.now_ms);
  }
  EXPECT_TRUE(closed);
  snapshots.maintain();
  EXPECT_TRUE(n1.out.drain<close_silent>().empty());
}

} // namespace
} // namespace troupe::test::backup_tests
