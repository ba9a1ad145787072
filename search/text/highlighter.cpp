#include "search/text/highlighter.hpp"

#include "search/text/matching/phrase_parts.hpp"
#include "search/text/snippet_window.hpp"
#include "search/words/digit_groups.hpp"
#include "search/words/edit_distance.hpp"
#include "search/words/language_folding.hpp"
#include "search/words/word_parts.hpp"

#include <algorithm>
#include <optional>
#include <tuple>
#include <utility>

namespace troupe::search {

namespace {

using type = query_node::type;
using leaf_list = std::vector<const query_node*>;

constexpr std::string_view left_out = "\u2026";

void collect_leaves(const query_node& n, leaf_list& out) {
  if (n.negated || n.unmarked || n.tag == type::whole) return;
  if (n.tag == type::word || n.tag == type::phrase || n.tag == type::prefix || n.tag == type::fuzzy)
    out.push_back(&n);
  for (const auto& child : n.children)
    collect_leaves(child, out);
}

/// A prefix or a fuzzy word of the query.
class spelling {
public:
  spelling(const query_node& leaf, std::uint32_t number)
      : number{number}, leaf_(leaf), distances_(leaf.text, leaf.distance) {}

  bool fits(std::string_view word) {
    return leaf_.tag == type::prefix ? fits_part(leaf_, word) : distances_.to(word) <= leaf_.distance;
  }

  const std::uint32_t number; ///< among all leaves

private:
  const query_node& leaf_;
  edit_distances distances_;
};

/// The leaves of the query that apply to one field, each with its number among all leaves.
struct field_leaves {
  struct numbered {
    std::string_view term;
    std::uint32_t number;
  };
  std::vector<numbered> words; ///< sorted by term
  std::vector<spelling> spellings;
  std::vector<std::pair<const query_node*, std::uint32_t>> phrases;

  field_leaves(const leaf_list& all, std::string_view field) {
    for (std::uint32_t i = 0; i < all.size(); ++i) {
      const auto& leaf = *all[i];
      if (!leaf.field.empty() && leaf.field != field) continue;
      if (leaf.tag == type::word) {
        words.push_back({leaf.text, i});
        for (const auto& other : leaf.terms)
          words.push_back({other, i});
      }
      if (leaf.tag == type::phrase) phrases.emplace_back(&leaf, i);
      if (leaf.tag == type::prefix || leaf.tag == type::fuzzy) spellings.emplace_back(leaf, i);
    }
    std::ranges::stable_sort(words, {}, &numbered::term);
  }

