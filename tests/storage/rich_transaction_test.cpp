// What feature level 10 adds to transactions, compared with a model that copies a whole map for each
// transaction, and at its limits.

#include "storage/snapshots/state_hash.hpp"
#include "storage/state/long_read.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <list>
#include <map>
#include <tuple>

namespace troupe::storage::testing::rich_transaction_tests {
namespace {

using values = std::map<std::string, key_value>;

/// Runs one transaction on a copy of the newest state.
struct reference {
  const std::vector<values>& history; ///< by revision
  std::uint64_t compacted;
  values now = history.back();
  std::vector<std::string> written = {}; ///< in order
  std::vector<revision_t> revisions = {};
  outcome code = outcome::applied;

  static std::vector<key_value> between(const values& all, const std::string& start, const std::string& end) {
    std::vector<key_value> found;
    for (const auto& item : all)
      if (item.first >= start && (end.empty() || item.first < end)) found.push_back(item.second);
    return found;
  }
  static std::optional<key_value> find(const values& all, const std::string& key) {
    return all.contains(key) ? std::optional{all.at(key)} : std::nullopt;
  }

  static bool holds(const compare& c, const key_value& v) {
    if (v.key.empty() && c.must_exist) return false;
    if (v.key.empty() && c.target == compare_target::value) return c.op == compare_op::not_equal;
    const std::uint64_t numbers[]{0,         v.mod_revision.value, v.create_revision.value,
                                  v.version, !v.key.empty(),       v.lease.value};
    const auto order = c.target == compare_target::value ? v.value.view() <=> c.value.view()
                                                         : numbers[static_cast<int>(c.target)] <=> c.number;
    const bool by_op[]{std::is_eq(order), std::is_neq(order), std::is_lt(order), std::is_gt(order)};
    return by_op[static_cast<int>(c.op)];
  }
  bool holds(const compare& c) const {
    auto all = between(history.back(), c.key, c.end.value_or(c.key + '\0'));
    if (all.empty()) all.emplace_back();
    return std::ranges::all_of(all, [&](const key_value& v) { return holds(c, v); });
  }

  /// A missing key or lease outranks a wrong revision.
  void refuse(outcome why) {
    const auto is_of_target = [](outcome o) {
      return o == outcome::key_absent || o == outcome::lease_unknown;
    };
    if (code == outcome::applied || (is_of_target(why) && !is_of_target(code))) code = why;
  }
  void write(const std::string& key, blob value, const key_end& end) {
    if (end.lease.value > 2) return refuse(outcome::lease_unknown);
    const revision_t next{history.size()};
    auto& v = now.try_emplace(key, key_value{key, {}, {}, next, {}, 0}).first->second;
    v.version += std::exchange(v.mod_revision, next) == next ? 0 : 1;
    v.value = std::move(value);
    if (end.when != key_end::kind::keep) v.lease = end.lease;
    written.push_back(key);
  }

