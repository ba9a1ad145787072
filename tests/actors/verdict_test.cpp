#include "actors/raft/replicas/verdict.hpp"

#include <gtest/gtest.h>

namespace troupe::verdict_tests {

/// One letter for each node: its hash. A capital is that of a learner, '-' none, and '2' one of a later
/// version. The node `odd` is quarantined.
struct hashed {
  explicit hashed(std::string_view letters, const std::string& odd = {}) {
    std::map<node_id, hash_answer> answers;
    for (const char letter : letters) {
      const node_id id{"n" + std::to_string(answers.size())};
      members.members.push_back({id, {}, {}, {}, letter < 'A' || letter > 'Z'});
      const std::string hash(letter == '-' ? 0 : 1, static_cast<char>(letter | ' '));
      answers[id] = {{}, {}, letter == '2' ? 2U : 1U, hash, "down"};
    }
    result.nodes = judge_hashes(members, answers, [&](const node_id& id) { return id.name == odd; });
  }

  membership members;
  comparison result;
};

std::string marks_of(const comparison& done) {
  std::string marks;
  for (const auto& node : done.nodes)
    marks += std::string_view{"=dq-"}.at(static_cast<std::size_t>(node.state));
  return marks;
}

std::string twice(std::string_view first, std::string_view second) {
  return marks_of(confirmed(hashed{second}.members, hashed{first}.result, hashed{second}.result));
}

TEST(verdicts, nodes_whose_hash_lacks_a_majority_of_the_voters_are_marked_as_differing) {
  EXPECT_EQ(marks_of(hashed{"aaa"}.result), "===");
  EXPECT_EQ(marks_of(hashed{"aba"}.result), "=d=");
  EXPECT_EQ(marks_of(hashed{"a--"}.result), "=--");
  EXPECT_EQ(marks_of(hashed{"aa2"}.result), "==-");
  EXPECT_EQ(marks_of(hashed{"ab-"}.result), "dd-");
  EXPECT_EQ(marks_of(hashed{"ab-AA"}.result), "dd-dd");
  EXPECT_EQ(marks_of(hashed{"aab--"}.result), "ddd--");
}

TEST(verdicts, the_hash_of_a_quarantined_node_does_not_count_against_other_nodes) {
  EXPECT_EQ(marks_of(hashed{"a-b", "n2"}.result), "=-q");
  EXPECT_EQ(marks_of(hashed{"abc", "n2"}.result), "ddq");
  EXPECT_EQ(marks_of(hashed{"abb", "n2"}.result), "ddq");
}

TEST(verdicts, a_quarantine_ends_only_if_a_majority_of_the_other_nodes_has_the_same_hash) {
  EXPECT_EQ(marks_of(hashed{"-aa", "n2"}.result), "-=q");
  EXPECT_EQ(marks_of(hashed{"aaa", "n2"}.result), "===");
}

TEST(verdicts, a_node_is_quarantined_only_if_a_majority_outvotes_it_twice) {
  EXPECT_EQ(twice("aab", "ccd"), "==q");
  EXPECT_EQ(twice("aaaB", "cccD"), "===q");
  EXPECT_EQ(twice("aab", "ccc"), "==d");
  EXPECT_EQ(twice("aab", "cc-"), "==d");
  EXPECT_EQ(twice("aab", "-cd"), "-dd");
  EXPECT_EQ(twice("-ab", "ccd"), "==d");
  EXPECT_EQ(twice("aab", "cdc"), "=d=");
  EXPECT_EQ(twice("ab", "ab"), "dd");
  EXPECT_EQ(twice("a2b", "c2d"), "d-d");
}

} // namespace troupe::verdict_tests
