// Words of a plain query that no document has.

#include "search/engine/typed_query.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Words of a query that are corrected, and unknown words for which that is tried: each is compared with the
/// whole dictionary. Further ones are taken as they are.
constexpr std::size_t corrections_max = 4;
constexpr std::size_t typo_lookups_max = 64;
/// A mistyped word stands for at most `meant_max` words or beginnings, the most frequent ones. The answer
/// names the first `shown_words` of them.
constexpr std::size_t meant_max = 16;
constexpr std::size_t shown_words = 5;
/// Words of the language, and of the synonyms, that an unknown beginning is completed to.
constexpr std::size_t unknown_completions_max = 16;
constexpr std::size_t unknown_beginning_bytes_min = 3;

constexpr double corrected_text_weight = 0.9;
constexpr double unlikely_edit_weight = 0.7;

/// Of a text with this correction. There are few ways to swap or to leave out a letter, and many to type a
/// wrong one, so each of the former is likelier. People seldom get the first letter wrong.
double weight_of_correction(std::string_view typed, std::string_view meant) {
  if (std::ranges::is_permutation(typed, meant)) return corrected_text_weight;
  return corrected_text_weight * (meant.size() > typed.size() ? 1 : unlikely_edit_weight) *
         (meant.front() == typed.front() ? 1 : unlikely_edit_weight);
}

} // namespace

void typed_query::complete_unknown(word& w) {
  if (w.spelling.size() < unknown_beginning_bytes_min) return;
  auto terms = context_.rules != nullptr
                   ? context_.rules->typed_terms_from(w.spelling, unknown_completions_max)
                   : std::vector<std::string>{};
  for (const auto whole : analyzer_.correct_words_from(w.spelling, unknown_completions_max)) {
    if (auto term = analyzer_.stem(whole); w.spelling.starts_with(term)) terms.push_back(std::move(term));
    if (!request_.typos) continue;
    for (const auto& other : analyzer_.variants_of(whole))
      terms.push_back(analyzer_.stem(other));
  }
  std::ranges::sort(terms);
  terms.erase(std::unique(terms.begin(), terms.end()), terms.end());
  for (auto& term : terms) {
    auto node = leaf_at(w.node, query_node::type::word, std::move(term));
    if (context_.rules != nullptr) context_.rules->add_to(node);
    if (has_match(node)) w.joined.push_back(std::move(node));
  }
}

std::vector<std::string> typed_query::known_swaps(const word& w) const {
  const auto is_letter = [](char c) { return c >= 'a' && c <= 'z'; };
  std::vector<std::string> known;
  for (std::size_t at = 1; at < w.spelling.size(); ++at) {
    if (!is_letter(w.spelling[at - 1]) || !is_letter(w.spelling[at])) continue;
    auto swapped = w.spelling;
    std::swap(swapped[at - 1], swapped[at]);
    if (w.unfinished ? index_.contains_beginning(swapped, view_)
                     : index_.contains(analyzer_.stem(swapped), view_))
      known.push_back(std::move(swapped));
  }
  return known;
}

bool typed_query::is_confirmed(const word& w, std::string_view meant) const {
  const auto own = std::ranges::find(tokens_, w.node.begin, &typed_token::begin) - tokens_.begin();
  const auto term = analyzer_.stem(meant);
  const auto occurs = [this](const std::string& first, const std::string& second, std::ptrdiff_t apart) {
    auto phrase = leaf_at({}, query_node::type::phrase, {});
    phrase.terms = {first, second};
    phrase.positions = {0, static_cast<std::uint32_t>(apart)};
    return has_match(phrase);
  };
  for (const std::ptrdiff_t step : {-1, 1}) {
    const auto is_token = [&](std::ptrdiff_t at) { return at >= 0 && at < std::ssize(tokens_); };
    auto other = own + step;
    while (is_token(other) && is_stop_word(tokens_[static_cast<std::size_t>(other)]))
      other += step;
    if (!is_token(own) || !is_token(other)) continue;
    const auto& neighbour = tokens_[static_cast<std::size_t>(other)].term;
    const auto apart = std::abs(other - own);
    if (neighbour == term) continue;
    if (((step == 1 || apart == 1) && occurs(term, neighbour, apart)) ||
        ((step == -1 || apart == 1) && occurs(neighbour, term, apart)))
      return true;
  }
  return false;
}

void typed_query::correct(word& w) {
  if (w.is_stop_word || mistyped_.size() == corrections_max) return;
  if (++lookups_ > typo_lookups_max) return;
  similar_words near;
  if (!analyzer_.is_correct(w.spelling)) {
    near = w.unfinished ? index_.nearest_beginning(w.spelling, meant_max, view_)
                        : index_.nearest(w.spelling, meant_max, view_);
  } else {
    for (auto& other : analyzer_.variants_of(w.spelling)) {
      const bool is_word = index_.contains(analyzer_.stem(other), view_);
      if (!is_word && w.unfinished && has_beginning(other)) near.beginnings.push_back(other);
      if (is_word || !near.beginnings.empty()) near.words.push_back(std::move(other));
    }
    if (near.words.empty() && tokens_.size() > 1) {
      near = index_.nearest(w.spelling, meant_max, view_);
      std::erase_if(near.words, [&](const auto& meant) { return !is_confirmed(w, meant); });
    }
  }
  if (near.words.empty() || (context_.elsewhere != nullptr && (*context_.elsewhere)(w.node.begin))) return;
  // The shortest beginning near "opesn" is "open", but "opens" is likelier.
  if (!near.beginnings.empty())
    for (auto& swapped : known_swaps(w))
      if (std::ranges::find(near.beginnings, swapped) == near.beginnings.end())
        near.beginnings.push_back(std::move(swapped));
  std::vector<query_node> meant;
  for (const auto& beginning : near.beginnings) {
    readings_.push_back(
        {w.node.begin, w.node.end, {}, beginning, weight_of_correction(w.spelling, beginning), true});
    meant.push_back(leaf_at(w.node, query_node::type::prefix, beginning));
  }
  for (std::size_t i = 0; i < near.words.size() && near.beginnings.empty(); ++i) {
    auto term = analyzer_.stem(near.words[i]);
    if (std::ranges::any_of(meant, [&](const query_node& n) { return n.text == term; })) continue;
    readings_.push_back(
        {w.node.begin, w.node.end, {term}, {}, weight_of_correction(w.spelling, near.words[i]), true});
    meant.push_back(leaf_at(w.node, query_node::type::word, std::move(term)));
  }
  near.words.resize(std::min(near.words.size(), shown_words));
  mistyped_.push_back({w.node.begin, w.node.end, {w.spelling, std::move(near.words)}});
  const bool is_one_word = meant.size() == 1 && meant.front().tag == query_node::type::word;
  w.node = is_one_word ? std::move(meant.front()) : group_of(query_node::type::variants, std::move(meant));
  w.guessed = true;
  w.unfinished = false;
}

} // namespace troupe::search
