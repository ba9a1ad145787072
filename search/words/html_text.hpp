#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace troupe::search {

/// The versions of the rules for turning HTML into text. Each includes those before it. Stored passages are
/// offsets into the text that was embedded, so that text has to keep the rules with which it was made.
enum class html_rules : std::uint8_t {
  plain,      ///< Tags other than those of inline elements separate words.
  boundaries, ///< So do inline tags that a reader sees as a boundary, as in warranty<sup>2</sup>.
  ruby,       ///< Text with ruby annotations stays in one piece; the readings follow its paragraph.
};

/// Returns the text without tags, comments, scripts, styles and templates, with character references decoded
/// and ASCII white space collapsed. The title is kept, and so is text that CSS or an attribute hides. Accepts
/// any UTF-8, in time proportional to its length.
std::string text_of_html(std::string_view html, html_rules rules = html_rules::ruby);

} // namespace troupe::search
