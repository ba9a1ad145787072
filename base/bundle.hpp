#pragma once

// The programs of the archive (deploy/package) bring their own C library, and run on distributions for which
// their libraries were not built.

#include <filesystem>
#include <string>

namespace troupe {

/// Whether the archive's launcher has started this program, through the bundled loader.
bool is_bundled();

/// Makes a bundled program look up hosts and users in /etc and by DNS only. The modules that nsswitch.conf
/// may name belong to the machine's C library. Call it before the first lookup.
void keep_to_bundled_libraries();

/// The file with the system's certificate authorities if it is not where libcurl expects it, else empty.
std::string other_ca_file(const std::filesystem::path& root = "/");

} // namespace troupe
