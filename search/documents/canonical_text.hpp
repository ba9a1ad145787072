#pragma once

#include <string>
#include <string_view>

namespace troupe::search {

/// NFC makes a text at most so many times shorter.
inline constexpr std::size_t nfc_shrinkage_max = 3;

/// Returns a UTF-8 text in Unicode's Normalization Form C, in which canonically equal texts have equal bytes.
std::string to_nfc(std::string_view text);

} // namespace troupe::search
