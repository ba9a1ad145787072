#pragma once

// search_hit::passages, in two steps. Only hits that are sent need the second, which adds the texts.

#include "search/engine/fusion.hpp"

namespace troupe::search {

/// Without field and text; their offsets are those in embeddable_text(). With the `scale` of a hybrid search,
/// the words of the query count too.
std::vector<search_passage> best_passages(const search_plan& p, doc_id d, const meaning_scale* scale);

/// Cuts each of those into one piece for each field that it covers. `parts`: see embeddable_parts().
std::vector<search_passage> passages_with_text(std::span<const search_passage> best,
                                               std::vector<text_part> parts);

} // namespace troupe::search
