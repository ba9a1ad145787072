// Hits in the order of fields.

#include "command/sort_text.hpp"
#include "search/engine/engine_impl.hpp"
#include "search/text/known_fields.hpp"
#include "search/text/sort_column.hpp"

#include <algorithm>
#include <numeric>

namespace troupe::search {

std::optional<search_result> engine::impl::choose_order(plan& p) const {
  const known_fields known{text->inverted(), p.view};
  if (const auto& literal = p.request.literal_sort; literal && known.contains(literal->field)) {
    p.order = {*literal};
    return std::nullopt;
  }
  p.order = sort_keys_of(p.request);
  for (const auto& key : p.order) {
    const auto sign = key.field.find_first_of(": ;|=");
    if (sign == std::string::npos || sign == 0 || known.contains(key.field)) continue;
    if (known.contains(key.field.substr(0, sign)) && known.nearest(key.field).empty())
      return bad_search("sort", "a field is followed by :asc, :desc or a comma, as in price:desc,name");
  }
  return std::nullopt;
}

bool engine::impl::plan::has_scores() const {
  return order.empty() || std::ranges::any_of(order, [](auto& key) { return key.field == sort_by_score; });
}

std::vector<engine::impl::ranked> engine::impl::sorted_hits(const plan& p, std::size_t depth,
                                                            std::uint64_t& total) const {
  const auto found = text->matches(text_part(p, 0));
  total = found.size();
  std::vector<doc_id> matches;
  matches.reserve(found.size());
  found.each([&](doc_id d) { matches.push_back(d); });
  std::vector<scored_doc> scores;
  if (p.has_scores()) scores = text->search(text_part(p, matches.size())).hits;
  std::ranges::sort(scores, {}, &scored_doc::doc);

  std::vector<sort_column> columns;
  columns.reserve(p.order.size()); // a column must stay in its place
  for (const auto& key : p.order) {
    auto& column = columns.emplace_back(matches, key.descending);
    if (key.field == sort_by_score) {
      for (const auto& one : scores)
        column.add_number(one.doc, one.score);
    } else if (key.field == sort_by_revision) {
      for (const auto d : matches)
        column.add_number(d, static_cast<double>(docs.at(d).mod_revision.value));
    } else {
      text->fill(column, key.field, found);
    }
  }

  std::vector<std::uint32_t> places(matches.size());
  std::iota(places.begin(), places.end(), 0U);
  std::vector<ranked> hits(std::min(depth, places.size()));
  // The key decides last, so that pages neither repeat nor skip a hit.
  std::partial_sort(places.begin(), places.begin() + static_cast<std::ptrdiff_t>(hits.size()), places.end(),
                    [&](std::uint32_t a, std::uint32_t b) {
                      for (const auto& column : columns)
                        if (const auto order = column.compare(a, b); std::is_neq(order))
                          return std::is_lt(order);
                      return docs.at(matches[a]).key < docs.at(matches[b]).key;
                    });
  for (std::size_t i = 0; i < hits.size(); ++i) {
    hits[i].doc = matches[places[i]];
    if (!scores.empty()) hits[i].score = hits[i].text_score = scores[places[i]].score;
  }
  return hits;
}

} // namespace troupe::search
