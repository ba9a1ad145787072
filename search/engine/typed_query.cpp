#include "search/engine/typed_query.hpp"

#include "base/utf8.hpp"
#include "search/text/index_view.hpp"
#include "search/words/stop_words.hpp"
#include "search/words/word_parts.hpp"

#include <algorithm>
#include <functional>
#include <utility>

namespace troupe::search {

namespace {

using type = query_node::type;

/// Words of a query that are corrected, and unknown words for which that is tried: each is compared with the
/// whole dictionary. Further ones are taken as they are.
constexpr std::size_t corrections_max = 4;
constexpr std::size_t typo_lookups_max = 64;
/// A mistyped word stands for at most `meant_max` words or beginnings, the most frequent ones. The answer
/// names the first `shown_words` of them.
constexpr std::size_t meant_max = 16;
constexpr std::size_t shown_words = 5;
/// Words are joined and split in queries of at most so many; longer ones are not names.
constexpr std::size_t compound_query_words_max = 8;
/// Ways to split a word that are tried, those into the most frequent words first.
constexpr std::size_t splits_max = 2;
/// A word that documents have is not split into two that are both in more documents than this: looking for
/// the phrase would take many times as long as for the word.
constexpr std::uint64_t split_documents_max = 20'000;
/// Ways to read a query that are looked up as whole texts, and steps of listing them, dead ends included.
constexpr std::size_t whole_texts_max = 64;
constexpr std::size_t whole_text_steps_max = 512;

// Weights of what was not typed so. A joined word counts for each of its two parts.
constexpr double joined_weight = 0.5;
constexpr double respaced_text_weight = 0.9;
constexpr double corrected_text_weight = 0.9;
constexpr double unlikely_edit_weight = 0.7;

query_node leaf_at(const query_node& place, type tag, std::string text) {
  query_node node;
  node.tag = tag;
  node.text = std::move(text);
  node.begin = place.begin;
  node.end = place.end;
  return node;
}

query_node pair_of(type tag, query_node first, query_node second) {
  std::vector<query_node> children;
  children.push_back(std::move(first));
  children.push_back(std::move(second));
  return group_of(tag, std::move(children));
}

bool is_number_sign(char c) {
  return c >= '0' && c <= '9';
}

/// Whether two words may be one without the space between them: "wi fi", "iphone 15", but not "1 2", "cat s"
/// or "a part".
bool may_be_compound(std::string_view first, std::string_view second) {
  if (is_number_sign(first.back()) || is_number_sign(second.front()))
    return is_number_sign(first.back()) != is_number_sign(second.front());
  return second.size() > 1 && first.size() + second.size() > 3 && !is_english_stop_word(first);
}

/// Of a text with this correction. There are few ways to swap or to leave out a letter, and many to type a
/// wrong one, so each of the former is likelier. People seldom get the first letter wrong.
double weight_of_correction(std::string_view typed, std::string_view meant) {
  if (std::ranges::is_permutation(typed, meant)) return corrected_text_weight;
  return corrected_text_weight * (meant.size() > typed.size() ? 1 : unlikely_edit_weight) *
         (meant.front() == typed.front() ? 1 : unlikely_edit_weight);
}

} // namespace

query_node group_of(type tag, std::vector<query_node> children) {
  auto node = leaf_at(children.front(), tag, {});
  node.end = children.back().end;
  node.children = std::move(children);
  return node;
}

typed_query::typed_query(const search_request& request, const text_index& index, analyzer& words,
                         const index_view& view, const synonyms* rules)
    : request_(request), index_(index), analyzer_(words), view_(&view) {
  auto typed = read_plain(request.query, words);
  if (typed.words.empty()) return;
  keep_rarest(typed);
  tokens_ = std::move(typed.tokens);
  for (std::size_t i = 0; i < typed.words.size(); ++i)
    words_.push_back({{}, std::move(typed.spellings[i]), std::exchange(typed.words[i].weight, 1)});
  if (rules != nullptr) rules->add_to(typed.words);
  for (std::size_t i = 0; i < typed.words.size(); ++i)
    words_[i].node = std::move(typed.words[i]);
  words_.back().unfinished = request.as_you_type && typed.ends_with_word && !words_.back().spelling.empty() &&
                             words_.back().node.end == tokens_.back().end;
  if (request.typos && tokens_.size() <= compound_query_words_max) {
    join_neighbours();
    for (auto& w : words_)
      split_compound(w);
  }
  split_names();
  if (const auto& last = words_.back(); last.unfinished && last.node.begin == tokens_.back().begin)
    readings_.push_back({last.node.begin, last.node.end, {}, last.spelling});
  for (auto& w : words_)
    if (request.typos && !is_known(w)) correct(w);
}

/// Words that no document has find nothing, and so go first.
void typed_query::keep_rarest(plain_query& typed) const {
  if (typed.words.size() <= plain_words_max) return;
  std::vector<std::pair<std::uint64_t, std::size_t>> by_documents;
  for (const auto& node : typed.words) {
    view_->pacing().spend(200);
    auto documents = node.tag == type::word ? index_.documents_with(node.text, view_) : UINT64_MAX;
    for (const auto& term : node.terms)
      documents = std::min(documents, index_.documents_with(term, view_));
    by_documents.emplace_back(documents == 0 ? UINT64_MAX : documents, by_documents.size());
  }
  std::ranges::sort(by_documents);
  by_documents.resize(plain_words_max);
  std::ranges::sort(by_documents, {}, [](const auto& one) { return one.second; });
  std::vector<query_node> words;
  std::vector<std::string> spellings;
  for (const auto& [documents, place] : by_documents) {
    words.push_back(std::move(typed.words[place]));
    spellings.push_back(std::move(typed.spellings[place]));
  }
  typed.words = std::move(words);
  typed.spellings = std::move(spellings);
}

bool typed_query::is_known(const word& w) const {
  return w.node.tag != type::word || !w.joined.empty() || index_.contains(w.node.text, view_) ||
         (w.unfinished && index_.contains_beginning(w.spelling, view_));
}

std::string_view typed_query::name_of(const word& w) const {
  return cut_utf8(std::string_view{request_.query}.substr(w.node.begin, w.node.end - w.node.begin),
                  term_bytes_max);
}

/// Replaces names that no document has by their parts, as "report_2024.pdf".
void typed_query::split_names() {
  std::vector<word> out;
  for (auto& w : words_) {
    if (out.size() >= plain_words_max) break;
    const auto before = out.size();
    reading in_parts{w.node.begin, w.node.end, {}, {}, respaced_text_weight};
    const auto name = is_known(w) ? "" : name_of(w);
    each_part(name, [&](std::size_t begin, std::size_t end) {
      auto spelling = analyzer_.fold(name.substr(begin, end - begin));
      auto part = leaf_at(w.node, type::word, analyzer_.stem(spelling));
      part.begin = w.node.begin + static_cast<std::uint32_t>(begin);
      part.end = w.node.begin + static_cast<std::uint32_t>(end);
      if (part.text.empty()) return;
      in_parts.terms.push_back(part.text);
      const auto is_same = [&](const word& other) {
        return other.node.tag == type::word && other.node.text == part.text;
      };
      if (std::ranges::none_of(out, is_same))
        out.push_back({std::move(part), std::move(spelling), w.count, w.unfinished && end == name.size()});
    });
    if (!in_parts.terms.empty()) readings_.push_back(std::move(in_parts));
    if (out.size() == before) out.push_back(std::move(w));
  }
  out.resize(std::min(out.size(), plain_words_max));
  words_ = std::move(out);
}

/// "libre office" also finds "libreoffice": (libre OR libreoffice) AND (office OR libreoffice).
void typed_query::join_neighbours() {
  for (std::size_t i = 1; i < tokens_.size(); ++i) {
    const auto& first = tokens_[i - 1];
    const auto& second = tokens_[i];
    const bool unfinished = words_.back().unfinished && i + 1 == tokens_.size();
    // Two words alone are likely a name, whatever they are: "on line", and "libre o" on its way.
    const bool is_name = tokens_.size() == 2 && !is_number_sign(first.spelling.back());
    if (first.end == second.begin || !(is_name || may_be_compound(first.spelling, second.spelling))) continue;
    const auto spelling = first.spelling + second.spelling;
    if (spelling.size() > term_bytes_max) continue;
    auto term = analyzer_.stem(spelling);
    if (term == first.term) continue; // "cat s"
    std::vector<query_node> forms;
    if (index_.contains(term, view_)) {
      readings_.push_back({first.begin, second.end, {term}, {}, respaced_text_weight});
      forms.push_back(leaf_at({}, type::word, std::move(term)));
    }
    if (unfinished && index_.contains_beginning(spelling, view_)) {
      readings_.push_back({first.begin, second.end, {}, spelling, respaced_text_weight});
      forms.push_back(leaf_at({}, type::prefix, spelling));
    }
    if (forms.empty()) continue;
    auto joined =
        forms.back().tag == type::word ? std::move(forms.back()) : group_of(type::variants, std::move(forms));
    joined.weight = joined_weight;
    for (auto& w : words_)
      if (w.node.text == first.term || w.node.text == second.term) w.joined.push_back(joined);
  }
}

/// "spiderman" also finds "Spider-Man", as if that were its synonym.
void typed_query::split_compound(word& w) {
  const std::string_view spelling = w.spelling;
  const bool has_word = index_.contains(w.node.text, view_);
  std::size_t parts = 0;
  each_part(name_of(w), [&](std::size_t, std::size_t) { ++parts; });
  if (parts > 1 && !has_word) return; // split_names() finds them in any order
  std::vector<std::pair<std::uint64_t, std::vector<std::string>>> splits;
  for (std::size_t at = 1; at < spelling.size(); ++at) {
    const bool is_inside_letter = (static_cast<unsigned char>(spelling[at]) & 0xC0) == 0x80;
    if (is_inside_letter || !may_be_compound(spelling.substr(0, at), spelling.substr(at))) continue;
    auto first = analyzer_.stem(spelling.substr(0, at));
    if (first == w.node.text || !index_.contains(first, view_)) continue;
    auto second = analyzer_.stem(spelling.substr(at));
    const auto documents =
        std::min(index_.documents_with(first, view_), index_.documents_with(second, view_));
    if (documents > 0 && (!has_word || documents <= split_documents_max))
      splits.push_back({documents, {std::move(first), std::move(second)}});
  }
  // "netid" is rather "netdi" than "net id".
  const bool may_be_corrected = spelling.size() > 4 && std::ranges::none_of(spelling, is_number_sign);
  if (!splits.empty() && may_be_corrected && !is_known(w) && !known_swaps(w).empty()) return;
  std::ranges::sort(splits, std::greater{});
  splits.resize(std::min(splits.size(), splits_max));
  for (auto& split : splits) {
    auto phrase = leaf_at(w.node, type::phrase, {});
    phrase.terms = std::move(split.second);
    phrase.positions = {0, 1};
    text_request ask;
    ask.query = &phrase;
    ask.view = view_;
    if (!index_.matches_at_least(ask, 1)) continue;
    readings_.push_back({w.node.begin, w.node.end, phrase.terms, {}, respaced_text_weight});
    if (w.node.tag == type::word && !has_word) {
      w.node = std::move(phrase);
    } else if (w.node.tag == type::synonyms) {
      w.node.children.push_back(std::move(phrase));
    } else {
      w.node = pair_of(type::synonyms, std::move(w.node), std::move(phrase));
    }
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

/// Replaces a word that no document has by those that were probably meant.
void typed_query::correct(word& w) {
  if (mistyped_.size() == corrections_max || ++lookups_ > typo_lookups_max) return;
  auto near = w.unfinished ? index_.nearest_beginning(w.spelling, meant_max, view_)
                           : index_.nearest(w.spelling, meant_max, view_);
  if (near.words.empty()) return;
  // The shortest beginning near "opesn" is "open", but "opens" is likelier.
  if (!near.beginnings.empty())
    for (auto& swapped : known_swaps(w))
      if (std::ranges::find(near.beginnings, swapped) == near.beginnings.end())
        near.beginnings.push_back(std::move(swapped));
  std::vector<query_node> meant;
  for (const auto& beginning : near.beginnings) {
    readings_.push_back(
        {w.node.begin, w.node.end, {}, beginning, weight_of_correction(w.spelling, beginning), true});
    meant.push_back(leaf_at(w.node, type::prefix, beginning));
  }
  for (std::size_t i = 0; i < near.words.size() && near.beginnings.empty(); ++i) {
    auto term = analyzer_.stem(near.words[i]);
    if (std::ranges::any_of(meant, [&](const query_node& n) { return n.text == term; })) continue;
    readings_.push_back(
        {w.node.begin, w.node.end, {term}, {}, weight_of_correction(w.spelling, near.words[i]), true});
    meant.push_back(leaf_at(w.node, type::word, std::move(term)));
  }
  near.words.resize(std::min(near.words.size(), shown_words));
  mistyped_.push_back({w.node.begin, w.node.end, {w.spelling, std::move(near.words)}});
  const bool is_one_word = meant.size() == 1 && meant.front().tag == type::word;
  w.node = is_one_word ? std::move(meant.front()) : group_of(type::variants, std::move(meant));
  w.guessed = true;
  w.unfinished = false;
}

query_node typed_query::node_of(const word& w) const {
  auto node = w.node;
  if (w.unfinished) {
    auto beginning = leaf_at(node, type::prefix, w.spelling);
    // The word as it stands counts twice, so that it ranks above longer ones.
    node = node.tag == type::word
               ? pair_of(type::preferred, pair_of(type::variants, node, std::move(beginning)), node)
               : pair_of(type::any_of, node, group_of(type::variants, {std::move(beginning)}));
  }
  if (!w.joined.empty()) {
    auto either = w.joined;
    either.insert(either.begin(), std::move(node));
    node = group_of(type::any_of, std::move(either));
  }
  node.weight = w.count;
  node.guessed = w.guessed;
  return node;
}

std::vector<query_node> typed_query::words() const {
  std::vector<query_node> out;
  for (const auto& w : words_)
    out.push_back(node_of(w));
  return out;
}

std::vector<query_node> typed_query::telling_words() const {
  const auto is_common = [&](const query_node& n) {
    return n.tag == type::word && index_.is_common(n.text, view_);
  };
  std::vector<query_node> out;
  for (auto w : words_) {
    if (!w.unfinished && is_common(w.node.tag == type::synonyms ? w.node.children.front() : w.node)) continue;
    if (!w.unfinished && w.node.tag == type::synonyms) std::erase_if(w.node.children, is_common);
    out.push_back(node_of(w));
  }
  return out;
}

/// Adds the texts that begin as `text` does and go on with the token `next`, as it was typed or as it is
/// read.
void typed_query::add_texts(std::size_t next, query_node text, text_list& out) const {
  if (out.texts.size() == whole_texts_max || out.steps == whole_text_steps_max) return;
  ++out.steps;
  if (next == tokens_.size()) return out.texts.push_back(std::move(text));
  if (index_.contains(tokens_[next].term, view_)) {
    auto longer = text;
    longer.terms.push_back(tokens_[next].term);
    add_texts(next + 1, std::move(longer), out);
  }
  for (const auto& other : readings_) {
    if (other.begin != tokens_[next].begin || (other.guessed && !out.with_corrections)) continue;
    const auto after = static_cast<std::size_t>(
        std::ranges::upper_bound(tokens_, other.end, {}, &typed_token::end) - tokens_.begin());
    if (after <= next) continue; // of a part of a name
    auto longer = text;
    longer.terms.insert(longer.terms.end(), other.terms.begin(), other.terms.end());
    longer.weight *= other.weight;
    if (!other.beginning.empty()) longer.tag = type::prefix;
    longer.text = other.beginning;
    add_texts(after, std::move(longer), out);
  }
}

query_node typed_query::whole_texts(bool with_corrections) const {
  auto whole = leaf_at({}, type::whole, {});
  if (tokens_.size() > short_texts::words_max) return whole;
  for (const auto& t : tokens_)
    whole.text += (whole.text.empty() ? "" : " ") + t.term;
  text_list list{with_corrections};
  add_texts(0, leaf_at({}, type::phrase, {}), list);
  whole.children = std::move(list.texts);
  return whole;
}

} // namespace troupe::search
