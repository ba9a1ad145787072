// The order in which the gate admits searches, saves and changes of the index.

#include "actors/search/index_gate.hpp"

#include "tests/seed.hpp"

#include <gtest/gtest.h>

#include <random>
#include <set>

namespace troupe::test::index_gate_tests {
namespace {

void run(index_gate& gate) {
  while (const auto action = gate.next_action())
    action();
}

/// Notes what happens: "a" begins, "a!" begins as a slow search, "a+" gets a turn and "a-" is refused one.
class index_gate_test : public testing::Test {
protected:
  using part_set = index_gate::part_set;

  void search(const std::string& name, const part_set& parts = part_set::all()) {
    const auto begin = [this, name](index_gate::reader reader, bool is_slow) {
      readers[name] = reader;
      note(name + (is_slow ? "!" : ""));
    };
    gate.add_search({begin, [this, name] { return !unwanted.contains(name); },
                     [this, name] { note(name + " expires"); }, [parts] { return parts; }, party,
                     [this, name] { note(name + " is displaced"); }});
    run(gate);
  }
  void save(const std::string& name) {
    readers[name] = gate.add_saver([this, name] { return !unwanted.contains(name); });
  }
  void change(const part_set& parts = part_set::all()) {
    gate.change([this] { note("change"); }, [parts] { return parts; });
    run(gate);
  }
  void rearrange(const part_set& touched) {
    gate.rearrange([this] { note("rearrange"); },
                   [touched](const part_set& read) { return !read.overlaps(touched); });
    run(gate);
  }
  /// Queues a change that continues on another thread until end() is called.
  void write(const std::string& name, const part_set& parts) {
    const auto begin = [this, name, parts] {
      readers[name] = gate.add_writer(parts);
      note(name);
    };
    gate.change(begin, [parts] { return parts; });
    run(gate);
  }
  void next_turn(const std::string& name) {
    gate.next_turn(readers.at(name), [this, name](bool goes_on) { note(name + (goes_on ? "+" : "-")); });
    run(gate);
  }
  void end(const std::string& name) {
    gate.end(readers.at(name));
    run(gate);
  }
  void note(const std::string& event) { events += (events.empty() ? "" : " ") + event; }
  std::string happened() {
    run(gate);
    return std::exchange(events, {});
  }

