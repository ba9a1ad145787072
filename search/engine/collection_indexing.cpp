#include "search/engine/collection_indexing.hpp"

#include "command/ranking_options.hpp"
#include "search/engine/chosen_fields.hpp"
#include "search/engine/engine_indexes.hpp"
#include "search/words/query_lexer.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

std::vector<std::string> in_order(std::vector<std::string> names) {
  std::ranges::sort(names);
  return names;
}

/// Whether its condition has more than comparisons.
bool may_ask_for_words(const std::string& boost) {
  const auto split = split_filter(read_boost(boost).value().condition);
  const auto* all = std::get_if<std::vector<lexeme>>(&split);
  const auto count = [&](lexeme::type tag) { return std::ranges::count(*all, tag, &lexeme::tag); };
  return all != nullptr &&
         count(lexeme::type::word) + count(lexeme::type::quoted) > 2 * count(lexeme::type::compare);
}

text_use text_use_of(const collection_settings& own, const engine_settings& node) {
  if (node.text || !own.embed || (own.rules.empty() && own.boosts.empty() && !own.tie_break))
    return text_use::searches;
  return std::ranges::any_of(own.boosts, may_ask_for_words) ? text_use::ranking_by_words : text_use::ranking;
}

} // namespace

engine_settings engine_settings_for(const collection_settings& own, const engine_settings& node) {
  auto settings = node;
  settings.scope.synonyms_key.clear();
  settings.use = text_use_of(own, node);
  if (settings.use != text_use::searches) settings.text.emplace().words = settings.rule_words;
  if (settings.text && !own.language.empty()) settings.text->words.language = own.language;
  settings.searched = searched_names(own);
  settings.embedded = own.embedded_fields;
  settings.html = html_fields(own);
  settings.infix = infix_names(own);
  settings.geo = in_order(own.geo);
  return settings;
}

bool indexed_alike(const collection& a, const collection& b) {
  if (&a == &b) return true;
  if (a.settings.prefix != b.settings.prefix || a.settings.index != b.settings.index) return false;
  return !a.settings.index ||
         (a.embedded_since == b.embedded_since && a.settings.language == b.settings.language &&
          searched_names(a.settings) == searched_names(b.settings) &&
          html_fields(a.settings) == html_fields(b.settings) &&
          in_order(a.settings.geo) == in_order(b.settings.geo));
}

bool is_enough_for(const collection_settings& own, const engine& built, const engine_settings& node) {
  const auto& has = built.indexes().settings;
  return has.use == text_use_of(own, node) && (!has.text || has.infix == infix_names(own));
}

} // namespace troupe::search