  operation_result run(const put_operation& op) {
    const auto before = find(now, op.key);
    if (op.must_exist && !before) refuse(outcome::key_absent);
    write(op.key, op.value, op.end);
    return put_result{!before, op.previous ? before : std::nullopt};
  }
  operation_result run(const touch_operation& op) {
    const auto before = find(now, op.key);
    if (op.must_exist && !before) refuse(outcome::key_absent);
    if (op.end.lease.value > 2) refuse(outcome::lease_unknown);
    if (before) write(op.key, before->value, op.end);
    return touch_result{before.has_value(), op.previous ? before : std::nullopt};
  }
  operation_result run(const delete_operation& op) {
    const auto before = find(now, op.key);
    if (now.erase(op.key) != 0) written.push_back(op.key);
    return delete_result{before.has_value(), op.previous ? before : std::nullopt};
  }
  operation_result run(const delete_range_operation& op) {
    const auto before = between(now, op.start, op.end);
    for (const auto& v : before)
      run(delete_operation{v.key});
    return delete_range_result{before.size(), op.previous ? before : std::vector<key_value>{}};
  }
  operation_result run(const get_operation& op) { return get_result{find(now, op.key)}; }
  operation_result run(const range_operation& op) {
    if (op.at && (op.at->value >= history.size() || op.at->value < compacted)) {
      refuse(op.at->value < compacted ? outcome::revision_compacted : outcome::revision_in_future);
      return {};
    }
    range_result r{between(op.at ? history[op.at->value] : now, op.start, op.end)};
    if (op.count) r.count = r.items.size();
    std::erase_if(r.items, [&](const key_value& v) {
      const auto& f = op.filter;
      return v.mod_revision < f.min_mod || v.mod_revision > f.max_mod || v.create_revision < f.min_create ||
             v.create_revision > f.max_create;
    });
    const auto rank = [&](const key_value& v) {
      const std::uint64_t numbers[]{0, v.create_revision.value, v.mod_revision.value, v.version, 0};
      const std::string_view texts[]{v.key, {}, {}, {}, v.value.view()};
      return std::pair{numbers[static_cast<int>(op.sort)], texts[static_cast<int>(op.sort)]};
    };
    std::ranges::stable_sort(
        r.items, [&](auto& a, auto& b) { return op.reverse ? rank(b) < rank(a) : rank(a) < rank(b); });
    r.more = op.limit && *op.limit < r.items.size();
    if (r.more) r.items.resize(*op.limit);
    for (auto& v : r.items)
      if (op.keys_only) v.value = {};
    return r;
  }
  operation_result run(const auto&) {
    ADD_FAILURE() << "an operation that has a test of its own";
    return {};
  }
  operation_result run(const transaction& t) {
    transaction_result r{std::ranges::all_of(t.compares, [this](const compare& c) { return holds(c); }), {}};
    for (const auto& any : r.succeeded ? t.success : t.failure) {
      const auto place = revisions.size();
      revisions.emplace_back();
      r.results.push_back(
          std::visit([this](const auto& op) -> operation_result { return this->run(op); }, any));
      revisions[place] = revision_t{history.size() - (written.empty() ? 1 : 0)};
    }
    return r;
  }

  /// The keys that watchers hear of, in the order of their last writes.
  std::vector<std::string> events() const {
    std::vector<std::string> keys;
    for (const auto& key : written) {
      std::erase(keys, key);
      if (now.contains(key) || history.back().contains(key)) keys.push_back(key);
    }
    return keys;
  }
};

struct chooser {
  std::mt19937_64 random{test_seed()};
  std::uint64_t newest = 0;

  std::uint64_t below(std::uint64_t n) { return random() % n; }
  bool one_in(std::uint64_t n) { return below(n) == 0; }
  std::string key() { return std::string(one_in(4) ? 30 : 1, static_cast<char>('a' + below(8))); }
  std::string bound() { return one_in(3) ? "" : key(); }
  blob value() { return blob{std::string(below(3), static_cast<char>('x' + below(2)))}; }
  revision_t revision() { return revision_t{newest + 1 - below(std::min<std::uint64_t>(newest + 2, 25))}; }
  key_end end() {
    if (one_in(40)) return key_end::with(lease_id{3}); // does not exist
    return std::array{key_end{}, key_end::kept(), key_end::after(9),
                      key_end::with(lease_id{1 + below(2)})}[below(4)];
  }
  range_operation range() {
    range_operation op{
        bound(), bound(), {}, one_in(3), one_in(2), one_in(2), static_cast<sort_target>(below(5))};
    if (one_in(2)) op.limit = static_cast<std::uint32_t>(below(5));
    for (auto* limit : {&op.filter.min_mod, &op.filter.max_mod, &op.filter.min_create, &op.filter.max_create})
      if (one_in(6)) *limit = revision();
    if (one_in(4)) op.at = revision();
    return op;
  }
  compare condition() {
    compare c{key(),    static_cast<compare_target>(below(6)),   static_cast<compare_op>(below(4)),
              value(),  one_in(2) ? below(3) : revision().value, {},
              one_in(3)};
    if (one_in(2)) std::tie(c.key, c.end) = std::pair{bound(), bound()};
    return c;
  }
  operation one(int depth) {
    switch (below(depth > 0 ? 10 : 8)) {
    case 0:
    case 1:
    case 2: return put_operation{key(), value(), {}, end(), one_in(2), one_in(15)};
    case 3: return touch_operation{key(), end(), one_in(2), one_in(15)};
    case 4:
      return one_in(3) ? operation{delete_range_operation{bound(), bound(), one_in(2)}}
                       : delete_operation{key(), one_in(2)};
    case 5: return get_operation{key()};
    case 6:
    case 7: return range();
    default: return next(depth - 1);
    }
  }
  transaction next(int depth) {
    transaction t;
    for (auto n = below(3); n > 0; --n)
      t.compares.push_back(condition());
    for (auto* branch : {&t.success, &t.failure})
      for (auto n = below(5); n > 0; --n)
        branch->push_back(one(depth));
    return t;
  }
};

class rich_transaction : public ::testing::Test {
protected:
  rich_transaction() { d.apply({{}, {}, raise_feature_level{levels::rich_transactions}}); }
  command_result run(std::vector<operation> operations) {
    return d.apply(command_of({{}, std::move(operations), {}}));
  }

