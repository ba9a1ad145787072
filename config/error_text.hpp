#pragma once

// Helpers for error messages.

#include "base/result.hpp"

#include <cstddef>
#include <span>
#include <string>
#include <string_view>

namespace troupe::config {

/// errc::invalid_argument with this detail.
error invalid(std::string detail);

/// At most `shown` bytes of the text, with '?' for control characters, so that an error message stays on one
/// line whatever the input contains.
std::string printable(std::string_view text, std::size_t shown = 200);

/// At most 60 bytes of the text, printable, in double quotes.
std::string in_quotes(std::string_view text);

/// The known word of which `word` is probably a misspelling, or nothing. Counts insertions, deletions,
/// replacements and swaps of neighbours; '-', '_' and case do not matter.
std::string_view nearest(std::string_view word, std::span<const std::string_view> known);

} // namespace troupe::config
