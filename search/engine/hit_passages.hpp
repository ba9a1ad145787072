#pragma once

// Computes search_hit::passages in two steps. Only hits that are sent need the second, which adds the texts.

#include "search/engine/fusion.hpp"

namespace troupe::search {

/// Returns the document's best passages for the query, best first, at most search_request::passages. They
/// lack field and text, and their offsets refer to embeddable_text(). `scale` is null except in a hybrid
/// search, where the words of the query count for the order too. Returns none in a text search, and if the
/// document has no vectors.
std::vector<search_passage> best_passages(const search_plan& p, doc_id d, const meaning_scale* scale);

/// Returns these passages with their texts, each cut into one piece for each field that it covers. Offsets
/// then refer to the strings of the field, joined by embedded_separator. `parts` comes from
/// embeddable_parts(). A passage that covers none of them is returned without text. The list ends before it
/// would exceed limits::search_answer_bytes_max.
std::vector<search_passage> passages_with_text(std::span<const search_passage> best,
                                               std::vector<text_part> parts);

} // namespace troupe::search