  index_gate gate{1};
  party_id party; ///< of the next searches
  std::map<std::string, index_gate::reader> readers;
  std::set<std::string> unwanted;
  std::string events;
};

TEST_F(index_gate_test, quick_searches_and_changes_keep_their_order) {
  search("a");
  search("b");
  change();
  search("c");
  EXPECT_EQ(happened(), "a");
  end("a");
  EXPECT_EQ(happened(), "b");
  end("b");
  EXPECT_EQ(happened(), "change c");
}

TEST_F(index_gate_test, a_party_without_slow_searches_gets_room_and_every_second_turn) {
  const auto give_up = [this](const std::string& name) { gate.repeat(readers.at(name)); };
  for (const auto* name : {"a", "b", "c", "d", "e"}) {
    search(name);
    next_turn(name);
  }
  give_up("e");
  party = party_id{7};
  search("modest");
  happened();
  next_turn("modest");
  give_up("modest");
  EXPECT_EQ(happened(), "modest- b-");
  give_up("b");
  EXPECT_EQ(happened(), "modest!");
  for (const auto* name : {"a", "modest", "modest", "c", "modest"})
    next_turn(name);
  EXPECT_EQ(happened(), "modest+ c+ modest+ d+");
}

TEST_F(index_gate_test, a_full_gate_takes_the_search_of_a_party_with_fewer) {
  for (std::size_t number = 0; !gate.full(); ++number)
    search(std::to_string(number));
  happened();
  EXPECT_FALSE(gate.make_room_for(party));
  EXPECT_TRUE(gate.make_room_for(party_id{7}));
  EXPECT_EQ(happened(), std::to_string(index_gate::waiting_max) + " is displaced");
}

TEST_F(index_gate_test, slow_searches_take_turns_and_a_quick_one_waits_for_none_of_them) {
  search("a");
  next_turn("a");
  search("b");
  next_turn("b");
  EXPECT_EQ(happened(), "a a+ b");
  search("quick");
  EXPECT_EQ(happened(), "quick");
  next_turn("a");
  next_turn("b");
  EXPECT_EQ(happened(), "b+ a+");
}

TEST_F(index_gate_test, a_change_waits_only_for_slow_searches_that_began_before_it) {
  search("before");
  change();
  next_turn("before");
  search("quick");
  end("quick");
  search("later");
  next_turn("later");
  EXPECT_EQ(happened(), "before before+ quick later");
  end("before");
  gate.repeat(readers.at("later"));
  EXPECT_EQ(happened(), "later- change later!");
  change();
  next_turn("later");
  EXPECT_EQ(happened(), "later+") << "steady changes do not starve it";
}

TEST_F(index_gate_test, a_change_waits_only_for_the_searches_of_its_own_collection) {
  search("slow", part_set{"books/"});
  next_turn("slow");
  change(part_set{"books/"});
  EXPECT_EQ(happened(), "slow slow+");
  change(part_set{"shop/"});
  search("elsewhere", part_set{"shop/"});
  EXPECT_EQ(happened(), "change elsewhere");
  end("slow");
  EXPECT_EQ(happened(), "change");
}

TEST_F(index_gate_test, a_collection_changes_its_settings_between_two_turns_of_a_slow_search_elsewhere) {
  search("slow", part_set{"books/"});
  next_turn("slow");
  change(part_set{"books/"});
  rearrange(part_set{"shop/"});
  search("later", part_set{"films/"});
  EXPECT_EQ(happened(), "slow slow+");
  next_turn("slow");
  EXPECT_EQ(happened(), "rearrange later slow+");
}

TEST_F(index_gate_test, other_slow_searches_continue_while_a_change_of_settings_waits) {
  search("own", part_set{"shop/"});
  next_turn("own");
  search("other", part_set{"books/"});
  next_turn("other");
  rearrange(part_set{"shop/"});
  next_turn("own");
  next_turn("other");
  EXPECT_EQ(happened(), "own own+ other other+ own+");
  end("own");
  EXPECT_EQ(happened(), "rearrange other+");
}

TEST_F(index_gate_test, queued_searches_all_begin_before_the_next_change) {
  search("a", part_set{"shop/"});
  search("b", part_set{"shop/"});
  change(part_set{"books/"});
  search("later", part_set{"shop/"});
  EXPECT_EQ(happened(), "a");
  end("a");
  EXPECT_EQ(happened(), "b change");
}

TEST_F(index_gate_test, a_writer_keeps_searches_changes_and_the_saver_out_of_its_own_collection_only) {
  save("saver");
  write("writer", part_set{"books/"});
  next_turn("saver");
  search("all");
  change(part_set{"books/"});
  change(part_set{"shop/"});
  search("elsewhere", part_set{"shop/"});
  end("elsewhere");
  EXPECT_EQ(happened(), "writer change elsewhere");
  end("writer");
  end("all");
  EXPECT_EQ(happened(), "all change saver+");
}

TEST_F(index_gate_test, searches_but_no_writer_overtake_a_change_that_waits_for_a_writer) {
  write("first", part_set{"books/"});
  change();
  search("passing", part_set{"shop/"});
  end("first");
  write("second", part_set{"books/"});
  EXPECT_EQ(happened(), "first passing");
  end("passing");
  EXPECT_EQ(happened(), "change second");
}

TEST_F(index_gate_test, a_search_that_overtakes_a_change_gets_a_bounded_number_of_turns) {
  search("slow");
  next_turn("slow");
  change();
  search("a");
  EXPECT_EQ(happened(), "slow slow+ a");
  for (std::size_t turn = 1; turn < index_gate::passing_turns_max; ++turn) {
    next_turn("a");
    next_turn("slow");
    ASSERT_EQ(happened(), turn == 1 ? "a+" : "slow+ a+");
  }
  next_turn("a");
  EXPECT_EQ(happened(), "a-");
}

TEST_F(index_gate_test, waiting_searches_expire_and_a_change_no_longer_waits_for_them) {
  for (const auto* name : {"a", "b", "c"})
    search(name);
  change();
  search("d");
  search("e");
  unwanted = {"b", "d"};
  gate.expire();
  EXPECT_EQ(happened(), "a b expires d expires");
  end("a");
  end("c");
  EXPECT_EQ(happened(), "c change e");
}

TEST_F(index_gate_test, the_number_of_concurrent_slow_searches_is_limited) {
  for (const auto* name : {"a", "b", "c", "d", "e"}) {
    search(name);
    next_turn(name);
  }
  gate.repeat(readers.at("e"));
  EXPECT_EQ(happened(), "a a+ b c d e e-");
  end("a");
  EXPECT_EQ(happened(), "e!");
}

TEST_F(index_gate_test, a_cancelled_search_gets_no_further_turn) {
  search("a");
  unwanted.insert("a");
  next_turn("a");
  change();
  EXPECT_EQ(happened(), "a a-") << "it reads until it has ended";
  end("a");
  EXPECT_EQ(happened(), "change");
}

TEST_F(index_gate_test, the_index_changes_between_the_turns_of_the_saver) {
  save("saver");
  change();
  search("quick");
  next_turn("saver");
  EXPECT_EQ(happened(), "quick");
  end("quick");
  EXPECT_EQ(happened(), "change saver+");
}

TEST_F(index_gate_test, a_cancelled_save_ends_although_a_change_waits_for_the_next_job) {
  save("first");
  save("second");
  unwanted.insert("first");
  change();
  next_turn("first");
  EXPECT_EQ(happened(), "first-");
}

TEST_F(index_gate_test, a_closed_gate_gives_turns_only_to_the_saver) {
  search("a");
  search("b");
  save("saver");
  gate.close();
  search("c");
  next_turn("a");
  gate.repeat(readers.at("a"));
  next_turn("saver");
  EXPECT_EQ(happened(), "a a- saver+");
}

/// Readers that need some turns each, and take them in any order.
class random_readers {
public:
  static constexpr std::size_t threads = 2;

