#pragma once

// search_hit::passages, in two steps. Only the second reads the value, and only hits that are sent need it.

#include "search/engine/search_context.hpp"

namespace troupe::search {

/// Without field and text; their offsets are those in embeddable_text().
std::vector<search_passage> best_passages(const search_context& c, doc_id d);

/// Cuts each of those into one piece for each field that it covers. `parts`: see embeddable_parts().
std::vector<search_passage> passages_with_text(std::span<const search_passage> best,
                                               std::vector<text_part> parts);

} // namespace troupe::search
