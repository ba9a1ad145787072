#pragma once

// Conditions on one element, such as `comments.{author=ada internal=true}`. The index does not know which
// facts of a document belong together, so it only proposes candidates. Their elements then become the
// documents of a small index, in which the condition means just what it does elsewhere.

#include "search/text/index_view.hpp"

namespace troupe::search {

/// Returns the live slots that have an element which meets the condition of this node, and that are in
/// `among` unless it is null. Of `ask`, it takes the searched fields and the analyzer, and adds to the steps.
slot_set element_matches(const index_view& view, const query_node& element, const text_request& ask,
                         const slot_set* among);

} // namespace troupe::search
