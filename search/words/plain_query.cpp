#include "search/words/plain_query.hpp"

#include "command/limits.hpp"
#include "search/words/query_leaf.hpp"

#include <absl/container/flat_hash_map.h>

#include <span>
#include <utility>

namespace troupe::search {

namespace {

/// Of a text without spaces. Longer ones are several phrases: a pasted sentence need not be found as a whole.
constexpr std::size_t phrase_words_max = 8;

/// Words that follow each other without anything between them.
query_node leaf_of(std::span<const token> tokens) {
  query_node node;
  node.begin = tokens.front().begin;
  node.end = tokens.back().end;
  set_terms(node, tokens);
  return node;
}

} // namespace

plain_query read_plain(std::string_view text, analyzer& words) {
  plain_query out;
  std::vector<token> tokens;
  text = text.substr(0, limits::search_query_bytes_max);
  words.analyze(text, tokens);
  for (const auto& t : tokens)
    out.tokens.push_back({std::string{t.word}, std::string{t.term}, t.begin, t.end});
  words.analyze_query(text, tokens);
  if (tokens.empty()) words.analyze(text, tokens); // stop words only
  absl::flat_hash_map<std::pair<std::string, std::vector<std::string>>, std::size_t> places;
  for (std::size_t i = 0; i < tokens.size();) {
    auto end = i + 1;
    while (end < tokens.size() && end - i < phrase_words_max && tokens[end].begin == tokens[end - 1].end)
      ++end;
    auto node = leaf_of({tokens.data() + i, end - i});
    const auto [place, is_new] = places.try_emplace(std::pair{node.text, node.terms}, out.words.size());
    if (is_new) {
      out.spellings.emplace_back(node.tag == query_node::type::word ? tokens[i].word : std::string_view{});
      out.words.push_back(std::move(node));
    } else {
      ++out.words[place->second].weight;
    }
    i = end;
  }
  // A word that was typed before has its place there, and is complete.
  out.ends_with_word =
      !tokens.empty() && tokens.back().end == text.size() && out.words.back().end == tokens.back().end;
  return out;
}

} // namespace troupe::search
