#pragma once

// Compressed files and ZIP archives.

#include "formats/import/packed_stream.hpp"

#include <optional>
#include <vector>

namespace troupe::importer {

enum class packing : std::uint8_t { gzip, zstd, xz, bzip2, zip };

std::string_view to_string(packing how);
/// By the first bytes of a file.
std::optional<packing> packing_of(std::string_view head);

/// Precondition: `how` is not zip.
files::byte_source decompressed(const packed_file& file, packing how);

struct zip_member {
  std::string path;
  std::size_t number = 0; ///< among all entries, from 0
};
inline constexpr std::size_t zip_entries_max = 10'000;

/// The regular files.
result<std::vector<zip_member>> zip_members(const packed_file& file);
files::byte_source unzipped(const packed_file& file, const zip_member& member);

} // namespace troupe::importer
