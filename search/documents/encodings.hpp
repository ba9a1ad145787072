#pragma once

// Guesses whether bytes are text in another encoding than UTF-8. When in doubt they are binary data: a
// wrong warning would come with each of an application's hashes or packed records.

#include <string_view>

namespace troupe::search {

/// With a byte order mark, or ASCII without one. Reads at most 1 KiB.
bool looks_like_utf16(std::string_view bytes);
/// Latin-1, Windows-1251, GBK and others that extend ASCII. Stops at the first control character.
bool looks_like_legacy_text(std::string_view bytes);

} // namespace troupe::search
