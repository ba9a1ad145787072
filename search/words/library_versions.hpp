#pragma once

// The versions of the libraries that decide what the terms of a text are.

#include <string>

namespace troupe::search {

/// Returns the version of the loaded ICU library, such as "ICU 72.1, Unicode 15.0".
std::string unicode_library_version();

/// Returns a hash of libstemmer's build ID and of the sizes of its segments, because it reports no version.
std::string stemmer_library_version();

} // namespace troupe::search
