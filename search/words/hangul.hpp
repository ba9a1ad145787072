#pragma once

// Korean is typed letter by letter, and each letter changes the last syllable: ㅎ, 하, 한, 한ㄱ, 한구, 한국.

#include <string>
#include <string_view>
#include <vector>

namespace troupe::search {

/// Returns what typing further letters can turn a folded word into, such as 한 for 하, and 하나 for 한. Texts
/// that merely append to the word are left out. The list is ascending, has about 600 entries at most, and
/// none is a prefix of another. It is empty unless the word ends with Hangul.
std::vector<std::string> hangul_continuations(std::string_view word);

} // namespace troupe::search