  std::vector<std::string> events_in_order(std::uint64_t revision) {
    while (!d.m.prepare_events(revision_t{revision - 1}, SIZE_MAX)) {
    }
    auto batch = d.m.events_after(revision_t{revision - 1}, 0);
    if (batch.events.empty() || batch.events[0].revision.value != revision) return {};
    auto& changes = batch.events[0].changes;
    EXPECT_TRUE(std::ranges::is_sorted(changes, {}, [](const key_event& e) { return e.now.key; }));
    std::ranges::stable_sort(changes, {}, &key_event::position);
    std::vector<std::string> keys;
    for (const auto& e : changes) {
      keys.push_back(e.now.key);
      const auto read = d.m.run(get_query{e.now.key, revision_t{revision}});
      EXPECT_EQ(e.now.lease, read.items.empty() ? lease_id{} : read.items[0].lease);
    }
    return keys;
  }
  void expect_same_query(const range_operation& op, reference expected) {
    range_query page{op.start,   op.end, *op.limit,        1'000,   op.keys_only,
                     op.reverse, op.at,  count_mode::none, op.sort, op.filter};
    const auto found = d.m.run(page);
    page.count = count_mode::only;
    begun.push_back({{d.m, page, 0, nullptr}, d.m.run(page)});
    step_reads(1);
    const auto wanted = expected.run(op);
    ASSERT_EQ(found.code == query_outcome::ok, expected.code == outcome::applied);
    if (found.code != query_outcome::ok) return;
    EXPECT_EQ(found.items, std::get<range_result>(wanted).items);
    EXPECT_EQ(found.more, std::get<range_result>(wanted).more);
  }

  /// A read that has begun, and the result that the same request had at that moment.
  struct begun_read {
    long_read read;
    long_read::result expected;
  };
  /// Gives each read a step, and compares those that end. Returns how many go on.
  std::size_t step_reads(work_t work) {
    std::erase_if(begun, [&](begun_read& one) {
      work_budget step{work};
      const auto found = one.read.advance(d.m, step);
      EXPECT_TRUE(!found || *found == one.expected);
      return found.has_value();
    });
    return begun.size();
  }

