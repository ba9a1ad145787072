// Previous values, range reads, nesting, patches and transactions that only read. Histories are given as
// text, as tests/long/nemesis/run records them.

#include "tests/checkers/checker_support.hpp"
#include "tests/checkers/history_text.hpp"

namespace troupe::checkers::transactions_tests {
namespace {

/// At revision 5, k/1 is b (revision 4), k/2 is absent, k/3 is c (2) and k/4 is d (3).
history after_writes(const std::string& lines) {
  const auto text = std::string(history_head) +
                    "txn 1 ok 0 1 1 w:k/1=a w:k/2=a\n"
                    "put 1 ok 2 3 2 w:k/3=c\n"
                    "put 1 ok 4 5 3 w:k/4=d\n"
                    "put 1 ok 6 7 4 w:k/1=b\n"
                    "erase 1 ok 8 9 5 c:k/2=* w:k/2=!\n" +
                    lines + "\n";
  auto h = parse_history(text).value();
  EXPECT_EQ(format_history(h), text);
  return h;
}

void good(const std::string& lines) {
  const auto h = after_writes(lines);
  expect_ok(check_all(h), h);
}

void bad(const std::string& lines, const std::string& rule = "linearizability") {
  const auto h = after_writes(lines);
  expect_violation(check_all(h), h, rule);
}

TEST(previous_values, a_put_must_return_the_latest_previous_value) {
  good("exchange 2 ok 10 11 6 w:k/1=x r:k/1=b@4");
  good("exchange 2 ok 10 11 6 w:k/2=x r:k/2=!");
  bad("exchange 2 ok 10 11 6 w:k/1=x r:k/1=a");
  bad("exchange 2 ok 10 11 6 w:k/1=x r:k/1=!", "revisions");
  bad("exchange 2 ok 10 11 6 w:k/1=x r:k/1=x@6", "revisions");
}

TEST(previous_values, two_concurrent_puts_must_not_return_the_same_previous_value) {
  const std::string first = "exchange 2 ok 10 20 6 w:k/1=x r:k/1=b\n";
  good(first + "exchange 3 ok 10 20 7 w:k/1=y r:k/1=x");
  bad(first + "exchange 3 ok 10 20 7 w:k/1=y r:k/1=b");
  good("exchange 2 unknown 10 11 0 w:k/1=x\nexchange 3 ok 12 13 7 w:k/1=y r:k/1=x@6");
}

TEST(previous_values, a_deletion_must_return_the_latest_value_of_every_deleted_key) {
  good("take 2 ok 10 11 6 c:k/1=* w:k/1=! r:k/1=b@4");
  good("take 2 ok 10 11 5 c:k/2=* unmatched w:k/2=! r:k/2=!");
  bad("take 2 ok 10 11 6 c:k/1=* w:k/1=! r:k/1=a");
  const std::string range = "put 1 ok 10 11 6 w:g/1=e\nput 1 ok 12 13 7 w:g/2=f\n"
                            "take_range 2 ok 14 15 8 c:g/1=* c:g/2=* w:g/1=! w:g/2=! r:g/1=e@6 ";
  good(range + "r:g/2=f@7 q:g/");
  bad(range + "r:g/2=! q:g/", "revisions");
  bad(range + "r:g/2=e q:g/");
}

TEST(range_reads, show_every_key_in_order) {
  good("range 2 ok 10 11 5 r:k/1=b@4 r:k/3=c@2 r:k/4=d@3 q:k/");
  good("range 2 ok 10 11 5 r:k/4=d r:k/3=c r:k/1=b q:k/ reverse");
  bad("range 2 ok 10 11 5 r:k/1=b r:k/3=c r:k/4=d q:k/ reverse", "range");
  bad("range 2 ok 10 11 5 r:k/1=b r:k/3=c r:k/3=c r:k/4=d q:k/", "range");
  bad("range 2 ok 10 11 5 r:k/1=b r:k/3=c q:k/1", "range");
  bad("range 2 ok 10 11 0 r:k/1=b r:k/4=d q:k/");
  bad("range 2 ok 10 11 5 r:k/1=b r:k/2=a r:k/3=c r:k/4=d q:k/");
}

TEST(range_reads, end_at_the_limit_and_tell_whether_keys_follow) {
  good("range 2 ok 10 11 5 r:k/1=b r:k/3=c q:k/ l:2 more");
  good("range 2 ok 10 11 5 r:k/4=d q:k/ l:1 reverse more");
  bad("range 2 ok 10 11 5 r:k/1=b r:k/3=c q:k/ l:1 more", "range");
  bad("range 2 ok 10 11 5 r:k/1=b q:k/ l:2 more", "range");
  bad("range 2 ok 10 11 0 r:k/3=c r:k/4=d q:k/ l:2");
  bad("range 2 ok 10 11 0 r:k/1=b r:k/3=c q:k/ l:2");
  bad("range 2 ok 10 11 5 r:k/1=b r:k/3=c r:k/4=d q:k/ l:3 more");
}

TEST(range_reads, a_keys_only_read_must_list_existing_keys_without_values) {
  good("range 2 ok 10 11 5 r:k/1=*@4 r:k/3=*@2 q:k/ l:2 keys_only more");
  bad("range 2 ok 10 11 5 r:k/1=* r:k/2=* q:k/ l:2 keys_only more");
  bad("range 2 ok 10 11 5 r:k/1=*@1 q:k/ l:1 keys_only more", "revisions");
  bad("range 2 ok 10 11 5 r:k/1=b q:k/ l:1 keys_only more", "range");
}

TEST(range_reads, see_the_writes_of_their_transaction) {
  good("range 2 ok 10 11 6 w:k/2=x r:k/1=b@4 r:k/2=x@6 q:k/ l:2 more");
  good("range 2 ok 10 11 6 w:k/4=x r:k/1=b@4 q:k/ l:1 more");
  bad("range 2 ok 10 11 6 w:k/2=x r:k/1=b r:k/3=c q:k/ l:2 more", "range");
  bad("range 2 ok 10 11 6 w:k/1=x r:k/1=b q:k/ l:1 more", "range");
}

TEST(nested_transactions, take_the_right_branches_and_write_all_or_nothing) {
  good("nested 2 ok 10 11 6 c:k/1=b c:k/3=c w:k/1=x w:k/3=x\nsnapshot 2 ok 12 13 6 r:k/1=x r:k/3=x");
  good("nested 2 ok 10 11 5 c:k/1=b c:k/3=z unmatched w:k/1=x w:k/3=x r:k/1=b@4 r:k/3=c@2");
  bad("nested 2 ok 10 11 6 c:k/1=b c:k/3=z w:k/1=x w:k/3=x");
  bad("nested 2 ok 10 11 6 c:k/1=b c:k/3=c unmatched w:k/1=x w:k/3=x");
  bad("nested 2 ok 10 11 6 c:k/1=b c:k/3=c w:k/1=x w:k/3=x\nsnapshot 2 ok 12 13 6 r:k/1=x r:k/3=c");
}

TEST(reading_transactions, are_linearizable) {
  good("read_txn 2 ok 10 11 5 c:k/1=b r:k/1=b@4 r:k/2=!");
  good("read_txn 2 ok 10 11 5 c:k/1=a unmatched r:k/1=b@4 r:k/2=!");
  bad("read_txn 2 ok 10 11 5 c:k/1=a r:k/1=b@4 r:k/2=!");
  bad("read_txn 2 ok 10 11 0 c:k/1=a r:k/1=a r:k/2=a");
  bad("read_txn 2 ok 10 11 4 c:k/1=b r:k/1=b@4 r:k/2=a@1", "revisions");
}

// Here k is a document with the members 1 to 4.
TEST(patches, change_the_members_that_they_name_and_no_others) {
  const std::string two = "patch 2 ok 10 20 6 w:k/1=x w:k/3=! k:k\npatch 3 ok 10 20 7 w:k/2=y k:k\n";
  good(two + "snapshot 2 ok 21 22 7 r:k/1=x r:k/2=y r:k/3=! r:k/4=d");
  bad(two + "snapshot 2 ok 21 22 7 r:k/1=b r:k/2=y r:k/3=c r:k/4=d");
  bad(two + "snapshot 2 ok 21 22 7 r:k/1=x r:k/2=y r:k/3=c r:k/4=d");
  bad(two + "snapshot 2 ok 21 22 7 r:k/1=x r:k/2=y r:k/3=! r:k/4=!", "revisions");
}

TEST(patches, are_applied_only_if_their_condition_holds) {
  good("patch 2 ok 10 11 6 c:k/1=b c:k/2=! w:k/2=x k:k");
  good("patch 2 ok 10 11 5 c:k/1=a c:k/2=a unmatched w:k/2=x k:k");
  bad("patch 2 ok 10 11 6 c:k/1=a c:k/2=a w:k/2=x k:k");
  bad("patch 2 ok 10 11 5 c:k/1=b c:k/2=! unmatched w:k/2=x k:k");
}

} // namespace
} // namespace troupe::checkers::transactions_tests
