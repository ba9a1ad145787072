// Stored embeddings and search indexes that follow the state, compared with a model that uses a plain map:
// random histories with followers that pull changes or rebuild, and snapshots written while embeddings are
// stored.

#include "storage/snapshots/state_hash.hpp"
#include "tests/storage/state_driver.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

namespace troupe::storage::testing::embedding_model_tests {
namespace {

struct value_now {
  std::string value;
  revision_t mod_revision;
  std::optional<stored_embedding> embedding;

  friend bool operator==(const value_now&, const value_now&) = default;
  friend std::ostream& operator<<(std::ostream& out, const value_now& v) {
    out << v.value << " at " << v.mod_revision.value;
    if (!v.embedding) return out;
    return out << " with " << std::hash<std::string_view>{}(v.embedding->vectors.view()) % 1'000 << " at "
               << v.embedding->mod_revision.value;
  }
};
using value_map = std::map<std::string, value_now>;

bool has_vectors(const value_now& v) {
  return v.embedding && v.embedding->outcome == embedding_outcome::embedded;
}

/// A retry tells indexes nothing, because they keep nothing of an embedding without vectors.
value_map as_indexed(value_map values) {
  for (auto& [key, v] : values)
    if (!has_vectors(v)) v.embedding.reset();
  return values;
}

/// The simplest possible implementation of the commands that concern embeddings.
class model {
public:
  value_map values;
  embedding_state embedding;
  revision_t revision;
  bool keeps_vectors = false;                     ///< the feature level has risen
  std::vector<revision_t> revisions{{}};          ///< by log index
  std::vector<std::set<std::string>> touched{{}}; ///< by log index

  command_result apply(const command& c) {
    touched.emplace_back();
    command_result r;
    if (auto* set = std::get_if<set_embedding>(&c.body)) {
      if (set->model != embedding.model) {
        embedding = {model_id{touched.size() - 1}, set->model};
        for (auto& [key, v] : values)
          v.embedding.reset();
      }
    } else if (std::holds_alternative<raise_feature_level>(c.body)) {
      keeps_vectors = true;
    } else if (std::holds_alternative<retry_embeddings>(c.body)) {
      for (auto& [key, v] : values)
        if (embedding.model.nodes_make_vectors() && !has_vectors(v)) v.embedding.reset();
    } else {
      bool wrote = false;
      for (auto& op : std::get<transaction>(c.body).success)
        r.results.push_back(run(op, wrote));
      if (wrote) ++revision;
      r.succeeded = true;
    }
    r.revision = revision;
    revisions.push_back(revision);
    return r;
  }

  std::vector<std::pair<revision_t, std::string>> waiting() const {
    std::vector<std::pair<revision_t, std::string>> found;
    for (auto& [key, v] : values)
      if (embedding.model.nodes_make_vectors() && !v.embedding) found.emplace_back(v.mod_revision, key);
    std::sort(found.begin(), found.end());
    return found;
  }

  std::uint64_t failed() const {
    if (!embedding.model.nodes_make_vectors()) return 0;
    return static_cast<std::uint64_t>(std::ranges::count_if(values, [](auto& one) {
      return one.second.embedding && one.second.embedding->outcome == embedding_outcome::failed;
    }));
  }

private:
  operation_result run(const operation& op, bool& wrote) {
    if (auto* put = std::get_if<put_operation>(&op)) {
      bool created = !values.contains(put->key);
      auto& v = values[put->key];
      const bool stays = embedding.model.nodes_make_vectors() ? has_vectors(v) && v.value == put->value.view()
                                                              : put->keep_vector;
      v = {std::string(put->value.view()), revision + 1, keeps_vectors && stays ? v.embedding : std::nullopt};
      if (v.embedding) v.embedding->mod_revision = v.mod_revision;
      touched.back().insert(put->key);
      wrote = true;
      return put_result{created};
    }
    if (auto* touch = std::get_if<touch_operation>(&op)) {
      if (!values.contains(touch->key)) return touch_result{false};
      auto& v = values[touch->key];
      v.mod_revision = revision + 1;
      if (v.embedding) v.embedding->mod_revision = v.mod_revision;
      touched.back().insert(touch->key);
      wrote = true;
      return touch_result{true};
    }
    if (auto* gone = std::get_if<delete_operation>(&op)) {
      if (values.erase(gone->key) == 0) return delete_result{false};
      touched.back().insert(gone->key);
      wrote = true;
      return delete_result{true};
    }
    return put_embedding_result{put_embedding(std::get<put_embedding_operation>(op))};
  }

