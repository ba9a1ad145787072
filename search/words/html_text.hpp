#pragma once

#include <string>
#include <string_view>

namespace troupe::search {

/// What a browser would show of HTML: without tags, comments, scripts and styles, with references decoded and
/// white space collapsed. Tags other than those of inline elements separate words. Takes any UTF-8, in time
/// proportional to its length.
///
/// `sets_apart`: so do those that a reader sees as a boundary, as in warranty<sup>2</sup>.
std::string text_of_html(std::string_view html, bool sets_apart = true);

} // namespace troupe::search
