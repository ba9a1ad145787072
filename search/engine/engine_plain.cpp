// Plain queries: all words first, and any of them where that does not fill the page.

#include "search/engine/engine_impl.hpp"
#include "search/engine/typed_query.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

using type = query_node::type;

/// Of a corrected word among partial matches: it may have been right, and just not in any document.
constexpr double guessed_word_weight = 0.5;

query_node prefer(query_node found, query_node preferred) {
  std::vector<query_node> children;
  children.push_back(std::move(found));
  children.push_back(std::move(preferred));
  return group_of(type::preferred, std::move(children));
}

} // namespace

void engine::impl::mark_typed_words(plan& p) const {
  auto words = typed_query{p.request, *text, *p.caches->words, *p.view, p.synonym_rules}.words();
  if (!words.empty()) p.query = group_of(type::any_of, std::move(words));
}

std::vector<mistyped_word> engine::mistyped_words(const search_request& request, const key_ranges* readable,
                                                  workspace* space) const {
  auto& i = *impl_;
  if (!i.text || !request.typos || request.syntax != search_syntax::plain) return {};
  workspace own;
  const impl::plan p{i, request, readable, space ? *space : own};
  return typed_query{request, *i.text, *p.caches->words, *p.view, p.synonym_rules}.mistyped();
}

void engine::impl::find_typed_words(plan& p) const {
  const typed_query typed{p.request, *text, *p.caches->words, *p.view, p.synonym_rules};
  auto words = typed.words();
  if (words.empty()) {
    p.query.emplace().tag = type::nothing;
    return;
  }
  for (const auto& one : typed.mistyped())
    p.corrections.push_back(one.correction);
  // A text that is only a guess must not come before what the model finds.
  if (p.request.mode == search_mode::hybrid) p.whole = typed.whole_texts(false);
  const auto finds = [&](const query_node& wanted, std::size_t count) {
    auto ask = p.matching(wanted);
    ask.fields = &p.fields;
    return count == 0 || text->matches_at_least(ask, count);
  };
  auto all = group_of(type::all_of, words);
  if (words.size() == 1 || finds(all, fill_of(p.request))) {
    p.query = prefer(std::move(all), typed.whole_texts(true));
    return;
  }
  p.all_words = std::move(all);
  auto some = typed.telling_words();
  if (std::ranges::none_of(some, [&](const query_node& n) { return !n.guessed && finds(n, 1); }))
    some = std::move(words);
  for (auto& word : some)
    if (word.guessed) word.weight *= guessed_word_weight;
  auto any = group_of(type::any_of, std::move(some));
  any.more_first = true;
  // In a hybrid search the values that have all words need not come first.
  any.all_first = p.request.mode == search_mode::text;
  p.query = prefer(std::move(any), typed.whole_texts(true));
}

void engine::impl::mark_all_words(const plan& p, std::span<ranked> hits) const {
  std::optional<slot_set> complete_ones;
  if (p.all_words) {
    auto ask = text_part(p, 0);
    ask.query = &*p.all_words;
    complete_ones = text->slots_matching(ask);
  }
  for (auto& r : hits)
    r.has_all_words = r.has_words && (!complete_ones || complete_ones->contains(slot_of(r.doc)));
}

} // namespace troupe::search
