// The saved text index: a catalog that starts from it answers like one that indexes every value.

#include "base/checksum.hpp"
#include "search/documents/block_file.hpp"
#include "search/engine/catalog_files.hpp"
#include "search/engine/catalog_loader.hpp"
#include "search/engine/catalog_search.hpp"
#include "search/engine/saved_text.hpp"
#include "search/engine/workspace.hpp"
#include "tests/rounds.hpp"
#include "tests/seed.hpp"
#include "tests/support/fault_file.hpp"

#include <gtest/gtest.h>

#include <map>
#include <random>

namespace troupe::search::saved_text_tests {
namespace {

constexpr auto path = "data/text.index";
using keys = std::vector<std::string>;

/// Calls a function in the pauses of a save.
struct pauses final : work_meter {
  pauses(std::int64_t work, std::function<void()> action) : turn(work), act(std::move(action)) {
    allow(turn);
  }
  void used_up() override {
    act();
    allow(turn);
  }
  std::int64_t turn;
  std::function<void()> act;
};

catalog finish(catalog_loader& loader) {
  for (;;)
    if (auto finished = loader.finish_some()) return *std::move(finished);
}

class saved_text : public testing::Test {
protected:
  struct stored {
    blob value;
    media_type type;
    revision_t revision;
  };

  saved_text() { EXPECT_TRUE(disk.make_folder("data")); }

