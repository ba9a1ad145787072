#include "search/engine/typed_query.hpp"

#include "base/utf8.hpp"
#include "search/text/index_view.hpp"
#include "search/words/hangul.hpp"
#include "search/words/word_parts.hpp"

#include <algorithm>
#include <utility>

namespace troupe::search {

namespace {

using type = query_node::type;

/// Words are joined and split in queries of at most so many; longer ones are not names.
constexpr std::size_t compound_query_words_max = 8;
constexpr std::size_t telling_beginning_bytes_min = 3;
/// Ways to read a query that are looked up as whole texts, and steps of listing them, dead ends included.
constexpr std::size_t whole_texts_max = 64;
constexpr std::size_t whole_text_steps_max = 512;

} // namespace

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

query_node group_of(type tag, std::vector<query_node> children) {
  auto node = leaf_at(children.front(), tag, {});
  node.end = children.back().end;
  node.children = std::move(children);
  return node;
}

typed_query::typed_query(const search_request& request, const text_index& index, analyzer& words,
                         const index_view& view, const query_context& context)
    : request_(request), index_(index), analyzer_(words), view_(&view), context_(context) {
  auto typed = read_plain(request.query, words);
  if (typed.words.empty()) return;
  keep_rarest(typed);
  tokens_ = std::move(typed.tokens);
  for (std::size_t i = 0; i < typed.words.size(); ++i)
    words_.push_back({{}, std::move(typed.spellings[i]), std::exchange(typed.words[i].weight, 1)});
  if (context.rules != nullptr) context.rules->add_to(typed.words);
  for (std::size_t i = 0; i < typed.words.size(); ++i) {
    auto& w = words_[i];
    w.node = std::move(typed.words[i]);
    w.is_stop_word = w.node.tag == type::word && words.is_stop_word(name_of(w));
  }
  has_other_words_ = !std::ranges::all_of(words_, &word::is_stop_word);
  words_.back().unfinished = request.as_you_type && typed.ends_with_word && !words_.back().spelling.empty() &&
                             words_.back().node.end == tokens_.back().end;
  if (request.typos && tokens_.size() <= compound_query_words_max) {
    join_neighbours();
    join_digits();
    for (auto& w : words_)
      split_compound(w);
  }
  if (!context.infix_fields.empty() && tokens_.size() <= compound_query_words_max) find_inside_words();
  if (auto& last = words_.back(); last.unfinished && !is_known(last)) complete_unknown(last);
  split_names();
  if (const auto& last = words_.back(); last.unfinished && last.node.begin == tokens_.back().begin)
    readings_.push_back({last.node.begin, last.node.end, {}, last.spelling});
  for (auto& w : words_)
    if (is_known(w)) known_.push_back(w.node.begin);
  for (auto& w : words_)
    if (request.typos && context.corrects && std::ranges::count(known_, w.node.begin) == 0) correct(w);
}

void typed_query::keep_rarest(plain_query& typed) const {
  if (typed.words.size() <= plain_words_max) return;
  std::vector<std::pair<std::uint64_t, std::size_t>> by_documents;
  for (const auto& node : typed.words) {
    view_->pacing().spend(200);
    auto documents = node.tag == type::word ? index_.documents_with(node.text, view_) : UINT64_MAX;
    for (const auto& term : node.terms) {
      const auto with_term = index_.documents_with(term, view_);
      documents = node.tag == type::word ? std::max(documents, with_term) : std::min(documents, with_term);
    }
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
  return w.node.tag != type::word || !w.joined.empty() || has_term_of(w.node) ||
         (w.unfinished && has_beginning(w.spelling));
}

bool typed_query::has_term_of(const query_node& node) const {
  const auto has = [this](const std::string& term) { return index_.contains(term, view_); };
  return has(node.text) || (node.tag == type::word && (std::ranges::any_of(node.terms, has) ||
                                                       index_.contains_number(node.text, view_)));
}

std::vector<std::string> typed_query::other_beginnings(std::string_view beginning) const {
  auto others = analyzer_.other_beginnings(beginning, name_of(tokens_.back()));
  if (!request_.as_you_type) return others;
  for (auto& longer : hangul_continuations(beginning)) {
    view_->pacing().spend(200);
    if (index_.contains_beginning(longer, view_)) others.push_back(std::move(longer));
  }
  return others;
}

bool typed_query::has_beginning(std::string_view beginning) const {
  const auto has = [this](std::string_view one) { return index_.contains_beginning(one, view_); };
  return has(beginning) || std::ranges::any_of(other_beginnings(beginning), has);
}

bool typed_query::has_match(const query_node& node) const {
  text_request ask;
  ask.query = &node;
  ask.view = view_;
  return index_.matches_at_least(ask, 1);
}

query_node typed_query::beginning_at(const query_node& place, std::string beginning) const {
  auto node = leaf_at(place, type::prefix, std::move(beginning));
  node.terms = other_beginnings(node.text);
  return node;
}

std::string_view typed_query::name_of(const word& w) const {
  return cut_utf8(std::string_view{request_.query}.substr(w.node.begin, w.node.end - w.node.begin),
                  term_bytes_max);
}

std::string_view typed_query::name_of(const typed_token& one) const {
  return std::string_view{request_.query}.substr(one.begin, one.end - one.begin);
}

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

query_node typed_query::node_of(const word& w) const {
  auto node = w.node;
  if (w.unfinished) {
    auto beginning = beginning_at(node, w.spelling);
    // The word as it stands counts twice, so that it ranks above longer ones.
    node = node.tag == type::word
               ? pair_of(type::preferred, pair_of(type::variants, node, std::move(beginning)), node)
               : pair_of(type::any_of, node, group_of(type::variants, {std::move(beginning)}));
  }
  if (!w.joined.empty()) {
    auto either = w.joined;
    either.insert(either.begin(), std::move(node));
    node = group_of(type::any_of, std::move(either));
    node.more_first = std::ranges::any_of(w.joined, &query_node::guessed);
  }
  node.weight = w.count;
  node.guessed = w.guessed;
  node.unmarked = w.is_stop_word && has_other_words_;
  return node;
}

std::vector<query_node> typed_query::words() const {
  std::vector<query_node> out;
  out.reserve(words_.size());
  for (const auto& w : words_)
    out.push_back(node_of(w));
  return out;
}

bool typed_query::is_stop_word(const typed_token& one) const {
  return analyzer_.is_stop_word(name_of(one));
}

bool typed_query::makes_partial_match(const word& w) const {
  if (w.is_stop_word) return false;
  const bool says_little = w.unfinished && (w.spelling.size() < telling_beginning_bytes_min ||
                                            analyzer_.begins_stop_word(w.spelling));
  return !says_little ||
         std::ranges::all_of(words_, [](const word& one) { return one.is_stop_word || one.unfinished; });
}

std::vector<query_node> typed_query::content_words() const {
  std::vector<query_node> out;
  for (const auto& w : words_)
    if (makes_partial_match(w)) out.push_back(node_of(w));
  return out;
}

std::vector<query_node> typed_query::telling_words() const {
  const auto is_common = [&](const query_node& n) {
    return n.tag == type::word && index_.is_common(n.text, view_);
  };
  std::vector<query_node> out;
  for (auto w : words_) {
    if (!makes_partial_match(w)) continue;
    if (!w.unfinished && is_common(w.node.tag == type::synonyms ? w.node.children.front() : w.node)) continue;
    if (!w.unfinished && w.node.tag == type::synonyms) std::erase_if(w.node.children, is_common);
    out.push_back(node_of(w));
  }
  return out;
}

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
