// Plain queries: all words first, any of them where that finds too little, and words that nobody has written.

#include "base/utf8.hpp"
#include "search/engine/engine_impl.hpp"
#include "search/words/word_parts.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

using type = query_node::type;

/// When fewer values have all words, those with some of them are found as well.
constexpr std::size_t enough_matches = 10;
/// Words of a query that are corrected: each is compared with the whole dictionary. Further ones are taken as
/// they are.
constexpr std::size_t corrections_max = 4;
/// A mistyped word stands for at most `meant_max` words, the most frequent ones. The answer names the first
/// `shown_words` of them.
constexpr std::size_t meant_max = 16;
constexpr std::size_t shown_words = 5;

query_node group(type tag, std::vector<query_node> children) {
  query_node node;
  node.tag = tag;
  node.begin = children.front().begin;
  node.end = children.back().end;
  node.children = std::move(children);
  return node;
}

query_node prefer(query_node found, const query_node& preferred) {
  std::vector<query_node> children;
  children.push_back(std::move(found));
  children.push_back(preferred);
  return group(type::preferred, std::move(children));
}

} // namespace

/// Replaces words that no document has by those that were probably meant.
void engine::impl::correct_typos(plain_query& typed, plan& p) const {
  for (std::size_t i = 0; i < typed.words.size(); ++i) {
    auto& word = typed.words[i];
    if (word.tag != type::word || text->contains(word.text, p.view)) continue;
    const auto& spelling = typed.spellings[i];
    const bool unfinished = p.request.as_you_type && typed.ends_with_word && i + 1 == typed.words.size();
    if (unfinished && text->contains_beginning(spelling, p.view)) continue;
    if (p.corrections.size() == corrections_max) return;
    auto near = text->nearest(spelling, meant_max, p.view);
    if (near.words.empty()) continue;
    std::vector<query_node> meant;
    for (const auto& each : near.words) {
      auto node = word;
      node.text = text->words().stem(each);
      if (std::ranges::none_of(meant, [&](auto& m) { return m.text == node.text; }))
        meant.push_back(std::move(node));
    }
    word = group(type::any_of, std::move(meant));
    near.words.resize(std::min(near.words.size(), shown_words));
    p.corrections.push_back({spelling, std::move(near.words)});
  }
}

/// Replaces names that no document has by their parts, as "report_2024.pdf".
void engine::impl::split_names(plain_query& typed, const plan& p) const {
  const std::string_view text_typed = p.request.query;
  plain_query out;
  for (std::size_t i = 0; i < typed.words.size(); ++i) {
    auto& word = typed.words[i];
    const auto known = out.words.size();
    if (word.tag == type::word && !text->contains(word.text, p.view)) {
      const auto name = cut_utf8(text_typed.substr(word.begin, word.end - word.begin), term_bytes_max);
      each_part(name, [&](std::size_t begin, std::size_t end) {
        auto spelling = text->words().fold(name.substr(begin, end - begin));
        query_node part;
        part.tag = type::word;
        part.text = text->words().stem(spelling);
        part.begin = word.begin + static_cast<std::uint32_t>(begin);
        part.end = word.begin + static_cast<std::uint32_t>(end);
        const auto is_same = [&](const query_node& n) { return n.tag == type::word && n.text == part.text; };
        if (part.text.empty() || std::ranges::any_of(out.words, is_same)) return;
        out.words.push_back(std::move(part));
        out.spellings.push_back(std::move(spelling));
      });
    }
    if (out.words.size() > known) continue;
    out.words.push_back(std::move(word));
    out.spellings.push_back(std::move(typed.spellings[i]));
  }
  out.words.resize(std::min(out.words.size(), plain_words_max));
  out.spellings.resize(out.words.size());
  typed.words = std::move(out.words);
  typed.spellings = std::move(out.spellings);
}

plain_query engine::impl::typed_words(plan& p) const {
  auto typed = read_plain(p.request.query, text->words());
  if (typed.words.empty()) return typed;
  if (p.synonym_rules) p.synonym_rules->add_to(typed.words);
  split_names(typed, p);
  if (p.request.typos) correct_typos(typed, p);
  auto& last = typed.words.back();
  const bool is_word = last.tag == type::word || (last.tag == type::synonyms && !last.text.empty());
  if (p.request.as_you_type && typed.ends_with_word && is_word)
    last = as_beginning(std::move(last), typed.spellings.back());
  return typed;
}

void engine::impl::mark_typed_words(plan& p) const {
  auto typed = typed_words(p);
  if (!typed.words.empty()) p.query = group(type::any_of, std::move(typed.words));
}

std::vector<mistyped_word> engine::mistyped_words(const search_request& request,
                                                  const key_ranges* readable) const {
  auto& i = *impl_;
  if (!i.text || !request.typos || request.syntax != search_syntax::plain) return {};
  impl::plan p{i, request, readable};
  auto typed = read_plain(request.query, i.text->words());
  if (p.synonym_rules) p.synonym_rules->add_to(typed.words);
  i.correct_typos(typed, p);
  std::vector<mistyped_word> out;
  for (std::size_t w = 0; w < typed.words.size() && out.size() < p.corrections.size(); ++w)
    if (auto& next = p.corrections[out.size()]; typed.spellings[w] == next.word)
      out.push_back({typed.words[w].begin, typed.words[w].end, std::move(next)});
  return out;
}

/// Without the words and synonyms that most values have: they say nothing about one of them.
std::vector<query_node> engine::impl::telling(std::vector<query_node> words, const plan& p) const {
  const auto is_common = [&](const query_node& n) {
    return n.tag == type::word && text->is_common(n.text, p.view);
  };
  const auto typed = [](const query_node& n) -> auto& {
    return n.tag == type::synonyms ? n.children.front() : n;
  };
  std::erase_if(words, [&](const query_node& n) { return is_common(typed(n)); });
  for (auto& word : words)
    if (word.tag == type::synonyms) std::erase_if(word.children, is_common);
  return words;
}

void engine::impl::find_typed_words(plan& p) const {
  auto typed = typed_words(p);
  if (typed.words.empty()) { // the query has neither letters nor digits
    p.query.emplace().tag = type::nothing;
    return;
  }
  query_node whole;
  whole.tag = type::whole;
  whole.terms = std::move(typed.terms);
  // Whole texts are not known by field. There the length of the field ranks the thing itself first.
  if (!p.fields.empty()) whole.tag = type::nothing;
  if (p.fields.empty()) p.whole = whole;
  if (typed.words.size() == 1) {
    p.query = prefer(std::move(typed.words.front()), whole);
    return;
  }
  auto all = group(type::all_of, typed.words);
  auto ask = p.matching(all);
  ask.fields = &p.fields;
  if (text->matches_at_least(ask, enough_matches)) {
    p.query = prefer(std::move(all), whole);
    return;
  }
  auto some = telling(typed.words, p);
  const auto matches = [&](const query_node& n) {
    auto one = ask;
    one.query = &n;
    return text->matches_at_least(one, 1);
  };
  if (std::ranges::none_of(some, matches)) some.clear();
  auto any = group(type::any_of, some.empty() ? std::move(typed.words) : std::move(some));
  any.more_first = true;
  // In a hybrid search the values that have all words need not come first.
  any.all_first = p.request.mode == search_mode::text;
  p.query = prefer(std::move(any), whole);
}

} // namespace troupe::search