  std::size_t below(std::size_t n) { return random() % n; }
  /// Returns a random word. A few words occur in most values, and the others are rare.
  std::string word() {
    static constexpr std::array common{"running", "runs", "shoe", "shoes", "red", "Häuser", "a.pdf", "the"};
    if (below(2) == 0) return common[below(common.size())];
    std::string rare = "word";
    for (auto n = below(1 + below(3'000)); n > 0; n /= 26)
      rare += static_cast<char>('a' + n % 26);
    return rare;
  }
  std::string words(std::size_t most) {
    auto text = word();
    for (auto n = below(most); n > 0; --n)
      text += " " + word();
    return text;
  }
  std::string record() {
    auto json = R"({"title":")" + words(4) + R"(","n":)" + std::to_string(below(50));
    if (below(2) == 0) json += R"(,"body":")" + words(70) + R"(\n","new":)" + (below(2) ? "true" : "false");
    if (below(3) == 0) json += R"(,"tags":[")" + word() + R"(","",")" + word() + R"("])";
    if (below(9) == 0) json += R"(,"id":900719925474099)" + std::to_string(below(10));
    if (below(9) == 0) json += R"(,"f)" + std::to_string(below(60)) + R"(":")" + word() + "\"";
    return json + "}";
  }
  void put(const std::string& key, const std::string& value, media_type type = media_type::text) {
    const auto& now = values[key] = {blob{value}, type, revision_t{++entries}};
    live->put(key, now.value, now.type, now.revision);
  }
  void write_some(std::size_t count, std::size_t keys_max = 700) {
    static constexpr std::array prefixes{"shop/", "other/a-long-prefix/", "z"};
    for (; count > 0; --count) {
      const auto number = below(keys_max);
      const auto key = prefixes[number % prefixes.size()] + std::to_string(number);
      if (below(5) == 0) {
        values.erase(key);
        live->erase(key);
      } else {
        below(4) == 0 ? put(key, words(12)) : put(key, record(), media_type::json);
      }
      if (below(40) == 0) live->merge_some();
    }
  }
  void set_collection(std::optional<collection_settings> wanted) {
    std::vector<std::string> embed_anew;
    table.apply({"shop", std::move(wanted)}, index_t{++entries}, embed_anew);
  }
  catalog empty() const {
    auto made = catalog::make(settings).value();
    made.use(table);
    return made;
  }
  result<catalog_loader> load() { return catalog_loader::load(empty(), disk, path); }
  void fill(auto& index) const {
    for (const auto& [key, one] : values)
      index.put(key, one.value, one.type, one.revision);
  }
  void save(const pace& pacing = {}) {
    begin_save(*live, index_kind::text);
    ASSERT_TRUE(save_text(*live, disk, path, {}, pacing));
    end_save(*live, true);
  }
  /// Returns how many values were not indexed again.
  std::uint64_t restart() {
    auto loader = load();
    if (!loader) throw std::runtime_error(loader.error().detail);
    unused = loader->unused();
    fill(*loader);
    live = finish(*loader);
    return loader->confirmed();
  }

  search_request request() {
    search_request asked;
    const std::array queries{words(3),          "\"" + words(2) + "\"", word().substr(0, 5) + "*",
                             "title:" + word(), word() + "x~1",         word() + " -" + word()};
    const auto kind = below(queries.size() + 3);
    if (kind < queries.size()) asked.syntax = search_syntax::query;
    asked.query = kind < queries.size() ? queries[kind] : kind == queries.size() ? "" : words(2);
    asked.as_you_type = below(4) == 0;
    const std::array<std::string, 7> filters{"n<20",           "new=true", "tags=" + word(),     "has:body",
                                             "title=\"shoe\"", "has:f7",   "id>9007199254740993"};
    if (below(2) == 0) asked.filter = filters[below(filters.size())];
    asked.facets = {{"tags"}, {"n"}, {"title"}, {"id"}, {"new"}};
    if (below(3) == 0) asked.sort = below(2) ? "title" : "n";
    if (below(4) == 0) asked.fields = {"title^3", "body"};
    asked.explain = true;
    asked.limit = 15;
    return asked;
  }
  void expect_answers_of_a_rebuild(int searches = 40) {
    auto rebuilt = empty();
    fill(rebuilt);
    ASSERT_EQ(live->digest(), rebuilt.digest());
    const key_ranges some{{"shop/1", "z"}};
    search_request all_values;
    all_values.query = "*";
    std::uint64_t found = 0;
    for (int n = 0; n < searches; ++n) {
      const auto asked = n == 0 ? all_values : request();
      const auto* readable = n % 4 == 3 ? &some : nullptr;
      auto expected = search_in(rebuilt, asked, readable);
      ASSERT_EQ(expected.code, search_outcome::ok) << expected.detail;
      auto got = search_in(*live, asked, readable, &space);
      // A plan depends on earlier searches, and on the deleted values that an index still has.
      got.plan = expected.plan = {};
      ASSERT_TRUE(got == expected) << asked.query << " | " << asked.filter;
      found += expected.total;
    }
    EXPECT_GT(found, 0u);
  }

  std::mt19937_64 random{test_seed()};
  workspace space;
  fault_file_system disk;
  engine_settings settings;
  collection_table table;
  std::map<std::string, stored> values;
  std::uint64_t entries = 0;
  std::optional<catalog> live = empty();
  std::vector<std::string> unused;
};

TEST_F(saved_text, answers_are_those_of_a_rebuild_whatever_is_written_before_during_and_after_the_save) {
  set_collection({{.prefix = "shop/", .fields = {"title", "body"}, .language = "german"}});
  live = empty();
  for (int round = 0; round < rounds(8) && !HasFailure(); ++round) {
    // Many writes to few keys let the index move documents and drop pages of slots.
    write_some(1'000 + below(2'000));
    write_some(below(12'000), 9);
    const auto before = values;
    pauses writing{round % 2 == 0 ? 20'000 : INT64_MAX, [&] { write_some(2); }};
    save({&writing});
    write_some(below(3) * 100);
    const auto unchanged = std::ranges::count_if(values, [&](const auto& one) {
      return before.contains(one.first) && before.at(one.first).revision == one.second.revision;
    });
    // The file may have values too that were written before their engine had its turn.
    EXPECT_GE(restart(), static_cast<std::uint64_t>(unchanged));
    expect_answers_of_a_rebuild();
  }
  while (live->merge_some()) {
  }
  expect_answers_of_a_rebuild();
}

TEST_F(saved_text, answers_stay_those_of_a_rebuild_while_an_index_that_has_shrunk_is_renewed) {
  write_some(5'000, 5'000);
  const auto full_bytes = live->size().text_bytes;
  std::erase_if(values, [&](const auto& one) {
    if (below(11) == 0) return false;
    live->erase(one.first);
    return true;
  });
  // While both indexes exist, the memory grows with each step.
  int renewing_steps = 0;
  for (auto before = live->size().text_bytes; live->merge_some(); before = live->size().text_bytes) {
    if (live->size().text_bytes <= before + 10'000) continue;
    ++renewing_steps;
    write_some(10, 5'000);
    for (int n = 0; n < 5; ++n) {
      const auto key = std::next(values.begin(), static_cast<std::ptrdiff_t>(below(values.size())))->first;
      put(key, record(), media_type::json);
      if (n % 2 == 0) continue;
      values.erase(key);
      live->erase(key);
    }
    expect_answers_of_a_rebuild(8);
    pauses merging{20'000, [&] { live->merge_some(); }};
    save({&merging});
  }
  EXPECT_GT(renewing_steps, 0);
  EXPECT_LT(live->size().text_bytes, full_bytes / 3);
  expect_answers_of_a_rebuild();
  restart();
  expect_answers_of_a_rebuild();
}

TEST_F(saved_text, loading_a_file_whose_values_are_all_deleted_leaves_no_memory_in_use) {
  const auto empty_bytes = live->size().text_bytes;
  write_some(500);
  save();
  values.clear();
  restart();
  while (live->merge_some()) {
  }
  EXPECT_LT(live->size().text_bytes, empty_bytes + 16'384); // the analyzer has been used
}

TEST_F(saved_text, only_what_has_changed_is_indexed_again) {
  for (const auto* key : {"kept", "changed", "deleted", "same revision", "other type"})
    put(key, R"({"a":"red shoes"})");
  EXPECT_GT(unsaved(*live, index_kind::text), 0u);
  save();
  EXPECT_EQ(unsaved(*live, index_kind::text), 0u);
  EXPECT_EQ(restart(), 5u);
  EXPECT_EQ(unsaved(*live, index_kind::text), 0u);
  put("changed", "running");
  put("new", "the shoe");
  values.erase("deleted");
  values.at("same revision").value = blob{"runs"}; // as in a directory that was put together by hand
  values.at("other type").type = media_type::json;
  EXPECT_EQ(restart(), 1u);
  EXPECT_GT(unsaved(*live, index_kind::text), 0u);
  expect_answers_of_a_rebuild();
}

TEST_F(saved_text, a_deleted_value_counts_as_unsaved_bytes_by_its_size) {
  std::string text;
  for (int n = 0; n < 1'000; ++n)
    text += "secret ";
  put("a", text);
  save();
  live->erase("a");
  EXPECT_GE(unsaved(*live, index_kind::text), text.size());
}

TEST_F(saved_text, a_file_newer_than_the_key_space_gives_the_answers_of_a_rebuild) {
  write_some(500);
  const auto older = values;
  write_some(500);
  save();
  values = older;
  restart();
  expect_answers_of_a_rebuild();
}

TEST_F(saved_text, a_collection_may_change_while_another_is_written_to_the_file) {
  set_collection({{.prefix = "shop/"}});
  live = empty();
  write_some(500);
  std::vector<std::string> written;
  const auto change_the_other = [&](const part_set& next) {
    if (next.empty()) return;
    EXPECT_NE(next.contains("shop/"), next.contains(""));
    written.emplace_back(next.contains("shop/") ? "shop/" : "");
    put(next.contains("shop/") ? "z1" : "shop/1", words(5));
  };
  begin_save(*live, index_kind::text);
  ASSERT_TRUE(save_text(*live, disk, path, {}, {}, change_the_other));
  end_save(*live, true);
  EXPECT_EQ(written, (keys{"", "shop/"}));
  restart();
  expect_answers_of_a_rebuild();
}

TEST_F(saved_text, an_engine_with_other_settings_is_rebuilt_and_the_others_are_not) {
  set_collection({{.prefix = "shop/", .language = "german"}});
  live = empty();
  write_some(400);
  save();
  const auto in_shop = static_cast<std::uint64_t>(
      std::ranges::count_if(values, [](const auto& one) { return one.first.starts_with("shop/"); }));
  using lines = std::vector<std::string>;

  settings.text->words.language = "french";
  EXPECT_EQ(restart(), in_shop);
  EXPECT_EQ(unused, lines{R"(keys outside of collections: language was "english" and is "french")"});
  expect_answers_of_a_rebuild();

  settings = {};
  set_collection({{.prefix = "shop/", .fields = {"title"}, .language = "german"}});
  EXPECT_EQ(restart(), values.size() - in_shop);
  EXPECT_EQ(unused, lines{R"(collection "shop": fields was "" and is "5:title")"});
  expect_answers_of_a_rebuild();

  set_collection(std::nullopt);
  EXPECT_EQ(restart(), values.size() - in_shop);
  expect_answers_of_a_rebuild();

  settings.text->words.fold_accents = false;
  EXPECT_EQ(restart(), 0u);
  expect_answers_of_a_rebuild();

  settings = {};
  settings.text->k1 = 2;
  settings.scope.prefixes = {"z"};
  EXPECT_GT(restart(), 0u);
  EXPECT_EQ(unused, lines{});
  expect_answers_of_a_rebuild();
}

/// Changes the content of a file, and gives it right checksums.
void rewrite(fault_file_system& disk, const std::string& file,
             const std::function<void(std::string&)>& change) {
  constexpr std::size_t before_payload = 20;
  constexpr std::size_t last_block = 8;
  auto payload = file.substr(before_payload, file.size() - before_payload - last_block);
  change(payload);
  block_writer out{disk, path, saved_text_file};
  out.bytes(payload.data(), payload.size());
  ASSERT_TRUE(out.finish());
}

TEST_F(saved_text, other_versions_of_the_libraries_and_of_the_analyzer_are_named) {
  put("a", "red");
  save();
  const auto file = disk.content(path);
  const auto dependencies = engine::make(settings).value().text_dependencies();
  ASSERT_EQ(dependencies.size(), 6u);
  for (const auto& one : std::span{dependencies}.last(3)) {
    rewrite(disk, file, [&](std::string& payload) { payload.at(payload.find(one.value)) ^= 1; });
    EXPECT_EQ(restart(), 0u);
    ASSERT_EQ(unused.size(), 1u);
    EXPECT_NE(unused[0].find(one.name), std::string::npos) << unused[0];
  }
}

TEST_F(saved_text, a_bit_flip_or_truncation_makes_loading_fail) {
  write_some(30);
  save();
  const auto file = disk.content(path);
  for (int n = 0; n < 200; ++n) {
    disk.set_content(path, n % 2 == 0 ? file : file.substr(0, below(file.size())));
    if (n % 2 == 0) disk.flip_bit(path, below(file.size()), static_cast<unsigned>(below(8)));
    const auto loaded = load();
    ASSERT_FALSE(loaded);
    EXPECT_TRUE(loaded.error().code == errc::corrupt || loaded.error().code == errc::foreign);
    EXPECT_NE(loaded.error().detail.find(path), std::string::npos);
  }
}

TEST_F(saved_text, damage_with_right_checksums_is_refused_or_does_no_harm) {
  write_some(300, 12);
  save();
  const auto file = disk.content(path);
  int refused = 0;
  for (int n = 0; n < 600; ++n) {
    rewrite(disk, file, [&](std::string& payload) {
      auto& byte = payload[below(payload.size())];
      byte = static_cast<char>(byte ^ 1 << below(8));
    });
    auto loader = load();
    if (!loader) {
      ++refused;
      continue;
    }
    fill(*loader);
    auto index = finish(*loader);
    ASSERT_EQ(index.size().documents, values.size());
    EXPECT_EQ(search_in(index, request()).code, search_outcome::ok);
    for (const auto& one : values)
      index.erase(one.first);
    while (index.merge_some()) {
    }
    ASSERT_EQ(index.size().terms, 0u);
  }
  EXPECT_GT(refused, 60);
}

TEST_F(saved_text, a_save_that_fails_or_loses_power_leaves_a_whole_file) {
  write_some(100);
  save();
  const auto former = disk.content(path);
  write_some(100);
  const auto unsaved_before = unsaved(*live, index_kind::text);
  for (const auto op : {file_op::open, file_op::write, file_op::sync, file_op::rename}) {
    disk.fail(op, 1, errc::io_error);
    begin_save(*live, index_kind::text);
    EXPECT_FALSE(save_text(*live, disk, path, {}));
    end_save(*live, false);
    EXPECT_EQ(disk.files(), keys{path});
    EXPECT_EQ(disk.content(path), former);
    EXPECT_EQ(unsaved(*live, index_kind::text), unsaved_before);
  }
  pauses giving_up{1'000, [] { throw std::runtime_error("cancelled"); }};
  EXPECT_THROW(save({&giving_up}), std::runtime_error);
  EXPECT_EQ(disk.files(), keys{path});
  expect_answers_of_a_rebuild();
  for (std::uint64_t operations = 0;; ++operations) {
    disk.power_off_after(operations);
    const bool saved = save_text(*live, disk, path, {}).has_value();
    disk.crash(crash_mode::reorder);
    EXPECT_TRUE(load());
    if (saved) break;
  }
  EXPECT_EQ(restart(), values.size());
}

TEST_F(saved_text, a_save_removes_the_old_file_or_is_refused_to_keep_disk_space_for_the_log) {
  constexpr std::uint64_t kept_free = (256 << 20) + 7'000;
  const auto room = [&](std::uint64_t free) {
    disk.set_content(path, std::string(500, 'x'));
    disk.set_capacity(free + 500);
    return std::pair{make_room_for_index_file(disk, path, 1'000, 7'000).has_value(),
                     disk.exists(path).value()};
  };
  EXPECT_EQ(room(kept_free + 1'000), std::pair(true, true));
  EXPECT_EQ(room(kept_free + 500), std::pair(true, false));
  EXPECT_EQ(room(kept_free + 100), std::pair(false, true));
  EXPECT_EQ(room(kept_free - 1), std::pair(false, false));
}

} // namespace
} // namespace troupe::search::saved_text_tests