  void add_search() {
    ++open_;
    auto parts = any_parts();
    const auto begin = [this, parts, turns = below(3) == 0 ? below(8) : 0](index_gate::reader reader, bool) {
      EXPECT_FALSE(writer_);
      searches_.emplace(reader, parts);
      EXPECT_LE(searches_.size(), threads * (1 + index_gate::slow_per_thread));
      running_.push_back({reader, turns});
    };
    gate_.add_search({begin, [] { return true; }, {}, [parts] { return parts; }});
  }
  void add_rearrangement() {
    ++open_;
    const auto touched = any_parts();
    const auto action = [this, touched] {
      EXPECT_TRUE(running_.empty());
      for (const auto& open : searches_)
        EXPECT_FALSE(open.second.overlaps(touched));
      --open_;
    };
    gate_.rearrange(action, [touched](const auto& read) { return !read.overlaps(touched); });
  }
  void add_change() {
    ++open_;
    gate_.change([this, kind = below(5)] {
      EXPECT_TRUE(searches_.empty() && running_.empty());
      if (kind == 0)
        running_.push_back({gate_.add_saver([] { return true; }), below(20)});
      else if (kind == 1)
        running_.push_back({writer_.emplace(gate_.add_writer(index_gate::part_set::all())), 0});
      else
        --open_;
    });
  }
  /// Ends a random running turn. Returns false if there is none.
  bool end_a_turn() {
    run(gate_);
    if (running_.empty()) return false;
    std::swap(running_[below(running_.size())], running_.back());
    const auto one = running_.back();
    running_.pop_back();
    if (one.turns > 0 && !one.is_refused) {
      gate_.next_turn(one.reader, [this, one](bool goes_on) {
        EXPECT_FALSE(writer_);
        running_.push_back({one.reader, one.turns - 1, !goes_on});
      });
      return true;
    }
    searches_.erase(one.reader);
    if (writer_ == one.reader) writer_.reset();
    if (!one.is_refused) --open_;
    one.is_refused ? gate_.repeat(one.reader) : gate_.end(one.reader);
    return true;
  }
  std::size_t below(std::size_t n) { return random_() % n; }
  std::size_t open() const { return open_; }

private:
  struct turn {
    index_gate::reader reader;
    std::size_t turns;
    bool is_refused = false;
  };

  index_gate::part_set any_parts() {
    return below(4) == 0 ? index_gate::part_set::all() : index_gate::part_set{std::to_string(below(3))};
  }

  std::mt19937_64 random_{test_seed()};
  index_gate gate_{threads};
  std::map<index_gate::reader, index_gate::part_set> searches_;
  std::optional<index_gate::reader> writer_;
  std::vector<turn> running_;
  std::size_t open_ = 0;
};

TEST(index_gate, random_searches_never_overlap_a_change_and_all_work_finishes) {
  random_readers all;
  for (int round = 0; round < 200; ++round) {
    const auto load = 2 + all.below(8);
    for (int i = 0; i < 200; ++i) {
      if (all.below(load) == 0) all.add_search();
      if (all.below(30) == 0) all.add_change();
      if (all.below(30) == 0) all.add_rearrangement();
      all.end_a_turn();
    }
    while (all.end_a_turn()) {
    }
    ASSERT_EQ(all.open(), 0U);
  }
}

} // namespace
} // namespace troupe::test::index_gate_tests
