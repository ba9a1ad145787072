#include "search/engine/query_rules.hpp"

#include "base/ascii.hpp"

namespace troupe::search {

namespace {

/// With a line feed before and after each term.
std::string delimited_terms(std::string_view text, analyzer& words, bool by_second_terms = false) {
  std::vector<token> tokens;
  words.analyze(text, tokens);
  std::string out = "\n";
  for (const auto& t : tokens)
    out.append(by_second_terms && !t.second_term.empty() ? t.second_term : t.term) += '\n';
  return out;
}

/// That is not a search without words: it finds nothing.
bool is_mere_punctuation(std::string_view text, std::string_view terms) {
  const auto bare = ascii::trimmed(text);
  return terms == "\n" && !bare.empty() && bare != "*";
}

} // namespace

query_rules::query_rules(std::span<const query_rule> rules, analyzer& words) : rules_(rules) {
  for (const auto& rule : rules)
    for (const bool by_second_terms : {false, true})
      terms_.push_back(delimited_terms(rule.query, words, by_second_terms));
}

bool query_rules::never_applies(std::size_t rule) const {
  return is_mere_punctuation(rules_[rule].query, terms_[2 * rule]);
}

query_rules::effect query_rules::effect_on(std::string_view query, analyzer& words) const {
  const std::string typed[]{delimited_terms(query, words), delimited_terms(query, words, true)};
  effect out;
  if (is_mere_punctuation(query, typed[0])) return out;
  for (std::size_t i = 0; i < rules_.size(); ++i) {
    const auto& rule = rules_[i];
    const auto fits = [&](std::size_t way) {
      const auto& terms = terms_[2 * i + way];
      return rule.contains ? typed[way].find(terms) != std::string::npos : typed[way] == terms;
    };
    if ((!fits(0) && !fits(1)) || never_applies(i)) continue;
    out.pinned.insert(out.pinned.end(), rule.pin.begin(), rule.pin.end());
    out.hidden.insert(out.hidden.end(), rule.hide.begin(), rule.hide.end());
  }
  return out;
}

} // namespace troupe::search
