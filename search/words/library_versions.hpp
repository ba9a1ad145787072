#pragma once

// The versions of the libraries that decide what the terms of a text are.

#include <string>

namespace troupe::search {

/// "ICU 72.1, Unicode 15.0", of the library that is loaded.
std::string unicode_library_version();

/// libstemmer tells no version, so this is a hash of its build ID and of the sizes of its segments.
std::string stemmer_library_version();

} // namespace troupe::search
