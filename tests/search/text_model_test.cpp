// Random documents with fields and facts, and random queries, compared with a model that examines every
// document.

#include "search/words/edit_distance.hpp"
#include "tests/rounds.hpp"
#include "tests/search/index_support.hpp"

#include <gtest/gtest.h>

#include <algorithm>
#include <map>
#include <set>
#include <tuple>

namespace troupe::search::test::text_model_tests {
namespace {

using type = query_node::type;
using comparison = query_node::comparison;

std::vector<std::string> split(const std::string& text) {
  std::vector<std::string> words;
  for (std::size_t at = 0; at < text.size();) {
    const auto end = std::min(text.find(' ', at), text.size());
    words.push_back(text.substr(at, end - at));
    at = end + 1;
  }
  return words;
}

/// The matching rules of docs/reference/queries.md, evaluated one document at a time.
struct model {
  std::map<doc_id, extracted> documents;

  static bool in(const text_part& part, const query_node& n, const std::vector<weighted_field>& fields) {
    if (!n.field.empty()) return part.field == n.field;
    return fields.empty() || std::ranges::any_of(fields, [&](auto& f) { return f.name == part.field; });
  }
  static bool phrase_at(const std::vector<std::string>& words, const query_node& n, std::size_t i) {
    for (std::size_t k = 0; k < n.terms.size(); ++k)
      if (i + n.positions[k] >= words.size() || words[i + n.positions[k]] != n.terms[k]) return false;
    return true;
  }
  static bool word_fits(const std::vector<std::string>& words, const query_node& n, std::size_t i) {
    switch (n.tag) {
    case type::word: return words[i] == n.text;
    case type::prefix: return words[i].starts_with(n.text);
    case type::fuzzy: return within_distance(words[i], n.text, n.distance);
    case type::phrase: return phrase_at(words, n, i);
    default: return false;
    }
  }
  static bool compares(comparison op, auto left, auto right) {
    switch (op) {
    case comparison::equal: return left == right;
    case comparison::not_equal: return left != right;
    case comparison::less: return left < right;
    case comparison::less_equal: return left <= right;
    case comparison::greater: return left > right;
    case comparison::greater_equal: return left >= right;
    }
    return false;
  }
  static bool fact_fits(const field_fact& f, const query_node& n) {
    if (n.tag == type::has_field) return f.field == n.field || f.field.view().starts_with(n.field + ".");
    if (f.field != n.field) return false;
    if (n.tag == type::number) return f.tag == field_fact::type::number && compares(n.op, f.number, n.number);
    if (n.tag == type::boolean)
      return f.tag == field_fact::type::boolean && compares(n.op, f.number, n.number);
    if (f.tag == field_fact::type::long_string) return n.op == comparison::not_equal;
    return f.tag == field_fact::type::keyword && compares(n.op, f.keyword, n.text);
  }

  static bool matches(const extracted& d, const query_node& n, const std::vector<weighted_field>& fields) {
    auto child = [&](const query_node& c) { return matches(d, c, fields) != c.negated; };
    switch (n.tag) {
    case type::all_of: return std::all_of(n.children.begin(), n.children.end(), child);
    case type::any_of: return std::any_of(n.children.begin(), n.children.end(), child);
    case type::everything: return true;
    case type::nothing: return false;
    case type::number:
    case type::boolean:
    case type::keyword:
    case type::has_field: {
      auto equal = n;
      equal.op = comparison::equal;
      if (n.op == comparison::not_equal && matches(d, equal, fields)) return false;
      return std::any_of(d.facts.begin(), d.facts.end(), [&](auto& f) { return fact_fits(f, n); });
    }
    default: break;
    }
    for (auto& part : d.texts) {
      if (!in(part, n, fields)) continue;
      auto words = split(part.text);
      for (std::size_t i = 0; i < words.size(); ++i)
        if (word_fits(words, n, i)) return true;
    }
    return false;
  }

