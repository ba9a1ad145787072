#pragma once

// Tells Windows-1252, in which Excel saves CSV in Western Europe and the Americas, from the other encodings
// with one byte for a character. The detectors of ICU and Mozilla need running text, which tables lack. So
// this asks whether each character stands where the spelling of a Western language would put it.

#include "formats/files/byte_source.hpp"

#include <optional>

namespace troupe::importer {

/// A word with a letter beyond ASCII, in UTF-8, if the bytes are surely Windows-1252. Rewinds `from`.
result<std::optional<std::string>> sign_of_windows_1252(files::byte_source& from);

} // namespace troupe::importer