  driver d;
  std::list<begun_read> begun;
};

TEST_F(rich_transaction, agrees_with_a_model) {
  for (const std::uint64_t id : {1U, 2U})
    d.apply({{}, {}, grant_lease{lease_id{id}, 1'000}});
  chooser choose;
  std::vector<values> history(1);
  std::vector<std::vector<std::string>> orders(1);
  std::map<outcome, int> codes;
  std::size_t interrupted = 0;
  for (int step = 0; step < 3'000 && !HasFailure(); ++step) {
    SCOPED_TRACE(step);
    choose.newest = history.size() - 1;
    auto t = choose.next(2);
    t.keep_order = true;
    reference expected{history, d.m.compacted().value};
    auto query = choose.range();
    query.limit = static_cast<std::uint32_t>(1 + choose.below(9));
    query.count = false;
    expect_same_query(query, expected);

    const auto wanted = std::get<transaction_result>(expected.run(t));
    const auto r = d.apply(command_of(t));
    ASSERT_EQ(r.code, expected.code);
    ++codes[r.code];
    ASSERT_EQ(decode_result(encode_result(r)).value(), r);
    if (t.only_reads()) {
      begun.push_back({{d.m, std::make_shared<const transaction>(t)}, r});
      interrupted += step_reads(1);
    }
    if (r.code != outcome::applied) continue;
    EXPECT_EQ((transaction_result{r.succeeded, r.results}), wanted);
    EXPECT_EQ(revisions_of_results(r), expected.revisions);
    if (!expected.written.empty()) {
      orders.push_back(expected.events());
      history.push_back(expected.now);
    }
    ASSERT_EQ(r.revision.value, history.size() - 1);

    if (choose.one_in(20)) d.apply(compacting(choose.revision().value));
    d.m.compact_some(choose.below(9));
    if (choose.one_in(30)) {
      step_reads(work::unlimited);
      const auto digest = digest_of(d.m);
      d.m = copy_of(d.m, 1 + choose.below(300)).value();
      ASSERT_EQ(digest_of(d.m), digest);
    }
    if (const auto at = choose.revision(); at > d.m.compacted() && at <= d.m.revision()) {
      EXPECT_EQ(events_in_order(at.value), orders[at.value]);
    }
  }
  for (const auto code : {outcome::applied, outcome::key_absent, outcome::lease_unknown,
                          outcome::revision_compacted, outcome::revision_in_future})
    EXPECT_GT(codes[code], 0);
  EXPECT_GT(interrupted, 0U);
  step_reads(work::unlimited); // An open read keeps its history.
  d.apply(compacting(d.m.revision().value));
  d.m.compact_some(SIZE_MAX);
  EXPECT_EQ(d.m.history_bytes(), 0U);
}

TEST_F(rich_transaction, is_rolled_back_if_its_results_are_too_large) {
  const std::string half(limits::result_bytes_max / 2, 'v');
  d.apply(putting("a", half));
  d.apply(putting("b", half));
  const auto before = d.m.revision();
  EXPECT_EQ(run({put_of("k", "v"), range_operation{}}).code, outcome::result_too_large);
  EXPECT_EQ(run({delete_range_operation{"", "", true}}).code, outcome::result_too_large);
  EXPECT_EQ(run({get_operation{"a"}, delete_operation{"b", true}}).code, outcome::result_too_large);
  EXPECT_EQ(d.m.revision(), before);
  EXPECT_EQ(d.m.keys(), 2U);
  EXPECT_EQ(run({range_operation{"", "", {}, true}}).code, outcome::applied) << "keys only";
  const auto older_form = run({put_of("k", "v"), get_operation{"a"}, get_operation{"b"}});
  EXPECT_TRUE(older_form.code == outcome::applied && older_form.truncated);
}

TEST_F(rich_transaction, is_rolled_back_if_it_would_visit_too_much) {
  std::vector<operation> operations;
  operations.reserve(10'000);
  for (int i = 0; i < 10'000; ++i)
    operations.push_back(put_of("k" + std::to_string(i), ""));
  run(operations);
  const compare all_exist{"", compare_target::exists, compare_op::equal, {}, 1, ""};
  transaction t{std::vector(limits::scanned_keys_max / d.m.keys(), all_exist), {put_of("k0", "v")}, {}};
  EXPECT_TRUE(d.apply(command_of(t)).succeeded);
  t.success = {put_of("new", "v"), range_operation{"", "", 1}};
  EXPECT_EQ(d.apply(command_of(t)).code, outcome::scan_too_large);
  operations.assign(limits::ranges_max, delete_range_operation{"x", "y", true});
  EXPECT_EQ(run(operations).code, outcome::applied);
  operations.insert(operations.begin(), {put_of("new", "v"), range_operation{"x", "y"}});
  EXPECT_EQ(run(operations).code, outcome::scan_too_large);
  EXPECT_FALSE(d.get("new"));
}

TEST_F(rich_transaction, the_scan_limit_of_a_past_range_counts_keys_created_since) {
  d.apply(putting("z", "v"));
  range_operation old{"", "", 1};
  old.at = d.m.revision();
  std::vector<operation> puts;
  puts.reserve(10'000);
  for (int i = 0; i < 10'000; ++i)
    puts.push_back(put_of("k" + std::to_string(i), ""));
  run(puts);
  EXPECT_EQ(run(std::vector<operation>(99, old)).code, outcome::applied);
  EXPECT_EQ(run(std::vector<operation>(100, old)).code, outcome::scan_too_large);
  old.reverse = true;
  d.apply(putting("y", "v"));
  d.apply(putting("zz", "v"));
  old.at = d.m.revision();
  d.apply(putting("zzz", "v"));
  EXPECT_EQ(run(std::vector<operation>(128, old)).code, outcome::applied) << "a page pays for what it passes";
}

TEST_F(rich_transaction, the_scan_limit_of_a_past_count_includes_keys_created_or_deleted_since) {
  d.apply(putting("a", "v"));
  range_operation count{"", "", 0, false, false, true};
  count.at = d.m.revision();
  std::vector<operation> puts;
  puts.reserve(10'000);
  for (int i = 0; i < 10'000; ++i)
    puts.push_back(put_of("k" + std::to_string(i), ""));
  const auto full = run(puts).revision;
  EXPECT_EQ(std::get<range_result>(run({count}).results.at(0)).count, 1U);
  EXPECT_EQ(run(std::vector<operation>(100, count)).code, outcome::scan_too_large);
  run({delete_range_operation{"k", "l"}});
  count.at = full;
  EXPECT_EQ(std::get<range_result>(run({count}).results.at(0)).count, 10'001U);
  EXPECT_EQ(run(std::vector<operation>(100, count)).code, outcome::scan_too_large);
}

TEST_F(rich_transaction, a_client_cannot_compact_a_future_or_already_compacted_revision) {
  const auto compact = [&](std::uint64_t at) {
    return d.apply({{}, {}, compact_history{revision_t{at}, true}}).code;
  };
  for (const auto* value : {"1", "2", "3"})
    d.apply(putting("k", value));
  EXPECT_EQ(compact(4), outcome::revision_in_future);
  EXPECT_EQ(compact(2), outcome::applied);
  EXPECT_EQ(compact(2), outcome::revision_compacted);
  EXPECT_EQ(d.get("k", revision_t{2}), "2");
  EXPECT_EQ(d.m.compacted(), revision_t{2});
}

TEST(lease_in_results, results_include_the_lease_of_a_key_only_from_its_feature_level_on) {
  driver d;
  d.apply({{}, {}, raise_feature_level{levels::rich_transactions - 1}});
  d.apply({{}, {}, grant_lease{lease_id{7}, 1'000}});
  d.apply(command_of({{}, {put_operation{"k", {}, {}, key_end::with(lease_id{7})}}, {}}));
  const auto lease_read = [&](std::string key) {
    const auto r =
        d.apply({{}, idempotency_stamp{std::move(key), 1, 2}, transaction{{}, {get_operation{"k"}}, {}}});
    return std::get<get_result>(r.results.at(0)).found.value().lease;
  };
  EXPECT_EQ(lease_read("before"), lease_id{});
  d.apply({{}, {}, raise_feature_level{levels::rich_transactions}});
  EXPECT_EQ(lease_read("after"), lease_id{7});
  d.m = copy_of(d.m).value();
  EXPECT_EQ(lease_read("after"), lease_id{7});
}

} // namespace
} // namespace troupe::storage::testing::rich_transaction_tests
