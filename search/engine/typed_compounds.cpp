// Words of a plain query that documents have with other spaces between them, or inside longer words.

#include "base/ascii.hpp"
#include "search/engine/typed_query.hpp"
#include "search/text/index_view.hpp"
#include "search/text/matching/phrase_parts.hpp"
#include "search/words/digit_groups.hpp"
#include "search/words/stop_words.hpp"
#include "search/words/word_parts.hpp"

#include <algorithm>
#include <functional>

namespace troupe::search {

namespace {

using node_type = query_node::type;

constexpr std::size_t compound_parts_max = 4;
/// Ways to split a word that are looked for as phrases, those into the fewest and most frequent words first.
constexpr std::size_t splits_max = 8;
constexpr std::size_t split_steps_max = 512;
/// A word that documents have is not split into words that are all in more documents than this: looking for
/// the phrase would take many times as long as for the word.
constexpr std::uint64_t split_documents_max = 20'000;
/// A beginning that so many documents have is not split: they fill many pages, and a keystroke stays quick.
constexpr std::uint64_t split_beginning_documents_max = 200;
/// Fewer letters are inside too many words.
constexpr std::size_t infix_bytes_min = 3;
constexpr std::size_t infix_stem_bytes_min = 4;
constexpr double infix_weight = 0.5;

/// Whether two words may be one without the space between them: "wi fi", "iphone 15", but not "1 2", "cat s"
/// or "a part". `is_open`: the second may go on.
bool may_be_compound(std::string_view first, std::string_view second, bool is_open = false) {
  if (ascii::is_digit(first.back()) || ascii::is_digit(second.front()))
    return ascii::is_digit(first.back()) != ascii::is_digit(second.front());
  return (is_open || second.size() > 1) && first.size() + second.size() > (is_open ? 2 : 3) &&
         !is_english_stop_word(first);
}

/// The same inside a longer name: "mother in law", and "ab 12 34" because it has letters too.
bool may_be_inner_joint(std::string_view whole, std::string_view first, std::string_view second,
                        bool is_open) {
  if (ascii::is_digit(first.back()) || ascii::is_digit(second.front()))
    return !std::ranges::all_of(whole, ascii::is_digit);
  return first.size() > 1 && (is_open || second.size() > 1);
}

/// Returns whether a number may have been stored in groups, as a phone number is.
bool may_be_grouped(std::string_view spelling) {
  return spelling.size() > grouped_digits_min && std::ranges::all_of(spelling, ascii::is_digit);
}

bool begins_many_documents(const index_view& view, std::string_view beginning) {
  std::uint64_t documents = 0;
  return view.any_completion(beginning, [&](term_id w) {
    return (documents += view.documents_with(w)) > split_beginning_documents_max;
  });
}

/// Its terms are only for explanations.
query_node phrase_of_parts(const query_node& place, std::vector<query_node> parts) {
  auto phrase = leaf_at(place, node_type::phrase, {});
  for (const auto& part : parts) {
    const bool open_before = part.tag == node_type::suffix || part.tag == node_type::infix;
    const bool open_after = part.tag == node_type::prefix || part.tag == node_type::infix;
    phrase.positions.push_back(static_cast<std::uint32_t>(phrase.terms.size()));
    phrase.terms.push_back((open_before ? "*" : "") + part.text + (open_after ? "*" : ""));
  }
  if (std::ranges::any_of(parts, [](const query_node& part) { return part.tag != node_type::word; }))
    phrase.parts = std::move(parts);
  return phrase;
}

std::vector<std::string> letter_and_digit_runs(std::span<const std::string> spellings) {
  std::vector<std::string> runs;
  for (const auto& spelling : spellings)
    for (std::size_t at = 0; at < spelling.size(); ++at) {
      if (at == 0 || ascii::is_digit(spelling[at]) != ascii::is_digit(spelling[at - 1])) runs.emplace_back();
      runs.back() += spelling[at];
    }
  return runs;
}

} // namespace

struct typed_query::split {
  std::vector<std::string> terms = {};
  std::string beginning = {};           ///< of one more word; empty: there is none
  std::size_t bytes = 0;                ///< of the spelling that the terms stand for
  std::size_t last_bytes = 0;           ///< those of the last term
  std::uint64_t documents = UINT64_MAX; ///< that have the rarest term
};

void typed_query::add_alternative(std::span<const typed_token> run, const query_node& node) {
  for (auto& w : words_)
    if (std::ranges::any_of(run, [&](const typed_token& one) {
          return one.term == w.node.text || one.spelling == w.spelling;
        }))
      w.joined.push_back(node);
}

void typed_query::join_neighbours() {
  for (std::size_t first = 0; first < tokens_.size(); ++first)
    for (auto end = first + 2; end <= std::min(tokens_.size(), first + compound_parts_max); ++end)
      join(std::span{tokens_}.subspan(first, end - first), words_.back().unfinished && end == tokens_.size());
}

void typed_query::join(std::span<const typed_token> run, bool unfinished) {
  std::string spelling;
  for (const auto& part : run)
    spelling += part.spelling;
  if (spelling.size() > term_bytes_max) return;
  for (std::size_t i = 1; i < run.size(); ++i) {
    const auto& first = run[i - 1].spelling;
    const auto& second = run[i].spelling;
    // Two words alone are likely a name, whatever they are: "on line", and "libre o" on its way.
    const bool may_join =
        run.size() > 2
            ? may_be_inner_joint(spelling, first, second, unfinished && i + 1 == run.size())
            : (tokens_.size() == 2 && !ascii::is_digit(first.back())) || may_be_compound(first, second);
    if (!may_join || run[i - 1].end == run[i].begin) return;
  }
  add_joined(run, spelling, unfinished);
}

void typed_query::join_digits() {
  for (std::size_t first = 0; first < tokens_.size(); ++first)
    for (auto last = first; last < tokens_.size() && ascii::is_digit(tokens_[last].spelling.front());
         ++last) {
      const auto run = std::span{tokens_}.subspan(first, last + 1 - first);
      const auto typed =
          std::string_view{request_.query}.substr(run.front().begin, run.back().end - run.front().begin);
      const auto digits = joined_digits(typed);
      const bool unfinished = request_.as_you_type && run.back().end == request_.query.size();
      // "704.1" is on its way to such a number, but "1.5" and "19.99" are not.
      if (digits.size() >= grouped_digits_min || (unfinished && digits.starts_with(typed.substr(0, 3))))
        add_joined(run, digits, unfinished);
    }
}

void typed_query::add_joined(std::span<const typed_token> run, const std::string& spelling, bool unfinished) {
  auto term = analyzer_.stem(spelling);
  if (term == run.front().term) return; // "cat s"
  std::vector<query_node> forms;
  if (index_.contains(term, view_) || index_.contains_number(term, view_)) {
    readings_.push_back({run.front().begin, run.back().end, {term}, {}, respaced_text_weight});
    forms.push_back(leaf_at({}, node_type::word, std::move(term)));
  }
  if (unfinished && has_beginning(spelling)) {
    readings_.push_back({run.front().begin, run.back().end, {}, spelling, respaced_text_weight});
    forms.push_back(beginning_at({}, spelling));
  }
  if (forms.empty()) return;
  auto joined = forms.back().tag == node_type::word ? std::move(forms.back())
                                                    : group_of(node_type::variants, std::move(forms));
  joined.weight = 1 / static_cast<double>(run.size()); // it counts for each of its parts
  add_alternative(run, joined);
}

void typed_query::find_splits(std::string_view spelling, bool is_open, split& so_far,
                              std::vector<split>& out) const {
  const auto rest = spelling.substr(so_far.bytes);
  const auto before = spelling.substr(so_far.bytes - so_far.last_bytes, so_far.last_bytes);
  const auto may_end = [&](bool open) {
    return so_far.terms.size() == 1 ? may_be_compound(before, rest, open)
                                    : may_be_inner_joint(spelling, before, rest, open);
  };
  if (!so_far.terms.empty() && is_open && may_end(true) && has_beginning(rest))
    out.emplace_back(so_far).beginning = rest;
  const auto may_be_next = [&](std::string_view part, std::string_view behind) {
    if (!behind.empty() && (so_far.terms.size() + 1 == compound_parts_max || (behind.front() & 0xC0) == 0x80))
      return false;
    if (behind.empty() && so_far.terms.empty()) return false;
    if (may_be_grouped(spelling)) return part.size() > 1;
    if (behind.empty()) return may_end(false);
    return before.empty()
               ? may_be_inner_joint(spelling, part, behind, is_open) || may_be_compound(part, behind, is_open)
               : may_be_inner_joint(spelling, part, behind, is_open) &&
                     may_be_inner_joint(spelling, before, part, false);
  };
  for (std::size_t size = 1; size <= rest.size() && ++split_steps_ <= split_steps_max; ++size) {
    const bool is_last = size == rest.size();
    const auto part = rest.substr(0, size);
    if (!may_be_next(part, rest.substr(size))) continue;
    view_->pacing().spend(300);
    auto term = analyzer_.stem(part);
    if (!index_.contains(term, view_)) continue;
    auto longer = so_far;
    longer.documents = std::min(so_far.documents, index_.documents_with(term, view_));
    longer.terms.push_back(std::move(term));
    longer.bytes += size;
    longer.last_bytes = size;
    if (is_last)
      out.push_back(std::move(longer));
    else
      find_splits(spelling, is_open, longer, out);
  }
}

void typed_query::split_compound(word& w) {
  const std::string_view spelling = w.spelling;
  const bool has_word = has_term_of(w.node);
  if (has_word && may_be_grouped(spelling)) return; // It is an id.
  std::size_t parts = 0;
  each_part(name_of(w), [&](std::size_t, std::size_t) { ++parts; });
  if (parts > 1 && !has_word) return; // split_names() finds them in any order
  std::vector<split> splits;
  split none;
  split_steps_ = 0;
  find_splits(spelling, w.unfinished && !begins_many_documents(*view_, spelling), none, splits);
  std::erase_if(splits, [&](const split& one) {
    return one.terms.front() == w.node.text ||
           ((has_word || !one.beginning.empty()) && one.documents > split_documents_max);
  });
  // "netid" is rather "netdi" than "net id".
  const bool may_be_corrected = spelling.size() > 4 && std::ranges::none_of(spelling, ascii::is_digit);
  if (!splits.empty() && may_be_corrected && !is_known(w) && !known_swaps(w).empty()) return;
  std::ranges::stable_sort(splits, {}, [](const split& one) {
    return std::tuple{one.terms.size() + (one.beginning.empty() ? 0 : 1), !one.beginning.empty(),
                      ~one.documents};
  });
  splits.resize(std::min(splits.size(), splits_max));
  for (auto& one : splits) {
    std::vector<query_node> words;
    words.reserve(one.terms.size() + 1);
    for (const auto& term : one.terms)
      words.push_back(leaf_at({}, node_type::word, term));
    if (!one.beginning.empty()) words.push_back(beginning_at({}, one.beginning));
    auto phrase = phrase_of_parts(w.node, std::move(words));
    if (!has_match(phrase)) continue;
    readings_.push_back(
        {w.node.begin, w.node.end, std::move(one.terms), std::move(one.beginning), respaced_text_weight});
    if (w.node.tag == node_type::word && !has_word) {
      w.node = std::move(phrase);
    } else if (w.node.tag == node_type::synonyms) {
      w.node.children.push_back(std::move(phrase));
    } else {
      w.node = pair_of(node_type::synonyms, std::move(w.node), std::move(phrase));
    }
  }
}

void typed_query::find_inside_words() {
  const std::string_view text = request_.query;
  for (std::size_t first = 0, end = 1; first < tokens_.size(); first = end++) {
    const auto is_spaced = [&](std::size_t at) {
      const auto between = text.substr(tokens_[at - 1].end, tokens_[at].begin - tokens_[at - 1].end);
      return between.size() != 1 || ascii::trimmed(between).empty();
    };
    while (end < tokens_.size() && !is_spaced(end))
      ++end;
    find_inside(std::span{tokens_}.subspan(first, end - first));
  }
}

std::vector<std::string> typed_query::other_forms_inside(std::string_view part,
                                                         const typed_token& one) const {
  auto forms = analyzer_.other_beginnings(part, name_of(one));
  if (one.term.size() < infix_stem_bytes_min || !one.term.ends_with('i')) return forms;
  auto with_y = one.term;
  with_y.back() = 'y';
  if (analyzer_.stem(with_y) != one.term) return forms;
  if (part == one.term)
    forms.push_back(std::move(with_y));
  else if (part == with_y)
    forms.push_back(one.term + "es");
  return forms;
}

void typed_query::find_inside(std::span<const typed_token> run) {
  std::vector<std::string> typed;
  std::string joined;
  for (const auto& one : run)
    joined += typed.emplace_back(one.spelling);
  if (joined.size() < infix_bytes_min || (run.size() == 1 && is_stop_word(run.front()))) return;
  const auto find = [&](std::vector<query_node> parts) {
    look_up_part(*view_, parts.front());
    auto phrase = phrase_of_parts({}, std::move(parts));
    phrase.guessed = true; // whole words come first
    phrase.weight = infix_weight / static_cast<double>(run.size());
    for (const auto field : context_.infix_fields) {
      phrase.field = field;
      if (has_match(phrase)) add_alternative(run, phrase);
    }
  };
  // "trikots" is inside "Fußballtrikot". A short stem has to end the word, or "cars" would find "carpet".
  if (const auto& term = run.front().term; run.size() == 1 && joined != term && joined.starts_with(term)) {
    if (term.size() >= infix_stem_bytes_min)
      joined = term;
    else if (term.size() >= infix_bytes_min)
      find({leaf_at({}, node_type::suffix, term)});
  }
  std::vector<std::vector<std::string>> ways{{joined}};
  if (auto digits = joined_digits(joined); digits.size() >= grouped_digits_min)
    ways.push_back({std::move(digits)});
  for (auto& pieces : {typed, letter_and_digit_runs(typed)})
    if (pieces.size() > 1 && pieces != ways.back()) ways.push_back(pieces);
  for (const auto& pieces : ways) {
    std::vector<query_node> parts;
    parts.reserve(pieces.size());
    for (const auto& piece : pieces)
      parts.push_back(&piece == &pieces.front()
                          ? leaf_at({}, pieces.size() == 1 ? node_type::infix : node_type::suffix, piece)
                      : &piece == &pieces.back() ? beginning_at({}, piece)
                                                 : leaf_at({}, node_type::word, analyzer_.stem(piece)));
    auto& first = parts.front();
    if (pieces.size() == 1) first.terms = other_forms_inside(first.text, run.front());
    find(std::move(parts));
  }
}

} // namespace troupe::search
