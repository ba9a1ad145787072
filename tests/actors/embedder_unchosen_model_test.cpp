// The default model, which ships with the release and which no configuration names, must not change a cluster
// that already has data or a model.

#include "tests/actors/embedder_fixture.hpp"

namespace troupe::test::unchosen_model_tests {

class unchosen_model_test : public embedder_tests::embedder_test {
protected:
  /// Returns whether a leader with the default model makes it the model of the cluster.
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

TEST_F(unchosen_model_test, a_cluster_without_data_adopts_the_default_model) {
  EXPECT_TRUE(is_taken(false));
}

TEST_F(unchosen_model_test, a_new_cluster_adopts_the_default_model_even_after_its_first_write) {
  write_first(putting_text("a", "red shoes"));
  EXPECT_TRUE(is_taken(true));
}

TEST_F(unchosen_model_test, an_existing_cluster_with_data_does_not_adopt_the_default_model) {
  write_first(putting_text("a", "red shoes"));
  EXPECT_FALSE(is_taken(false));
}

TEST_F(unchosen_model_test, the_default_model_does_not_replace_another_model) {
  auto other = test_model();
  other.name = "other";
  command c;
  c.body = set_embedding{other};
  write_first(c);
  EXPECT_FALSE(is_taken(true));
  EXPECT_EQ(machine->embedding().model, other);
}

} // namespace troupe::test::unchosen_model_tests
