#include "search/text/matching/whole_matches.hpp"

#include "base/ascii.hpp"
#include "search/words/digit_groups.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// A text that more documents have is a category rather than a name. It counts only if it was typed in full.
constexpr std::uint32_t guessed_text_documents_max = 256;

/// A beginning of more words says little about which one was meant: only those with few further bytes count.
constexpr std::size_t few_completions = 256;
constexpr std::uint32_t few_added_bytes = 3;

/// Of a JSON number that equals the query, which it often does by chance. It counts only where no text does.
constexpr double number_weight = 0.75;

struct whole_text {
  std::uint32_t hash = 0;
  std::uint32_t words = 0;
  double weight = 1;
  bool is_code = false; ///< a field may have it as several groups of digits
  bool is_number = false;
};

/// The fewer letters are missing, the likelier a word was meant.
double share_of(const completion& word) {
  constexpr double shares[few_added_bytes + 1]{0.99, 0.83, 0.66, 0.49};
  return word.added_bytes <= few_added_bytes ? shares[word.added_bytes] : 0.4 + 0.3 / word.added_bytes;
}

/// In ascending order of their hashes, each once with its largest weight.
std::vector<whole_text> texts_of(const index_view& view, const query_node& whole,
                                 const completer& completions_of) {
  std::vector<whole_text> texts;
  for (const auto& child : whole.children) {
    std::uint64_t hash = 0;
    std::uint32_t words = 0;
    for (const auto& term : child.terms) {
      if (view.find_term(term) == no_term) break;
      hash = short_texts::add_term(hash, short_texts::hash_of_term(term));
      ++words;
    }
    if (words < child.terms.size()) continue;
    if (child.tag != query_node::type::prefix) {
      const bool is_digits = words == 1 && short_texts::is_digits(child.terms[0]);
      const bool is_code = is_digits && child.terms[0].size() >= grouped_digits_min;
      const auto of_terms = static_cast<std::uint32_t>(hash);
      texts.push_back({is_digits ? short_texts::hash_of_text(hash, words, child.terms[0]) : of_terms, words,
                       child.weight, is_code});
      if (is_digits) texts.push_back({of_terms, words, child.weight, false, true});
      continue;
    }
    const auto& completions = completions_of(child.text);
    for (const auto& last : completions) {
      if (completions.size() > few_completions && last.added_bytes > few_added_bytes) continue;
      view.pacing().spend(30);
      const auto completed = short_texts::add_term(hash, view.index().hash_of(last.term));
      texts.push_back({short_texts::hash_of_text(completed, words + 1, view.index().words().text(last.term)),
                       words + 1, child.weight * share_of(last)});
    }
  }
  std::sort(texts.begin(), texts.end(), view.pacing().comparing([](auto& a, auto& b) {
    return a.hash != b.hash ? a.hash < b.hash : a.weight > b.weight;
  }));
  texts.erase(std::unique(texts.begin(), texts.end(), [](auto& a, auto& b) { return a.hash == b.hash; }),
              texts.end());
  return texts;
}

} // namespace

std::vector<weighted_match> find_wholes(const index_view& view, const query_node& whole,
                                        const field_choice& fields, const completer& completions_of) {
  const auto& index = view.index();
  const auto& pacing = view.pacing();
  const auto texts = texts_of(view, whole, completions_of);
  std::vector<std::uint32_t> hashes(texts.size());
  std::ranges::transform(texts, hashes.begin(), &whole_text::hash);
  std::vector<std::uint32_t> documents(texts.size());
  const auto counts = [&](std::size_t i) {
    return texts[i].weight == 1 || documents[i] <= guessed_text_documents_max;
  };
  std::vector<std::pair<slot_t, std::uint32_t>> having; // and the number of the text
  index.whole_texts().find(
      index.slots(), hashes,
      [&](std::size_t i, slot_t s) {
        if (view.hides(s)) return true;
        ++documents[i];
        having.emplace_back(s, static_cast<std::uint32_t>(i));
        return counts(i);
      },
      pacing, view.visible());
  if (!std::ranges::is_sorted(having)) std::sort(having.begin(), having.end(), pacing.comparing(std::less{}));

  std::vector<weighted_match> found;
  found.reserve(having.size());
  std::pair<std::uint32_t, double> known_idf{0, 0}; // neighbours mostly have the same number of documents
  const auto share_of_field = [&](slot_t s, const whole_text& text) {
    pacing.spend(20);
    auto share = fields.share_of_field_with(index, s, text.words);
    for (std::size_t groups = 2; share == 0 && text.is_code && groups <= short_texts::words_max; ++groups)
      share = fields.share_of_field_with(index, s, groups);
    return share;
  };
  const bool text_leads =
      std::ranges::any_of(texts, &whole_text::is_number) && std::ranges::any_of(having, [&](const auto& one) {
        const auto& text = texts[one.second];
        return !text.is_number && text.weight == 1 && share_of_field(one.first, text) > 0;
      });
  for (const auto& [s, i] : having) {
    if (!counts(i) || (texts[i].is_number && text_leads)) continue;
    const auto weight =
        texts[i].weight * share_of_field(s, texts[i]) * (texts[i].is_number ? number_weight : 1);
    if (weight == 0) continue;
    if (known_idf.first != documents[i])
      known_idf = {documents[i], bm25::idf(view.documents(), documents[i])};
    const weighted_match match{s, known_idf.second, weight};
    if (found.empty() || found.back().slot != s)
      found.push_back(match);
    else if (match.idf * match.weight > found.back().idf * found.back().weight)
      found.back() = match;
  }
  return found;
}

} // namespace troupe::search
