// The archive's model, which no configuration names, changes no cluster that exists.

#include "tests/actors/embedder_fixture.hpp"

namespace troupe::test::unchosen_model_tests {

class unchosen_model_test : public embedder_tests::embedder_test {
protected:
  /// Whether a leader with such a model makes it the cluster's.
  bool is_taken(bool cluster_is_new) {
    auto o = options_of(test_model());
    o.only_for_new_cluster = true;
    o.cluster_is_new = cluster_is_new;
    start(o);
    lead();
    for (std::int64_t ms = 2'000; ms < 5'000; ms += 500)
      settle(), tick_to(ms);
    return machine->embedding().model == test_model();
  }
  void write_first(const command& c) { machine->apply(entry_of(1, encode_command(c))); }
};

TEST_F(unchosen_model_test, is_taken_by_a_cluster_without_data) {
  EXPECT_TRUE(is_taken(false));
}

TEST_F(unchosen_model_test, is_taken_by_a_new_cluster_whose_first_write_came_earlier) {
  write_first(putting_text("a", "red shoes"));
  EXPECT_TRUE(is_taken(true));
}

TEST_F(unchosen_model_test, leaves_a_cluster_with_data_as_it_is) {
  write_first(putting_text("a", "red shoes"));
  EXPECT_FALSE(is_taken(false));
}

TEST_F(unchosen_model_test, replaces_no_other_model) {
  auto other = test_model();
  other.name = "other";
  command c;
  c.body = set_embedding{other};
  write_first(c);
  EXPECT_FALSE(is_taken(true));
  EXPECT_EQ(machine->embedding().model, other);
}

} // namespace troupe::test::unchosen_model_tests
