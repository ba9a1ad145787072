#pragma once

#include <string>
#include <string_view>

namespace troupe::search {

/// What a browser would show of HTML: without tags, comments, scripts and styles, with references decoded and
/// white space collapsed. Tags other than those of inline elements separate words. Takes any UTF-8, in time
/// proportional to its length.
std::string text_of_html(std::string_view html);

} // namespace troupe::search
