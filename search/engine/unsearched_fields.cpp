#include "search/engine/unsearched_fields.hpp"

#include "command/check_search.hpp"
#include "command/facet_text.hpp"
#include "search/engine/chosen_fields.hpp"
#include "search/words/query_lexer.hpp"

#include <algorithm>

namespace troupe::search {

namespace {

/// Returns the names of the fields in which the text looks for words.
std::vector<lexeme> fields_with_words(std::string_view text, bool is_filter) {
  filter_usage usage;
  const auto split = is_filter ? split_filter(text, &usage) : split_query(text);
  const auto* all = std::get_if<std::vector<lexeme>>(&split);
  std::vector<lexeme> names;
  for (std::size_t i = 1; all != nullptr && i + 1 < all->size(); ++i) {
    const auto& name = (*all)[i - 1];
    const bool asks_for_presence = name.tag == lexeme::type::word && name.text == "has";
    // An implied word, as in `new:true`, comes with a comparison, which needs no index of words.
    if ((*all)[i].tag == lexeme::type::colon && !asks_for_presence && !(*all)[i + 1].implied)
      names.push_back(name);
  }
  return names;
}

std::optional<query_problem> first_unsearched_field(std::string_view text, bool is_filter,
                                                    const collection_table& collections,
                                                    const key_ranges& keys) {
  if (collections.empty() || text.find(':') == text.npos) return std::nullopt;
  auto choosy = collections.overlapping(keys);
  std::erase_if(choosy,
                [](const collection* one) { return !one->settings.index || one->settings.fields.empty(); });
  if (choosy.empty()) return std::nullopt;
  const auto names = fields_with_words(text, is_filter);
  if (names.empty()) return std::nullopt;
  for (const auto* one : choosy) {
    const auto searched = searched_names(one->settings);
    for (const auto& name : names)
      if (!std::ranges::binary_search(searched, name.text))
        return query_problem{"The collection " + one->name + " does not search the words of " +
                                 quoted_key(name.text) + ". Write " + filter_text(name.text, {"VALUE"}) +
                                 " to compare the whole value, or add it to the collection's fields.",
                             name.begin, name.end};
  }
  return std::nullopt;
}

} // namespace

std::optional<query_problem> unsearched_field_in_filter(std::string_view filter,
                                                        const collection_table& collections,
                                                        const key_ranges& keys) {
  return first_unsearched_field(filter, true, collections, keys);
}

std::optional<search_result> unsearched_field_in(const search_request& request,
                                                 const collection_table& collections,
                                                 const key_ranges& keys) {
  if (const auto wrong = unsearched_field_in_filter(request.filter, collections, keys))
    return bad_search("filter", wrong->detail, wrong->begin, wrong->end);
  if (request.syntax != search_syntax::query || request.mode == search_mode::semantic) return std::nullopt;
  if (const auto wrong = first_unsearched_field(request.query, false, collections, keys))
    return bad_search("q", wrong->detail, wrong->begin, wrong->end);
  return std::nullopt;
}

} // namespace troupe::search
