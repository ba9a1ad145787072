#include "search/engine/hit_passages.hpp"

#include "base/utf8.hpp"
#include "command/limits.hpp"
#include "search/engine/chosen_fields.hpp"
#include "search/text/highlighter.hpp"

#include <algorithm>
#include <cmath>
#include <map>
#include <set>

namespace troupe::search {

namespace {

/// Strings of one field that follow each other in the embedded text.
struct field_run {
  text_part part;
  std::size_t in_whole;
  std::size_t in_field; ///< whose strings are joined in the same way
};

std::vector<field_run> field_runs(std::vector<text_part> parts) {
  std::vector<field_run> runs;
  std::map<std::string, std::size_t> field_ends;
  std::size_t in_whole = 0;
  for (auto& part : parts) {
    const auto size = part.text.size() + embedded_separator.size();
    auto& in_field = field_ends[std::string{part.field.view()}];
    if (!runs.empty() && runs.back().part.field == part.field)
      runs.back().part.text.append(embedded_separator).append(part.text);
    else
      runs.push_back({std::move(part), in_whole, in_field});
    in_whole += size;
    in_field += size;
  }
  return runs;
}

/// What a passage with all the words gets, as does a value of average length (fusion.hpp).
constexpr double share_of_all_words = 0.6;

/// Adds the terms of a text, without those of stop words.
void add_terms(analyzer& words, std::string_view text, std::set<std::string>& terms) {
  std::vector<token> tokens;
  words.analyze(text, tokens);
  for (const auto& one : tokens)
    if (!words.is_stop_word(text.substr(one.begin, one.end - one.begin))) terms.emplace(one.term);
}

/// Returns for each passage the terms in it that the query matches.
std::vector<std::set<std::string>> matched_terms(const search_plan& p, doc_id d,
                                                 std::span<const search_passage> passages) {
  const auto& words = p.query.all_words ? *p.query.all_words : *p.query.tree;
  const auto& settings = p.index.settings;
  const auto text = embeddable_text(p.index.document_of(d), settings.embedded, settings.html);
  std::vector<std::set<std::string>> all;
  for (const auto& one : passages) {
    const auto begin = cut_utf8(text, one.begin).size();
    const extracted content{{{"", text.substr(begin, cut_utf8(text, one.end).size() - begin)}}, {}};
    const auto bytes = content.texts.front().text.size();
    p.pacing.spend(2'000 + (30 + p.request.query.size()) * bytes);
    const snippet_settings whole{.bytes_max = bytes + snippet_settings{}.bytes_max, .snippets_max = 1};
    auto& terms = all.emplace_back();
    for (const auto& snippet : highlight(content, words, p.words(), whole))
      for (const auto& [from, to] : snippet.marks)
        add_terms(p.words(), std::string_view{snippet.text}.substr(from, to - from), terms);
  }
  return all;
}

/// Returns for each passage how much of the query's words it has, from 0 to 1. A word weighs more if few
/// values have it, and few passages of this one.
std::vector<double> shares_of_words(const search_plan& p, doc_id d,
                                    std::span<const search_passage> passages) {
  const auto matched = matched_terms(p, d, passages);
  // Unlike BM25's, this rarity stays well above 0 among few values.
  const auto rarity = [](auto all, auto with_term) {
    return std::log1p(static_cast<double>(all) / std::max(1.0, static_cast<double>(with_term)));
  };
  const auto weight_of = [&](const std::set<std::string>& terms) {
    double sum = 0;
    for (const auto& term : terms) {
      const auto here = std::ranges::count_if(matched, [&](const auto& one) { return one.contains(term); });
      if (const auto values = p.index.text->documents_with(term, p.view()); values > 0)
        sum += rarity(p.view()->documents(), values) * rarity(matched.size(), here);
    }
    return sum;
  };
  std::set<std::string> asked;
  add_terms(p.words(), p.request.query, asked);
  std::vector<double> shares(matched.size());
  std::ranges::transform(matched, shares.begin(), weight_of);
  const auto most = std::max(weight_of(asked), std::ranges::max(shares));
  for (auto& share : shares)
    share = most > 0 ? share / most : 0;
  return shares;
}

} // namespace

std::vector<search_passage> best_passages(const search_plan& p, doc_id d, const meaning_scale* scale) {
  if (!p.wants_vectors() || !p.vectors->contains(d)) return {};
  const auto& ranges = p.index.value_embeddings[d].passages;
  p.pacing.spend((10 + ranges.size()) * p.request.vector.size());
  const auto scores = p.vectors->scores_of(p.vectors->probe(p.request.vector), d);
  std::vector<search_passage> all;
  for (std::uint32_t i = 0; i < std::min(ranges.size(), scores.size()); ++i)
    all.push_back({i, {}, {}, ranges[i].begin, ranges[i].end, scores[i]});
  std::vector<double> fused(all.size());
  if (scale != nullptr && all.size() > 1 && p.query.tree && p.request.text_weight > 0) {
    fused = shares_of_words(p, d, all);
    for (std::size_t i = 0; i < all.size(); ++i)
      fused[i] = p.request.text_weight * share_of_all_words * fused[i] +
                 p.request.vector_weight * scale->share_of(scores[i]);
  }
  std::ranges::sort(all, {}, [&](const search_passage& one) {
    return std::tuple{-fused[one.number], -one.score, one.number};
  });
  return {all.begin(), all.begin() + std::min<std::ptrdiff_t>(std::ssize(all), p.request.passages)};
}

std::vector<search_passage> passages_with_text(std::span<const search_passage> best,
                                               std::vector<text_part> parts) {
  const auto runs = field_runs(std::move(parts));
  std::vector<search_passage> out;
  std::size_t bytes = 0;
  for (const auto& one : best) {
    const auto before = out.size();
    for (const auto& [part, in_whole, in_field] : runs) {
      if (in_whole >= one.end) break;
      const auto begin = cut_utf8(part.text, one.begin - std::min<std::size_t>(one.begin, in_whole)).size();
      const auto end = cut_utf8(part.text, one.end - in_whole).size();
      if (begin >= end) continue;
      bytes += sizeof one + part.field.view().size() + end - begin;
      if (bytes > limits::search_answer_bytes_max) return out;
      out.push_back({one.number, std::string{part.field.view()}, part.text.substr(begin, end - begin),
                     static_cast<std::uint32_t>(in_field + begin), static_cast<std::uint32_t>(in_field + end),
                     one.score});
    }
    if (out.size() == before) out.push_back({one.number, {}, {}, 0, 0, one.score});
  }
  return out;
}

} // namespace troupe::search
