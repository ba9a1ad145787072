#pragma once

// Korean is typed letter by letter, and each letter changes the last syllable: ㅎ, 하, 한, 한ㄱ, 한구, 한국.

#include <string>
#include <string_view>
#include <vector>

namespace troupe::search {

/// What further letters can make of a folded word: 한 of 하, and 하나 of 한. Ascending, about 600 at most,
/// and none begins another one. Empty unless the word ends with Hangul.
std::vector<std::string> hangul_continuations(std::string_view word);

} // namespace troupe::search
