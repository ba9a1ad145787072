#include "formats/json/guesses.hpp"

#include "config/error_text.hpp"

#include <algorithm>

namespace troupe::net {

namespace {

struct guessed_name {
  std::string_view theirs; ///< A space surrounds each of these names.
  std::string_view ours;
  std::string_view difference = {};
};

/// A row counts only where its own name is allowed.
constexpr guessed_name guessed_names[]{
    {" query search text term ", "q"},
    {" hitsPerPage per_page page_size size count k top_k ", "limit"},
    {" page from skip ", "offset", "It counts the hits to skip"},
    {" filters filter_by where ", "filter"},
    {" sort_by order_by order ", "sort"},
    {" facet facet_by ", "facets"},
    {" attributesToRetrieve include_fields _source ", "select"},
    {" attributesToSearchOn searchableAttributes query_by ", "fields"},
    {" attributesToHighlight highlight_fields ", "highlights", "It is true, false or html"},
    {" hybrid semantic semanticRatio ", "mode", "It is text, semantic or hybrid"},
    {" index indexUid ", "collection"},
    {" queries ", "searches"},
    {" documents docs records entries puts ", "items"},
    {" id ", "key"},
    {" primaryKey ", "key_field"},
    {" ex px EX PX TTL expire expires expires_in expiry ", "ttl", "It has a unit, as in 60s"},
    {" pattern match recursive recurse ", "prefix", "It is the beginning of the keys, without *"},
    {" range_end ", "end"},
    {" rev ", "revision"},
    {" rev revision start_revision ", "from_revision"},
    {" prev_kv ", "previous"},
    {" username ", "user"},
};

} // namespace

std::string advice_for_name(std::string_view name, std::span<const std::string_view> known) {
  if (known.empty()) return "; none is allowed";
  const auto ask = [](std::string_view meant) { return "; did you mean " + config::in_quotes(meant) + "?"; };
  const auto word = " " + std::string{name} + " ";
  for (const auto& [theirs, ours, difference] : guessed_names)
    if (theirs.find(word) != std::string_view::npos && std::ranges::count(known, ours) > 0)
      return ask(ours).append(difference.empty() ? "" : " ").append(difference);
  // Any two short names are only a typo apart.
  const auto near = name.size() > 2 ? config::nearest(name, known) : "";
  return near.empty() ? "; allowed are " + quoted_names(known) : ask(near);
}

std::string quoted_names(std::span<const std::string_view> names) {
  std::string text;
  for (const auto name : names)
    text.append(text.empty() ? "" : ", ").append(config::in_quotes(name));
  return text;
}

} // namespace troupe::net
