#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace troupe::search {

/// Stored passages are offsets into the text that was embedded, so that text keeps the rules that it had.
/// Each of these includes those before it.
enum class html_rules : std::uint8_t {
  plain,      ///< Tags other than those of inline elements separate words.
  boundaries, ///< So do those that a reader sees as a boundary, as in warranty<sup>2</sup>.
  ruby,       ///< Text with ruby stays in one piece, and its readings follow its paragraph.
};

/// What a browser would show of HTML: without tags, comments, scripts and styles, with references decoded and
/// white space collapsed. Takes any UTF-8, in time proportional to its length.
std::string text_of_html(std::string_view html, html_rules rules = html_rules::ruby);

} // namespace troupe::search
