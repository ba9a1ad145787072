// Tests of the parts of an index that save memory.

#include "search/engine/corpus.hpp"
#include "search/text/ascending_numbers.hpp"
#include "search/text/columns/fact_slots.hpp"
#include "search/text/columns/keyword_table.hpp"
#include "search/text/inverted_index.hpp"
#include "tests/search/index_support.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>

namespace troupe::search::test::compact_parts_tests {
namespace {

bool lies_in(std::string_view part, const blob& whole) {
  const auto all = whole.view();
  return std::less_equal{}(all.data(), part.data()) && std::less{}(part.data(), all.data() + all.size());
}

TEST(fact_slots, appended_slots_are_read_back_unchanged) {
  dice random(seed_of(1));
  fact_slots slots;
  std::vector<slot_t> expected;
  slot_t next = UINT32_MAX - 500; // stored numbers wrap around
  for (int i = 0; i < 5'000; ++i) {
    next += random.one_in(100) ? static_cast<slot_t>(random.below(random.one_in(2) ? 4 : 400)) : 1;
    slots.push_back(next);
    expected.push_back(next);
    ASSERT_EQ(slots.back(), next);
  }
  ASSERT_EQ(slots.size(), expected.size());
  for (std::size_t i = 0; i < expected.size(); ++i)
    ASSERT_EQ(slots[i], expected[i]);
}

TEST(fact_slots, take_less_than_a_byte_if_they_are_consecutive) {
  fact_slots slots;
  for (slot_t s = 7; s < 10'000; ++s)
    slots.push_back(s);
  EXPECT_LT(slots.memory_bytes(), slots.size() / 2);
}

TEST(paged_array, elements_survive_resizing_and_memory_overhead_stays_small) {
  dice random(seed_of(4));
  paged_array<std::uint64_t> array;
  std::vector<std::uint64_t> expected;
  for (int round = 0; round < 40; ++round) {
    expected.resize(random.below(round % 2 == 0 ? 4 * array.page_size : 4) *
                    (round % 2 == 0 ? 1 : array.page_size));
    array.truncate(expected.size());
    array.grow_to(expected.size());
    for (auto n = random.below(200); n > 0; --n)
      array.push_back(expected.emplace_back(random.next()));
    ASSERT_EQ(array.size(), expected.size());
    for (std::size_t i = 0; i < expected.size(); ++i)
      ASSERT_EQ(array[i], expected[i]);
    EXPECT_LE(array.memory_bytes(), expected.size() * 13 + 64);
  }
}

TEST(field_columns, have_the_same_facts_packed_and_unpacked) {
  slot_table slots;
  field_columns columns;
  json_number large{0x1p60};
  large.beyond = -3;
  using type = field_fact::type;
  const auto expect_facts = [&] {
    const auto c = columns.find(1);
    ASSERT_EQ(c->size(), 5 * slots.documents());
    for (auto s = slots.first_live(); s < slots.end(); ++s) {
      EXPECT_EQ(c->numbers.of_slot(slots, s)[0], s / -3.0);
      EXPECT_EQ(c->large_numbers.of_slot(slots, s)[0], large);
      EXPECT_EQ(columns.keyword(c->keywords.of_slot(slots, s)[0]), std::to_string(s));
      EXPECT_EQ(c->booleans.of_slot(slots, s)[0], s % 2);
      EXPECT_EQ(c->long_strings.of_slot(slots, s).size(), 1U);
    }
  };
  constexpr doc_id documents = 30;
  for (doc_id d = 0; d < documents; ++d) {
    const auto s = slots.add(d, 0, {});
    for (const auto& fact :
         {field_fact{"", type::number, s / -3.0, ""}, field_fact{"", type::number, large, ""},
          field_fact{"", type::keyword, 0, std::to_string(s)}, field_fact{"", type::boolean, s % 2, ""},
          field_fact{"", type::long_string, 0, ""}})
      columns.add(slots, s, 1, fact, {}, {});
    expect_facts();
  }
  for (slot_t s = 0; s < documents; ++s) {
    expect_facts();
    slots.mark_deleted(s);
    columns.reclaim(slots, 1);
  }
  EXPECT_EQ(columns.find(1), nullptr);
}

TEST(ascending_numbers, iteration_starts_at_the_lower_bound_of_any_number) {
  dice random(seed_of(2));
  std::vector<std::uint64_t> expected{0, UINT64_MAX};
  for (int i = 0; i < 500; ++i)
    expected.insert(expected.end(), random.one_in(100) ? 150 : 1, random.next() >> random.below(64));
  std::ranges::sort(expected);
  ascending_numbers numbers;
  for (const auto n : expected)
    numbers.push_back(n);
  for (const auto n : expected) {
    const auto least = n + random.below(3) - 1;
    std::vector<std::uint64_t> read;
    numbers.each_from(least, [&](std::uint64_t one) {
      read.push_back(one);
      return true;
    });
    ASSERT_EQ(read, std::vector(std::ranges::lower_bound(expected, least), expected.end()));
  }
}

TEST(keyword_table, refers_to_the_value_of_a_rare_keyword) {
  keyword_table table;
  const blob first{R"({"name":"harbour lights"})"};
  const auto id = table.acquire("harbour lights", first);
  EXPECT_TRUE(lies_in(table.text(id).view(), first));
  const blob second{R"({"price":1,"name":"harbour lights"})"};
  EXPECT_EQ(table.acquire("harbour lights", second, first), id);
  EXPECT_EQ(table.acquire("harbour lights", second, first), id); // the same keyword in another field
  EXPECT_TRUE(lies_in(table.text(id).view(), second));
  EXPECT_EQ(table.text(id), "harbour lights");
}

TEST(keyword_table, copies_a_keyword_of_two_documents) {
  keyword_table table;
  const blob one{R"({"name":"harbour lights"})"};
  const blob other{R"({"title":"harbour lights"})"};
  const auto id = table.acquire("harbour lights", one);
  EXPECT_EQ(table.acquire("harbour lights", other), id);
  EXPECT_FALSE(lies_in(table.text(id).view(), one) || lies_in(table.text(id).view(), other));
  EXPECT_EQ(table.text(id), "harbour lights");
}

TEST(keyword_table, keeps_no_value_in_memory_that_is_much_larger_than_its_keywords) {
  const auto is_shared = [](std::size_t other_keywords, std::size_t value_bytes) {
    const blob value{"harbour" + std::string(value_bytes, ' ')};
    std::vector<field_fact> facts{{"a", field_fact::type::keyword, 0, "harbour"}};
    for (std::size_t n = 0; n < other_keywords; ++n)
      facts.push_back({"b", field_fact::type::keyword, 0, "keyword " + std::to_string(n)});
    inverted_index index;
    index.commit(0, facts, value);
    const auto text =
        index.columns().keyword(index.columns().find(index.fields().find("a"))->keywords.values[0]);
    EXPECT_EQ(text, "harbour");
    return lies_in(text.view(), value);
  };
  EXPECT_FALSE(is_shared(0, 1'000));
  EXPECT_TRUE(is_shared(10, 1'000));
  EXPECT_FALSE(is_shared(100, 10'000));
}

TEST(keyword_table, random_acquires_and_releases_agree_with_a_reference_counted_set) {
  dice random(seed_of(3));
  keyword_table table;
  std::map<std::string, std::uint32_t> expected;
  for (int i = 0; i < 20'000; ++i) {
    const std::string text(random.below(100), static_cast<char>('a' + random.below(3)));
    auto& facts = expected[text];
    if (facts > 0 && !random.one_in(3)) {
      table.release(table.find(text));
      --facts;
    } else {
      table.acquire(text, blob{random.one_in(3) ? "escaped" : "<" + text + ">"});
      ++facts;
    }
    const auto id = table.find(text);
    ASSERT_EQ(id == term_dictionary::none, facts == 0);
    if (facts == 0) continue;
    ASSERT_EQ(table.text(id), text);
  }
  EXPECT_LE(table.limit(), expected.size());
}

TEST(keyword_table, packs_uuids_and_keeps_every_text_that_only_looks_like_one) {
  keyword_table table;
  std::map<std::string, term_id> ids;
  for (const std::string uuid :
       {"0123abcd-ef45-4789-9fed-cba987654321", "0123ABCD-EF45-4789-9FED-CBA987654321",
        "00000000-0000-0000-0000-000000000000"})
    for (std::size_t at = 0; at < uuid.size(); ++at)
      for (const char other : {uuid[at], 'a', 'F', 'g', '-', '@', '\xe1'}) {
        const auto text = std::string{uuid}.replace(at, 1, 1, other);
        if (!ids.contains(text)) ids[text] = table.acquire(text, {});
      }
  for (const auto& [text, id] : ids) {
    EXPECT_EQ(table.text(id).view(), text);
    EXPECT_EQ(table.find(text), id);
    table.release(id);
  }
  for (int round = 0; round < 2; ++round) {
    std::vector<term_id> added;
    for (int n = 100'000; n < 140'000; ++n)
      added.push_back(table.acquire("0123abcd-ef45-4789-9fed-cba987" + std::to_string(n), {}));
    EXPECT_EQ(table.text(added.back()).view(), "0123abcd-ef45-4789-9fed-cba987139999");
    EXPECT_LT(table.memory_bytes(), 55 * added.size());
    for (const auto id : added)
      table.release(id);
  }
}

TEST(short_texts, texts_are_found_by_hash_both_right_after_insertion_and_later) {
  slot_table slots;
  short_texts texts;
  const std::array<std::uint32_t, 3> hashes{0, 500, 996};
  std::set<std::pair<std::size_t, slot_t>> expected;
  for (doc_id d = 0; d < 20'000; ++d) {
    const auto s = slots.add(d, 1, {});
    const auto hash = d * 31 % 997;
    texts.add(slots, hash, s);
    if (const auto* wanted = std::ranges::find(hashes, hash); wanted != hashes.end())
      expected.emplace(wanted - hashes.begin(), s);
    if (d % 50 != 0) continue;
    decltype(expected) found;
    texts.find(slots, hashes, [&](std::size_t i, slot_t at) {
      EXPECT_TRUE(found.emplace(i, at).second);
      return true;
    });
    ASSERT_EQ(found, expected);
  }
}

TEST(short_texts, a_search_among_few_slots_finds_them_and_passes_the_others) {
  slot_table slots;
  short_texts texts;
  const doc_id documents = 20'000;
  for (doc_id d = 0; d < documents; ++d)
    texts.add(slots, d % 2 == 0 ? 7 : UINT32_MAX, slots.add(d, 1, {}));
  texts.reclaim(slots);
  const std::set<slot_t> wanted{0, 1, 2, 130, 131, 9'000, 9'001, 9'003, 15'000};
  number_set among{documents};
  for (const auto s : wanted)
    among.insert(s);
  std::multiset<slot_t> found;
  std::size_t offered = 0;
  const auto note = [&](std::size_t, slot_t s) {
    ++offered;
    if (among.contains(s)) found.insert(s);
    return true;
  };
  texts.find(slots, std::array<std::uint32_t, 2>{7, UINT32_MAX}, note, {}, &among);
  EXPECT_TRUE(std::ranges::equal(found, wanted));
  EXPECT_LE(offered, 2 * wanted.size() + 2);
}

TEST(short_texts, texts_are_still_found_after_their_documents_move_to_other_slots) {
  inverted_index index;
  const auto put = [&](doc_id d, std::string_view word) {
    index.add_part("", std::vector<occurrence>{{word, 0}});
    index.commit(d, {});
  };
  std::multiset<doc_id> resting;
  for (doc_id d = 1; d <= 20; ++d) {
    put(d, "resting");
    resting.insert(d);
  }
  const std::array hash{
      static_cast<std::uint32_t>(short_texts::add_term(0, short_texts::hash_of_term("resting")))};
  const auto first = index.slots().to_stored(*index.slots().slot_of(1));
  for (int i = 0; i < 12'000; ++i) {
    put(0, "busy");
    if (!index.reclaim_some(8)) continue;
    std::multiset<doc_id> found;
    const auto note = [&](std::size_t, slot_t s) {
      found.insert(index.slots().doc(s));
      return true;
    };
    index.whole_texts().find(index.slots(), hash, note);
    ASSERT_EQ(std::exchange(found, {}), resting);
    number_set last{index.slots().end()};
    last.insert(*index.slots().slot_of(20));
    index.whole_texts().find(index.slots(), hash, note, {}, &last);
    ASSERT_EQ(found.count(20), 1U);
    ASSERT_EQ(index.whole_texts().live_texts(index.slots()).size(), resting.size() + 1);
  }
  EXPECT_NE(index.slots().to_stored(*index.slots().slot_of(1)), first);
}

TEST(corpus, visits_some_documents_of_a_range_in_the_order_of_their_keys) {
  corpus docs;
  for (int n = 0; n < 1'000; ++n)
    docs.put(std::to_string(n * 377 % 1'000), blob{"v"}, media_type::text, revision_t{1});
  for (const doc_id one_in : {1U, 5U, 50U, 2'000U}) {
    doc_set among;
    for (auto d = one_in - 1; d < docs.limit(); d += one_in)
      among.insert(d);
    for (const auto& keys : std::vector<key_ranges::range>{{"", ""}, {"2", "7"}, {"8", ""}, {"7", "2"}}) {
      std::vector<doc_id> expected;
      docs.each_from(keys.start, [&](doc_id d) {
        if (among.contains(d) && (keys.end.empty() || docs.at(d).key < keys.end)) expected.push_back(d);
        return expected.size() < 150;
      });
      std::vector<doc_id> visited;
      docs.each_among(among, keys, {}, [&](doc_id d) {
        visited.push_back(d);
        return visited.size() < 150;
      });
      EXPECT_EQ(visited, expected) << "one in " << one_in << ", from " << keys.start;
    }
  }
}

TEST(corpus, keeps_keys_of_any_length) {
  corpus docs;
  const revision_t revision{(std::uint64_t{1} << 53) - 1};
  for (int round = 0; round < 2; ++round) {
    for (std::size_t size = 40; size > 0; --size)
      docs.put(std::string(size, 'k'), blob{std::to_string(size)}, media_type::json, revision);
    const auto all = docs.first_with_keys(key_ranges{{"k"}}, 100);
    ASSERT_EQ(all.size(), 40U);
    for (std::size_t size = 1; const auto d : all) {
      const auto e = docs.at(d);
      EXPECT_EQ(e.key, std::string(size, 'k'));
      EXPECT_EQ(e.value.view(), std::to_string(size++));
      EXPECT_EQ(e.type, media_type::json);
      EXPECT_EQ(e.mod_revision, revision);
      EXPECT_EQ(docs.find(e.key), d);
      docs.release(d);
    }
    EXPECT_EQ(docs.size(), 0U);
  }
}

} // namespace
} // namespace troupe::search::test::compact_parts_tests