  std::vector<facet_value> facets(const std::string& field, const std::vector<doc_id>& over) const {
    using value = std::tuple<field_fact::type, json_number, std::string>; // types in the order of ties
    std::map<value, std::uint64_t> counts;
    std::map<std::string, value> numbers; // by their spelling, because such a string counts as the number
    for (auto d : over)
      for (auto& f : documents.at(d).facts)
        if (f.field == field && f.tag == field_fact::type::number)
          numbers[to_text(f.number)] = {f.tag, f.number, {}};
    for (auto d : over) {
      std::set<value> values;
      for (auto& f : documents.at(d).facts)
        if (f.field == field && f.tag != field_fact::type::long_string)
          values.insert(numbers.contains(f.keyword) ? numbers[f.keyword] : value{f.tag, f.number, f.keyword});
      for (auto& v : values)
        ++counts[v];
    }
    std::vector<facet_value> all;
    for (auto& [v, count] : counts) {
      auto& [tag, number, keyword] = v;
      if (tag == field_fact::type::keyword) all.push_back({keyword, count});
      if (tag == field_fact::type::boolean)
        all.push_back({number != 0 ? "true" : "false", count, facet_value::type::boolean});
      if (tag == field_fact::type::number) all.push_back({to_text(number), count, facet_value::type::number});
    }
    std::stable_sort(all.begin(), all.end(), [](auto& a, auto& b) { return a.count > b.count; });
    return all;
  }
};

const char* const text_fields[] = {"", "title", "body", "author.name"};

class text_model : public testing::Test {
protected:
  std::string any_word() { return word(random_.skewed(80)); }
  /// One of very many words, such as an order number.
  std::string any_serial() { return "q" + std::to_string(random_.below(20'000)); }
  /// A small number, or one of several that have the same nearest double.
  json_number any_number() {
    const std::string front = random_.one_in(3) ? "422337203685477580" : "";
    return parse_json_number(front + std::to_string(random_.below(6))).value();
  }
  std::string any_text() {
    std::string text;
    for (auto n = random_.below(9); n > 0; --n)
      text += any_word() + " ";
    for (auto n = random_.below(9); n > 0; --n)
      text += any_serial() + " ";
    return text;
  }
  extracted any_document() {
    extracted d;
    for (auto n = random_.below(4); n > 0; --n)
      d.texts.push_back({text_fields[random_.below(4)], any_text()});
    for (auto n = random_.below(4); n > 0; --n) {
      field_fact f;
      switch (random_.below(5)) {
      case 4: f = {random_.one_in(2) ? "tag" : "tag.note", field_fact::type::long_string, 0, {}}; break;
      case 0: f = {"price", field_fact::type::number, any_number(), {}}; break;
      case 3: f = {"price", field_fact::type::keyword, 0, to_text(any_number())}; break;
      case 1: f = {"sold", field_fact::type::boolean, random_.one_in(2) ? 1.0 : 0.0, {}}; break;
      default: f = {"tag", field_fact::type::keyword, 0, any_word().substr(0, 1)}; break;
      }
      d.facts.push_back(f);
    }
    return d;
  }
  std::string any_field_name() {
    static const char* const names[] = {"price", "sold", "tag", "tag.note", "ta", "title"};
    return names[random_.below(std::size(names))];
  }
  query_node any_fact() {
    switch (random_.below(4)) {
    case 3: return in_field(any_field_name(), leaf(type::has_field, {}));
    case 0: return number_node("price", static_cast<comparison>(random_.below(6)), any_number());
    case 1: return boolean_node("sold", random_.one_in(2));
    default: break;
    }
    auto string = keyword_node("tag", any_word().substr(0, 1));
    if (random_.one_in(3)) string.op = comparison::not_equal;
    return string;
  }
  query_node any_leaf() {
    query_node n;
    switch (random_.below(8)) {
    case 0: n = prefix_node(any_word().substr(0, 1 + random_.below(3))); break;
    case 4:
      n = random_.one_in(2) ? prefix_node(any_serial().substr(0, 1 + random_.below(3)))
                            : fuzzy_node(any_serial(), 2);
      break;
    case 1:
      n = fuzzy_node(any_word() + (random_.one_in(2) ? "x" : ""),
                     static_cast<std::uint8_t>(1 + random_.below(2)));
      break;
    case 2:
      n = phrase_node({any_word(), any_word()});
      if (random_.one_in(3)) n.positions[1] = 2;
      break;
    case 3: return any_fact();
    default: n = word_node(any_word()); break;
    }
    if (random_.one_in(4)) n.field = text_fields[1 + random_.below(3)];
    return n;
  }
  query_node any_query(unsigned depth) {
    if (depth == 0 || random_.one_in(4)) return any_leaf();
    std::vector<query_node> children;
    for (auto n = 1 + random_.below(3); n > 0; --n)
      children.push_back(any_query(depth - 1));
    if (random_.one_in(2)) return any_of(std::move(children));
    if (random_.one_in(2)) children.push_back(without(any_query(depth - 1)));
    return all_of(std::move(children));
  }

  void change(std::size_t changes) {
    for (; changes > 0; --changes) {
      const auto d = static_cast<doc_id>(random_.below(500));
      if (random_.one_in(5)) {
        index_.erase(d);
        model_.documents.erase(d);
      } else {
        auto content = any_document();
        index_.put(d, content);
        model_.documents[d] = std::move(content);
      }
    }
    ASSERT_EQ(index_.documents(), model_.documents.size());
  }

  void check(const text_request& ask) {
    static const std::vector<weighted_field> everywhere;
    auto& fields = ask.fields != nullptr ? *ask.fields : everywhere;
    std::vector<doc_id> expected;
    for (auto& [d, content] : model_.documents)
      if (model::matches(content, *ask.query, fields) &&
          (ask.filter == nullptr || model::matches(content, *ask.filter, fields)) &&
          (ask.within == nullptr || ask.within->contains(d)))
        expected.push_back(d);
    const auto found = index_.matches(ask);
    ASSERT_EQ(members(found), expected);
    check_ranking(ask, expected);
    for (auto* field : {"price", "sold", "tag"}) {
      auto counts = index_.facets(field, found, 100);
      auto wanted = model_.facets(field, expected);
      ASSERT_EQ(counts.size(), wanted.size());
      for (std::size_t i = 0; i < counts.size(); ++i)
        EXPECT_TRUE(counts[i] == wanted[i]) << counts[i].value << ", " << wanted[i].value;
    }
  }

  void check_ranking(text_request ask, const std::vector<doc_id>& expected) {
    // Keys descend while document ids ascend, so that ties show which of them decides.
    ask.key_of = [](const void* keys, doc_id d) -> std::string_view {
      return (*static_cast<const std::vector<std::string>*>(keys))[d];
    };
    ask.keys = &keys_;
    ask.hits_max = 1'000;
    const auto all = index_.search(ask);
    ASSERT_EQ(all.total, expected.size());
    ASSERT_EQ(all.hits.size(), expected.size());
    for (std::size_t i = 0; i < all.hits.size(); ++i) {
      const auto& hit = all.hits[i];
      if (i % 16 == 0) { // each explanation takes as long as a search
        double sum = 0;
        for (auto& part : explained(index_, ask, hit.doc))
          sum += part.score;
        EXPECT_EQ(sum, hit.score);
      }
      if (i == 0) continue;
      const auto& before = all.hits[i - 1];
      EXPECT_TRUE(before.score > hit.score ||
                  (before.score == hit.score && keys_[before.doc] < keys_[hit.doc]));
    }
    ask.hits_max = 1 + random_.below(20);
    const auto few = index_.search(ask);
    ASSERT_EQ(few.total, all.total);
    ASSERT_EQ(few.hits.size(), std::min(ask.hits_max, all.hits.size()));
    for (std::size_t i = 0; i < few.hits.size(); ++i) {
      EXPECT_EQ(few.hits[i].doc, all.hits[i].doc);
      EXPECT_EQ(few.hits[i].score, all.hits[i].score);
    }
  }

  dice random_{seed_of(7'117)};
  text_index index_ = *text_index::make(plain_words());
  model model_;
  std::vector<std::string> keys_ = [] {
    std::vector<std::string> keys;
    for (int i = 0; i < 500; ++i)
      keys.push_back("key" + std::to_string(999 - i));
    return keys;
  }();
};

TEST_F(text_model, answers_every_query_as_the_model_does) {
  for (int round = 0; round < 25 && !HasFailure(); ++round) {
    change(round == 0 ? 600 : 250);
    if (round % 2 == 1) index_.reclaim_some(200 + random_.below(2'000));
    for (int i = 0; i < rounds(16) && !HasFatalFailure(); ++i) {
      auto query = any_query(3);
      text_request ask;
      ask.query = &query;
      auto filter = all_of({any_fact(), without(any_fact())});
      if (random_.one_in(3)) ask.filter = &filter;
      doc_set within;
      for (int n = 0; n < 100; ++n)
        within.insert(static_cast<doc_id>(random_.below(500)));
      if (random_.one_in(4)) ask.within = &within;
      std::vector<weighted_field> fields{{"title", 2.5}, {text_fields[random_.below(4)]}, {"unknown"}};
      if (random_.one_in(4)) ask.fields = &fields;
      check(ask);
    }
  }
}

TEST_F(text_model, results_do_not_depend_on_reclaiming) {
  std::vector<query_node> questions;
  for (int i = 0; i < 30; ++i)
    questions.push_back(any_query(2));
  auto answers = [&] {
    std::vector<std::pair<doc_id, double>> all;
    for (auto& q : questions)
      for (auto& hit : ask_all(index_, q).hits)
        all.emplace_back(hit.doc, hit.score);
    return all;
  };
  change(3'000);
  const auto before = answers();
  int calls = 0;
  while (index_.reclaim_some(64)) {
    if (++calls % 50 == 0) {
      ASSERT_EQ(answers(), before);
    }
    ASSERT_LT(calls, 1'000'000);
  }
  EXPECT_GT(calls, 10);
  EXPECT_EQ(answers(), before);
}

} // namespace
} // namespace troupe::search::test::text_model_tests
