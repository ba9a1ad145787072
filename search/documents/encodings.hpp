#pragma once

// Guesses whether bytes are text in another encoding than UTF-8. When in doubt they are binary data: a
// wrong warning would come with each of an application's hashes or packed records.

#include <string_view>

namespace troupe::search {

/// Returns whether the bytes look like UTF-16: they have no control character other than white space, and
/// either a byte order mark or mostly lower-case ASCII letters, white space and common punctuation. Reads at
/// most 1 KiB.
bool looks_like_utf16(std::string_view bytes);
/// Returns whether the bytes look like text in Latin-1, Windows-1251, GBK or another encoding that extends
/// ASCII. Returns false for valid UTF-8, and as soon as it meets a control character other than white space.
bool looks_like_legacy_text(std::string_view bytes);

} // namespace troupe::search
