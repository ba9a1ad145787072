#pragma once

// Temporary files that only this user can read, and that end with the process, however that ends.

#include <cstdio>
#include <string>

namespace troupe::files {

/// TMPDIR, or /tmp.
std::string temporary_directory();
/// Open to write and read. Null, with errno set, if there is none.
std::FILE* unnamed_file_in(const std::string& directory);

} // namespace troupe::files
