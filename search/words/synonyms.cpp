#include "search/words/synonyms.hpp"

#include "base/utf8.hpp"
#include "search/documents/allocation.hpp"
#include "search/documents/varint.hpp"
#include "search/words/query_leaf.hpp"

#include <algorithm>
#include <utility>

namespace troupe::search {

namespace {

using type = query_node::type;

constexpr std::string_view arrow = "=>";

/// The terms of a word or phrase, separated by spaces.
std::string terms_of(const query_node& n) {
  if (n.tag == type::word) return n.text;
  std::string out;
  for (const auto& term : n.terms)
    out += (out.empty() ? "" : " ") + term;
  return out;
}

/// What was typed, without synonyms that were added to it.
const query_node& typed_in(const query_node& n) {
  return n.tag == type::synonyms ? n.children.front() : n;
}

bool may_have_synonyms(const query_node& n) {
  const auto tag = typed_in(n).tag;
  return (tag == type::word || tag == type::phrase) && !n.negated && !n.quoted;
}

void add(query_node& word, query_node synonym, std::size_t& left) {
  if (word.tag != type::synonyms) {
    query_node both;
    both.tag = type::synonyms;
    both.field = word.field;
    both.text = word.text;
    both.begin = word.begin;
    both.end = word.end;
    both.children.push_back(std::move(word));
    word = std::move(both);
  }
  const auto is_same = [&](const query_node& n) {
    return n.text == synonym.text && n.terms == synonym.terms;
  };
  if (std::ranges::any_of(word.children, is_same)) return;
  synonym.field = word.field;
  synonym.begin = word.begin;
  synonym.end = word.end;
  word.children.push_back(std::move(synonym));
  --left;
}

std::string too_many() {
  return "a word has more than " + std::to_string(synonyms_of_word_max) + " synonyms";
}

} // namespace

synonyms::synonyms(std::string_view text, analyzer& words) {
  read_lines(text, words);
  std::ranges::stable_sort(typed_, {}, [this](std::uint32_t begin) { return terms_at(begin); });
  packed_.shrink_to_fit();
  rules_.shrink_to_fit();
  typed_.shrink_to_fit();
  for (const auto& problem : problems_)
    problem_bytes_ += allocated_bytes(problem.detail.size() + 1);
}

std::size_t synonyms::memory_bytes() const {
  return capacity_bytes(packed_) + capacity_bytes(rules_) + capacity_bytes(typed_) +
         capacity_bytes(problems_) + problem_bytes_;
}

void synonyms::read_lines(std::string_view text, analyzer& words) {
  synonym_counts counts;
  if (text.starts_with("\xEF\xBB\xBF")) text.remove_prefix(3);
  // Old programs for the Mac end lines with a carriage return alone.
  const char line_end = text.find('\n') == std::string_view::npos ? '\r' : '\n';
  std::size_t number = 1;
  for (std::size_t at = 0; at < text.size(); ++number) {
    const auto end = std::min(text.find(line_end, at), text.size());
    if (end > synonyms_bytes_max || number > synonym_lines_max) {
      problems_.push_back({number, "this and all further lines are beyond the limit of " +
                                       std::to_string(synonym_lines_max) + " lines and " +
                                       std::to_string(synonyms_bytes_max) + " bytes"});
      const auto rest = text.substr(at, text.size() - at - 1); // the last line need not have an end
      dropped_lines_ += 1 + static_cast<std::size_t>(std::ranges::count(rest, line_end));
      return;
    }
    if (auto wrong = read_line(text.substr(at, end - at), words, counts); !wrong.empty())
      problems_.push_back({number, std::move(wrong)});
    dropped_lines_ = problems_.size();
    at = end + 1;
  }
}

/// Reads words and phrases with commas between them. Surplus commas, as spreadsheets add them, do not matter.
std::string synonyms::read_list(std::string_view list, analyzer& words, group& out) {
  std::vector<token> tokens;
  group by_second_terms;
  for (std::size_t at = 0; at <= list.size();) {
    const auto end = std::min(list.find(',', at), list.size());
    const auto item = list.substr(at, end - at);
    at = end + 1;
    if (item.find_first_not_of(" \t\r") == std::string_view::npos) continue;
    words.analyze_query(item, tokens);
    if (tokens.empty()) words.analyze(item, tokens); // stop words only
    if (tokens.empty()) return "a word is missing beside a comma or =>";
    if (tokens.size() > synonym_phrase_max)
      return "a phrase has more than " + std::to_string(synonym_phrase_max) + " words";
    if (out.size() > synonyms_of_word_max) return too_many();
    auto& last = out.emplace_back();
    set_terms(last.node, tokens);
    last.terms = terms_of(last.node);
    const auto has_second_term = [](const token& t) { return !t.second_term.empty(); };
    if (std::ranges::none_of(tokens, has_second_term)) continue;
    for (auto& t : tokens)
      if (has_second_term(t)) t.term = std::exchange(t.second_term, {});
    auto& other = by_second_terms.emplace_back();
    set_terms(other.node, tokens);
    other.terms = terms_of(other.node);
  }
  // They must not take a long rule beyond the limit.
  if (out.size() + by_second_terms.size() <= synonyms_of_word_max / 2)
    out.insert(out.end(), by_second_terms.begin(), by_second_terms.end());
  return out.empty() ? "a word is missing beside a comma or =>" : "";
}

std::string synonyms::read_line(std::string_view line, analyzer& words, synonym_counts& counts) {
  const auto first = line.find_first_not_of(" \t\r,;");
  if (first == std::string_view::npos || line[first] == '#') return {};
  if (!is_utf8(line) || line.find('\0') != std::string_view::npos)
    return "it is not UTF-8; save the list as UTF-8";
  const auto middle = line.find(arrow);
  const bool one_way = middle != std::string_view::npos;
  if (one_way && line.find(arrow, middle + 1) != std::string_view::npos) return "there is more than one =>";
  // Spreadsheets also save with semicolons or tabs. Such a line could not be a rule otherwise.
  std::string with_commas;
  if (!one_way && line.find(',') == std::string_view::npos) {
    with_commas = line;
    std::ranges::replace_if(
        with_commas, [](char c) { return c == ';' || c == '\t'; }, ',');
    line = with_commas;
  }
  group typed, meant;
  if (auto wrong = read_list(line.substr(0, middle), words, typed); !wrong.empty()) return wrong;
  if (!one_way)
    meant = typed;
  else if (auto wrong = read_list(line.substr(middle + arrow.size()), words, meant); !wrong.empty())
    return wrong;

  const auto count_others = [](const group& of, std::string_view terms) {
    return static_cast<std::size_t>(
        std::ranges::count_if(of, [&](const entry& e) { return e.terms != terms; }));
  };
  std::erase_if(typed, [&](const entry& e) { return count_others(meant, e.terms) == 0; });
  if (typed.empty()) return "it names no synonym: write \"one, other\" or \"typed => meant\"";
  for (const auto& each : typed) {
    const auto known = counts.find(each.terms);
    if (count_others(meant, each.terms) + (known == counts.end() ? 0 : known->second) > synonyms_of_word_max)
      return too_many();
  }
  for (const auto& each : typed)
    counts[each.terms] += count_others(meant, each.terms);
  rules_.push_back(static_cast<std::uint32_t>(packed_.size()));
  append_varint(packed_, meant.size());
  for (const auto& each : meant)
    if (const auto begin = pack(each); !one_way) typed_.push_back(begin);
  if (one_way)
    for (const auto& each : typed)
      typed_.push_back(pack(each));
  return {};
}

std::uint32_t synonyms::pack(const entry& e) {
  const auto begin = static_cast<std::uint32_t>(packed_.size());
  const bool is_phrase = e.node.tag == type::phrase;
  append_varint(packed_, e.terms.size() * 2 + (is_phrase ? 1 : 0));
  packed_.insert(packed_.end(), e.terms.begin(), e.terms.end());
  if (is_phrase) append_varint(packed_, e.node.terms.size());
  for (std::size_t i = 0; is_phrase && i < e.node.terms.size(); ++i) {
    append_varint(packed_, e.node.terms[i].size()); // folding may have put spaces into a term
    append_varint(packed_, e.node.positions[i]);
  }
  return begin;
}

synonyms::entry synonyms::unpack(const std::uint8_t*& at) {
  const auto head = read_varint(at);
  entry e{{}, std::string(reinterpret_cast<const char*>(at), head / 2)};
  at += e.terms.size();
  if (head % 2 == 0) {
    e.node.tag = type::word;
    e.node.text = e.terms;
    return e;
  }
  e.node.tag = type::phrase;
  std::size_t begin = 0;
  for (auto count = read_varint(at); count > 0; --count) {
    begin += e.node.terms.emplace_back(e.terms.substr(begin, read_varint(at))).size() + 1;
    e.node.positions.push_back(static_cast<std::uint32_t>(read_varint(at)));
  }
  return e;
}

std::string_view synonyms::terms_at(std::uint32_t begin) const {
  const auto* at = &packed_[begin];
  const auto size = read_varint(at) / 2;
  return {reinterpret_cast<const char*>(at), size};
}

synonyms::group synonyms::meant_by(std::string_view terms) const {
  group meant;
  auto next =
      std::ranges::lower_bound(typed_, terms, {}, [this](std::uint32_t begin) { return terms_at(begin); });
  for (; next != typed_.end() && terms_at(*next) == terms; ++next) {
    const auto* at = &packed_[*std::prev(std::ranges::upper_bound(rules_, *next))];
    for (auto count = read_varint(at); count > 0; --count)
      if (auto each = unpack(at); each.terms != terms) meant.push_back(std::move(each));
  }
  return meant;
}

std::vector<std::string> synonyms::typed_terms_from(std::string_view beginning, std::size_t most) const {
  std::vector<std::string> found;
  auto next = std::ranges::lower_bound(typed_, beginning, {},
                                       [this](std::uint32_t begin) { return terms_at(begin); });
  for (; most > 0 && next != typed_.end() && terms_at(*next).starts_with(beginning); ++next, --most)
    if (terms_at(*next).find(' ') == std::string_view::npos) found.emplace_back(terms_at(*next));
  return found;
}

void synonyms::add_to(std::vector<query_node>& words) const {
  auto left = synonyms_in_query_max;
  add_to_run(words, left);
}

void synonyms::add_to(query_node& query) const {
  auto left = synonyms_in_query_max;
  add_to_tree(query, left);
}

void synonyms::add_to_tree(query_node& query, std::size_t& left) const {
  if (query.negated || query.tag == type::synonyms) return;
  if (query.children.empty()) return add_to_run({&query, 1}, left);
  if (query.tag == type::all_of) add_to_run(query.children, left);
  for (auto& child : query.children)
    add_to_tree(child, left);
}

void synonyms::add_to_run(std::span<query_node> words, std::size_t& left) const {
  for (std::size_t first = 0; first < words.size(); ++first) {
    std::string terms;
    const auto end = std::min(words.size(), first + synonym_phrase_max);
    for (auto last = first; last < end; ++last) {
      if (!may_have_synonyms(words[last]) || words[last].field != words[first].field) break;
      terms += (last == first ? "" : " ") + terms_of(typed_in(words[last]));
      for (const auto& each : meant_by(terms)) {
        if (left < last - first + 1) return; // all of these words need it
        for (auto& word : words.subspan(first, last - first + 1))
          add(word, each.node, left);
      }
    }
  }
}

} // namespace troupe::search
