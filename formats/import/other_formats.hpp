#pragma once

// Text that has commas, and still is no table.

#include "base/result.hpp"

#include <optional>
#include <string_view>

namespace troupe::importer {

/// Such as "Markdown" for ".md".
std::optional<std::string_view> other_format_by_extension(std::string_view extension);
/// `head`: the first lines.
std::optional<std::string_view> other_format_by_content(std::string_view head);

/// Whether a space follows each delimiter, and the lines are uneven, are sentences, or follow a heading.
bool has_punctuation_of_prose(std::string_view head, char delimiter, bool is_even);

/// Says how to store such a file.
error not_a_table(std::string_view what);

} // namespace troupe::importer