  /// `words`, and the terms of the words in this text that prefixes and fuzzy words fit: these stand for all
  /// forms of a word. Exact words come first.
  std::vector<numbered> terms_in(const std::vector<token>& text) {
    auto out = words;
    for (auto& s : spellings)
      for (const auto& t : text)
        if (s.fits(t.word) || (!t.second_term.empty() && s.fits(with_dotted_i(t.word))))
          out.push_back({t.term, s.number});
    std::ranges::stable_sort(out, {}, &numbered::term);
    return out;
  }
};

bool stands_in_phrase(const query_node& phrase, std::size_t at, const token& word) {
  const auto has_term = [&](const std::string& term) {
    return term == word.term || term == word.second_term;
  };
  if (phrase.parts.empty()) return has_term(phrase.terms[at]);
  const auto& part = phrase.parts[at];
  if (part.tag != type::word) return fits_part(part, word.word);
  return has_term(part.text) || std::ranges::any_of(part.terms, has_term);
}

/// Stores the number of the phrase at every word of each of its occurrences.
void mark_phrase(const query_node& phrase, std::uint32_t number, const std::vector<token>& words,
                 std::vector<std::optional<std::uint32_t>>& marks) {
  const auto size = std::min(phrase.terms.size(), phrase.positions.size());
  if (size == 0) return;
  std::vector<std::size_t> places(size);
  for (std::size_t start = 0; start < words.size(); ++start) {
    if (!stands_in_phrase(phrase, 0, words[start])) continue;
    const auto base = words[start].position - phrase.positions[0];
    auto at = start;
    std::size_t found = 0;
    while (found < size) {
      // Positions ascend, with gaps where the analyzer has removed stop words.
      while (at < words.size() && words[at].position < base + phrase.positions[found])
        ++at;
      if (at == words.size() || words[at].position != base + phrase.positions[found] ||
          !stands_in_phrase(phrase, found, words[at]))
        break;
      places[found++] = at;
    }
    if (found == size)
      for (auto place : places)
        marks[place] = number;
  }
}

std::vector<marked_word> find_marks(std::string_view text, const std::vector<token>& words,
                                    field_leaves& leaves, analyzer& analysis, bool has_codes) {
  std::vector<std::optional<std::uint32_t>> marks(words.size());
  const auto terms = leaves.terms_in(words);
  const auto leaf_of = [&](std::string_view term) -> std::optional<std::uint32_t> {
    const auto found = std::ranges::lower_bound(terms, term, {}, &field_leaves::numbered::term);
    if (found == terms.end() || found->term != term) return std::nullopt;
    return found->number;
  };
  for (std::size_t i = 0; i < words.size(); ++i) {
    marks[i] = leaf_of(words[i].term);
    if (!marks[i] && !words[i].second_term.empty()) marks[i] = leaf_of(words[i].second_term);
  }
  for (const auto& [phrase, number] : leaves.phrases)
    mark_phrase(*phrase, number, words, marks);
  for (const auto& number : has_codes ? grouped_numbers(text) : std::vector<grouped_number>{}) {
    const auto joined =
        find_marks(number.digits, {token{number.digits, number.digits}}, leaves, analysis, false);
    auto i = static_cast<std::size_t>(std::ranges::upper_bound(words, number.begin, {}, &token::end) -
                                      words.begin());
    for (; !joined.empty() && i < words.size() && words[i].begin < number.end; ++i)
      marks[i] = joined.front().leaf;
  }
  std::vector<marked_word> out;
  for (std::size_t i = 0; i < words.size(); ++i) {
    const auto& w = words[i];
    if (marks[i]) {
      // The denominator of ½ has no bytes, and shares the mark of the numerator.
      const auto begin = w.begin == w.end && i > 0 ? words[i - 1].begin : w.begin;
      if (out.empty() || out.back().end <= begin) out.push_back({begin, w.end, *marks[i]});
      continue;
    }
    if (!w.may_have_parts) continue;
    const auto whole = text.substr(w.begin, w.end - w.begin);
    each_part(whole, [&](std::size_t begin, std::size_t end) {
      const auto part = analysis.fold(whole.substr(begin, end - begin));
      auto leaf = leaf_of(analysis.stem(part));
      for (auto& s : leaves.spellings)
        if (!leaf && s.fits(part)) leaf = s.number;
      if (leaf && (out.empty() || out.back().end <= w.begin + begin))
        out.push_back(
            {w.begin + static_cast<std::uint32_t>(begin), w.begin + static_cast<std::uint32_t>(end), *leaf});
    });
  }
  return out;
}

/// A possible snippet and the query leaves that match in it.
struct candidate {
  search_snippet shown;
  std::vector<std::uint32_t> leaves;
};

search_snippet make_snippet(const text_part& part, const std::vector<token>& words,
                            const std::vector<marked_word>& marked, const mark_window& window,
                            std::size_t bytes) {
  byte_range inner{marked[window.first].begin, marked[window.last - 1].end};
  const auto text = std::string_view{part.text};
  // Only a single word that is longer than the snippet is cut.
  if (inner.end - inner.begin > bytes)
    inner.end = inner.begin + cut_utf8(text.substr(inner.begin, inner.end - inner.begin), bytes).size();
  const auto outer = widen(text, words, inner, bytes);
  search_snippet out;
  out.field = part.field.view();
  if (outer.begin > 0) out.text = left_out;
  const auto shift = out.text.size();
  out.text.append(text.substr(outer.begin, outer.end - outer.begin));
  if (outer.end < text.size()) out.text.append(left_out);
  for (const auto& m : marked) {
    if (m.end <= outer.begin || m.begin >= outer.end) continue;
    const auto end = std::min<std::size_t>(m.end, outer.end);
    out.marks.emplace_back(static_cast<std::uint32_t>(m.begin - outer.begin + shift),
                           static_cast<std::uint32_t>(end - outer.begin + shift));
  }
  return out;
}

/// Limits the number of candidates from many texts. Admits a window that matches more leaves than every
/// window before it, and the first few for each leaf, so that rare words are not crowded out by frequent
/// ones.
class shortlist {
public:
  shortlist(std::size_t leaf_count, std::size_t snippets) : kept_(leaf_count), for_each_leaf_(4 * snippets) {}

