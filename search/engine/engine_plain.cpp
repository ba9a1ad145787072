// Plain queries: all words first, and any of them where that does not fill the page.

#include "search/engine/engine_impl.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

using type = query_node::type;

/// Of a corrected word among partial matches: it may have been right, and just not in any document.
constexpr double guessed_word_weight = 0.5;

} // namespace

typed_query engine::impl::read_typed(const plan& p, bool corrects) const {
  query_context context{p.synonym_rules, {}, p.elsewhere, corrects};
  if (of)
    for (const auto& field : of->settings.infix)
      if (p.fields.empty() || std::ranges::count(p.fields, field, &weighted_field::name) > 0)
        context.infix_fields.push_back(field);
  return {p.request, *text, *p.caches->words, *p.view, context};
}

void engine::impl::mark_typed_words(plan& p) const {
  auto words = read_typed(p).words();
  if (!words.empty()) p.query = group_of(type::any_of, std::move(words));
}

std::vector<mistyped_word> engine::mistyped_words(const search_request& request, const key_ranges* readable,
                                                  workspace* space) const {
  auto& i = *impl_;
  if (!i.text || !request.typos || request.syntax != search_syntax::plain) return {};
  workspace own;
  const impl::plan p{i, request, readable, space ? *space : own};
  return i.read_typed(p).mistyped();
}

std::vector<std::uint32_t> engine::known_words(const search_request& request, const key_ranges* readable,
                                               workspace& space) const {
  if (!impl_->text) return {};
  return impl_->read_typed({*impl_, request, readable, space}, false).known();
}

void engine::impl::find_typed_words(plan& p) const {
  const auto typed = read_typed(p);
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
    return count == 0 || text->matches_at_least(p.counted_for_fill(wanted), count);
  };
  auto all = group_of(type::all_of, words);
  if (words.size() == 1 || !typed.has_content_words() || finds(all, fill_of(p.request))) {
    p.query = pair_of(type::preferred, std::move(all), typed.whole_texts(true));
    return;
  }
  p.all_words = std::move(all);
  auto some = typed.telling_words();
  if (std::ranges::none_of(some, [&](const query_node& n) { return !n.guessed && finds(n, 1); }))
    some = typed.content_words();
  const bool lacks_words = some.size() < words.size();
  for (auto& word : some)
    if (word.guessed) word.weight *= guessed_word_weight;
  auto any = group_of(type::any_of, std::move(some));
  any.more_first = true;
  // In a hybrid search the values that have all words need not come first.
  any.all_first = p.request.mode == search_mode::text;
  p.query = pair_of(type::preferred, std::move(any), typed.whole_texts(true));
  if (!lacks_words || p.request.mode != search_mode::text) return;
  // The words that make no partial match still decide what comes first.
  p.query->children.emplace_back(*p.all_words).all_first = true;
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
