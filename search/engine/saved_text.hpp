#pragma once

// The file with the text indexes of all engines of a node (docs/internals/formats.md). save_text()
// writes it.

#include "base/file.hpp"
#include "base/ids.hpp"
#include "search/documents/block_file.hpp"

#include <string>

namespace troupe::search {

/// The version changes with the layout, and with any rule that changes what is indexed of a value.
inline constexpr block_file_kind saved_text_file{"troupeTX", 1};

/// Where the file comes from.
struct saved_text_origin {
  cluster_id cluster;
  index_t applied; ///< the log index that the indexes had reached

  friend bool operator==(const saved_text_origin&, const saved_text_origin&) = default;
};

/// Reads what the file begins with.
saved_text_origin read_origin(block_reader& in);
/// Reads only the beginning. errc::not_found, errc::corrupt; errc::foreign: another kind or version.
result<saved_text_origin> read_saved_text_origin(file_system& disk, const std::string& path);

/// Whether a new file of about so many bytes leaves `others_bytes` free, and 256 MiB more. Removes the former
/// file if that is the only way, or if the others lack that space already. errc::disk_full if there is no
/// room.
result<void> make_room_for_index_file(file_system& disk, const std::string& path, std::uint64_t bytes,
                                      std::uint64_t others_bytes);

} // namespace troupe::search