  bool admits(const mark_window& w) {
    const bool more = w.leaves.size() > most_;
    if (!more && std::ranges::none_of(w.leaves, [&](auto a) { return kept_[a] < for_each_leaf_; }))
      return false;
    most_ = std::max(most_, w.leaves.size());
    for (auto a : w.leaves)
      ++kept_[a];
    return true;
  }

private:
  std::vector<std::size_t> kept_;
  std::size_t for_each_leaf_;
  std::size_t most_ = 0;
};

/// Repeatedly chooses the candidate with the most leaves that no chosen snippet shows yet.
std::vector<search_snippet> choose(std::vector<candidate> candidates, std::size_t leaf_count,
                                   std::size_t count) {
  std::vector<bool> shown(leaf_count);
  std::vector<search_snippet> out;
  while (out.size() < count && !candidates.empty()) {
    auto worth = [&](const candidate& c) {
      const auto new_leaves = std::ranges::count_if(c.leaves, [&](auto a) { return !shown[a]; });
      return std::tuple{new_leaves, c.leaves.size(), c.shown.marks.size()};
    };
    auto best = std::ranges::max_element(candidates, {}, worth); // the first of equal ones
    for (auto a : best->leaves)
      shown[a] = true;
    out.push_back(std::move(best->shown));
    candidates.erase(best);
  }
  return out;
}

} // namespace

std::vector<search_snippet> highlight(const extracted& d, const query_node& q, analyzer& words,
                                      const snippet_settings& settings) {
  leaf_list leaves;
  collect_leaves(q, leaves);
  if (leaves.empty() || settings.snippets_max == 0) return {};
  // Reserve space for an ellipsis at both ends.
  const auto room = settings.bytes_max - std::min(settings.bytes_max, 2 * left_out.size());
  if (room < 4) return {}; // too short for one code point
  std::vector<candidate> candidates;
  shortlist kept{leaves.size(), settings.snippets_max};
  std::optional<field_leaves> here;
  std::vector<token> tokens;
  tokens.reserve(32); // a sentence; growing moves the strings of every token
  std::size_t left = settings.text_bytes_max;
  const field_path* field = nullptr;
  for (const auto& part : d.texts) {
    if (!field || *field != part.field) here.emplace(leaves, part.field.view());
    field = &part.field;
    const auto text = cut_utf8(part.text, left);
    left -= text.size();
    words.analyze(text, tokens);
    const auto marked = find_marks(text, tokens, *here, words, part.has_codes);
    for (auto& window : best_windows(marked, leaves.size(), room, settings.snippets_max))
      if (kept.admits(window))
        candidates.push_back({make_snippet(part, tokens, marked, window, room), std::move(window.leaves)});
    if (text.size() < part.text.size()) break;
  }
  return choose(std::move(candidates), leaves.size(), settings.snippets_max);
}

} // namespace troupe::search