  bool put_embedding(const put_embedding_operation& a) {
    auto found = values.find(a.key);
    auto about = a.mod_revision ? a.mod_revision : revision + 1;
    bool fits = a.model ? a.model == embedding.id : embedding.model.provider == embedding_provider::client;
    if (embedding.model.provider == embedding_provider::none || !fits) return false;
    if (found == values.end() || found->second.mod_revision != about) return false;
    touched.back().insert(a.key);
    bool embedded = a.outcome == embedding_outcome::embedded;
    bool valid = !embedded || valid_vectors(a.vectors.view(), embedding.model.dimension);
    auto& kept = found->second.embedding;
    const bool replaces = keeps_vectors && embedding.model.provider == embedding_provider::client;
    if (embedded && valid && (replaces || !kept || kept->outcome != embedding_outcome::embedded))
      kept = stored_embedding{about, a.outcome, a.vectors};
    else if (!kept)
      kept = stored_embedding{about, valid ? a.outcome : embedding_outcome::failed, {}};
    return valid;
  }
};

class generator {
public:
  explicit generator(std::uint64_t seed) : random_(seed) {}

  std::uint64_t below(std::uint64_t n) { return random_() % n; }

  command next(const model& m) {
    if (m.revisions.size() == 1'500) return {{}, {}, raise_feature_level{levels::kept_vectors}};
    if (below(60) == 0)
      return setting(static_cast<embedding_provider>(1 + below(3)), "m@" + std::to_string(below(2)), 1);
    if (below(200) == 0) return setting(embedding_provider::none, "", 0);
    if (below(30) == 0) return {{}, {}, retry_embeddings{}};
    transaction t;
    for (auto n = 1 + below(4); n > 0; --n)
      t.success.push_back(one(m));
    return command_of(std::move(t));
  }

private:
  std::string key() {
    auto n = std::to_string(below(30));
    return below(3) == 0 ? "a key too long for its place in the map/" + n : "k" + n;
  }

  operation one(const model& m) {
    auto what = below(12);
    if (what < 3)
      return put_operation{.key = key(),
                           .value = blob{std::to_string(below(3))},
                           .keep_vector = m.keeps_vectors && below(2) == 0};
    if (what < 4) return delete_operation{key()};
    if (what < 6) return touch_operation{key(), {}};
    put_embedding_operation a{key(), {}, {}, embedding_outcome::embedded, {}};
    if (auto found = m.values.find(a.key); found != m.values.end() && below(5) != 0)
      a.mod_revision = found->second.mod_revision;
    if (below(4) != 0) a.model = model_id{m.embedding.id.value + (below(6) == 0 ? 1 : 0)};
    if (below(3) == 0)
      a.outcome = below(2) == 0 ? embedding_outcome::failed : embedding_outcome::skipped;
    else // sometimes with the wrong dimension
      a.vectors = vectors_of(static_cast<float>(below(1'000)), below(8) == 0 ? 2 : 1);
    return a;
  }

  std::mt19937_64 random_;
};

/// A search index: it holds exactly what the state machine has given it.
struct follower {
  feed_position after;
  model_id id;
  value_map values;
  std::optional<read_view> rebuilding;
  bool lost = true;
  std::set<std::string> given_early = {}; ///< These have come before the rest of their entry.

  void apply(const key_change& item) {
    if (!item.exists)
      values.erase(item.key);
    else
      values[item.key] = {std::string(item.value.view()), item.mod_revision, item.embedding};
  }
};

void pull(follower& f, const state_machine& m, const model& expected, generator& random) {
  auto batch = m.changes_after(f.after, random.below(2) == 0 ? 1 : 1 + random.below(40));
  ASSERT_FALSE(batch.behind);
  ASSERT_LE(batch.upto, m.applied());
  ASSERT_EQ(batch.revision, expected.revision);
  std::set<std::string> due, given;
  for (auto i = f.after.index.value + 1; i <= batch.upto.value; ++i)
    due.insert(expected.touched.at(i).begin(), expected.touched.at(i).end());
  if (batch.embedding.id != f.id)
    for (auto& [key, v] : f.values)
      v.embedding.reset();
  f.id = batch.embedding.id;
  for (auto& item : batch.items) {
    ASSERT_TRUE(given.insert(item.key).second);
    f.apply(item);
  }
  if (batch.changes_after_upto == 0 && f.after.changes == 0) {
    ASSERT_EQ(given, due);
  }
  given.merge(f.given_early);
  ASSERT_TRUE(std::ranges::includes(given, due));
  f.given_early = batch.changes_after_upto != 0 ? given : std::set<std::string>{};
  f.after = {batch.upto, batch.changes_after_upto};
  ASSERT_EQ(batch.complete, batch.upto == m.applied());
  ASSERT_EQ(batch.embedding, expected.embedding);
  ASSERT_EQ(batch.failed, expected.failed());
  if (batch.complete) {
    const auto indexed = as_indexed(f.values);
    ASSERT_EQ(indexed.size(), expected.values.size());
    for (const auto& [key, value] : as_indexed(expected.values))
      ASSERT_EQ(indexed.at(key), value) << key;
  }
}

void follow(follower& f, state_machine& m, const model& expected, generator& random) {
  if (f.lost) {
    f.rebuilding = open_read_view(m, 0);
    if (!f.rebuilding) return;
    f.lost = false;
    f.values.clear();
    f.after = {f.rebuilding->meta().index};
    f.id = f.rebuilding->embedding().id;
  }
  if (!f.rebuilding) return pull(f, m, expected, random);
  for (auto& item : f.rebuilding->next_items(1 + random.below(500)))
    f.apply(item);
  if (f.rebuilding->items_done()) f.rebuilding.reset();
}

void expect_same_waiting(const state_machine& m, const model& expected) {
  auto due = expected.waiting();
  ASSERT_EQ(m.pending_vectors(), due.size());
  ASSERT_EQ(m.failed_vectors(), expected.failed());
  ASSERT_EQ(m.vector_revision(), due.empty() ? expected.revision : due.front().first - 1);
  std::vector<std::pair<revision_t, std::string>> found;
  for (auto page = m.pending_after({}, {}, 200); !page.empty();
       page = m.pending_after(found.back().first, found.back().second, 200))
    for (auto& item : page)
      found.emplace_back(item.mod_revision, item.key);
  ASSERT_EQ(found, due);
}

TEST(embedding_model, indexes_reach_the_current_state) {
  generator random{test_seed()};
  driver d;
  model expected;
  std::vector<follower> followers(3);
  for (int step = 0; step < 4'000; ++step) {
    auto c = random.next(expected);
    ASSERT_EQ(d.apply(c), expected.apply(c)) << "step " << step;
    d.m.compact_some(random.below(3));
    if (random.below(20) == 0) expect_same_waiting(d.m, expected);
    auto& f = followers[random.below(followers.size())];
    if (random.below(100) == 0) f = {};
    for (auto n = random.below(4); n > 0; --n)
      follow(f, d.m, expected, random);
    if (::testing::Test::HasFatalFailure()) FAIL() << "step " << step;
  }
}

struct snapshot_in_work {
  read_view p;
  model at_view;
  std::vector<std::string> chunks;
};

/// Restores the snapshot and applies the following entries, as a lagging or restarting node does. A search
/// index that was saved at the snapshot's index then follows the restored state.
void expect_same_after_replay(const snapshot_in_work& s, const std::vector<blob>& log,
                              const std::vector<command_result>& results, const model& expected,
                              const std::string& digest) {
  auto loaded = restore(s.p.meta(), s.chunks);
  ASSERT_TRUE(loaded) << loaded.error().detail;
  driver d{std::move(*loaded)};
  // A backup has no later entries.
  if (s.at_view.embedding == expected.embedding && !expected.embedding.model.nodes_make_vectors()) {
    for (const auto& [key, v] : s.at_view.values)
      ASSERT_TRUE(!has_vectors(v) || d.embedding_of(key)) << key;
  }
  follower saved{{d.m.applied()}, s.at_view.embedding.id, s.at_view.values, {}, false};
  for (auto i = d.m.applied().value; i < log.size(); ++i)
    ASSERT_EQ(d.m.apply(d.next(entry_kind::command, log[i])), results[i]) << "entry " << i + 1;
  ASSERT_EQ(digest_of(d.m), digest);
  expect_same_waiting(d.m, expected);
  generator random{0};
  while (saved.after.index < d.m.applied()) {
    pull(saved, d.m, expected, random);
    if (::testing::Test::HasFatalFailure()) return;
  }
  ASSERT_EQ(as_indexed(saved.values), as_indexed(expected.values));
}

TEST(embedding_model, a_snapshot_and_the_following_entries_lead_to_the_same_state) {
  generator random{test_seed()};
  driver d;
  model expected;
  std::vector<blob> log;
  std::vector<command_result> results;
  std::optional<snapshot_in_work> snapshot;
  int restored = 0;
  for (int step = 0; step < 4'000; ++step) {
    auto c = random.next(expected);
    expected.apply(c);
    log.push_back(encode_command(c));
    results.push_back(d.m.apply(d.next(entry_kind::command, log.back())));
    if (!snapshot && random.below(40) == 0)
      snapshot = snapshot_in_work{*open_read_view(d.m, 0), expected, {}};
    if (!snapshot) continue;
    if (!snapshot->p.done()) {
      snapshot->chunks.push_back(snapshot->p.next_chunk(1 + random.below(800)));
    } else if (random.below(4) == 0) {
      expect_same_after_replay(*snapshot, log, results, expected, digest_of(d.m));
      if (HasFatalFailure()) FAIL() << "step " << step;
      snapshot.reset();
      ++restored;
    }
  }
  EXPECT_GT(restored, 10);
}

} // namespace
} // namespace troupe::storage::testing::embedding_model_tests
