#include "formats/json/guesses.hpp"

#include "config/error_text.hpp"

#include <algorithm>
#include <utility>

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

/// These rows name a way other than a parameter. `ours` is a name that only the routes in question allow.
constexpr guessed_name guessed_ways[]{
    {" nx NX if_absent if_not_exists prevExist ", "embed",
     "to write only a new key, PUT it with the header If-None-Match: *"},
    {" cas xx if_revision revision version prevIndex prevValue ", "embed",
     R"(to compare and set, PUT with the header If-Match: "REVISION")"},
    {" keys ", "keys_only",
     R"(read several keys with POST /v1/txn and {"success": [{"get": {"key": KEY}}]})"},
    {" watch wait ", "vector_format",
     "follow changes with GET /v1/watch?key=KEY or GET /v1/watch?prefix=PREFIX"},
    {" prefix recursive recurse ", "vector_format", "read many keys with GET /v1/kv?prefix=PREFIX"},
    {" prefix recursive recurse ", "previous", "many keys are at /v1/kv?prefix=PREFIX"},
    {" filterableAttributes sortableAttributes ", "language",
     "leave it out: all fields can be filtered and sorted"},
    {" name uid primaryKey ", "language",
     "leave it out: the name is in the path, and each document has its key"},
};

/// Returns an empty string if there is no guess.
std::string guess_for_name(const std::string& name, std::span<const std::string_view> known) {
  const auto fits = [&, word = " " + name + " "](const guessed_name& row) {
    return row.theirs.find(word) != std::string_view::npos && std::ranges::count(known, row.ours) > 0;
  };
  const auto ask = [](std::string_view meant) { return "did you mean " + config::in_quotes(meant) + "?"; };
  for (const auto& row : guessed_names)
    if (fits(row)) return ask(row.ours).append(row.difference.empty() ? "" : " ").append(row.difference);
  for (const auto& row : guessed_ways)
    if (fits(row)) return std::string{row.difference};
  // Any two short names are only a typo apart.
  const auto near = name.size() > 2 ? config::nearest(name, known) : "";
  return near.empty() ? "" : ask(near);
}

} // namespace

std::string advice_for_names(std::span<const std::string> given, std::span<const std::string_view> known) {
  constexpr std::size_t names_max = 8;
  if (known.empty()) return "; none is allowed";
  std::string text;
  std::size_t count = 0;
  bool listed = false;
  for (const auto& name : given) {
    if (std::ranges::count(known, name) > 0) continue;
    if (count > 0)
      text.append(text.ends_with('?') ? " " : ". ").append(config::in_quotes(name)).append(" is unknown too");
    if (const auto guess = guess_for_name(name, known); !guess.empty())
      text += "; " + guess;
    else if (!std::exchange(listed, true))
      text += "; allowed are " + quoted_names(known);
    if (++count == names_max) break;
  }
  return text;
}

std::string quoted_names(std::span<const std::string_view> names) {
  std::string text;
  for (const auto name : names)
    text.append(text.empty() ? "" : ", ").append(config::in_quotes(name));
  return text;
}

} // namespace troupe::net
