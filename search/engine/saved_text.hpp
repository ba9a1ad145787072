#pragma once

// The file with the text indexes of all engines of a node (docs/internals/formats.md). save_text()
// writes it.

#include "base/file.hpp"
#include "base/ids.hpp"
#include "search/documents/block_file.hpp"

#include <string>

namespace troupe::search {

/// The version changes with the layout, and with any rule that changes what is indexed of a value.
inline constexpr block_file_kind saved_text_file{"troupeTX", 3};

/// Where the file comes from.
struct saved_text_origin {
  cluster_id cluster;
  index_t applied; ///< the log index that the indexes had reached

  friend bool operator==(const saved_text_origin&, const saved_text_origin&) = default;
};

/// Reads the origin, with which the file begins. The caller has to check `in` for failure.
saved_text_origin read_origin(block_reader& in);
/// Opens the file and reads only its origin. Fails with errc::not_found, errc::corrupt, or errc::foreign if
/// the file is of another kind or version.
result<saved_text_origin> read_saved_text_origin(file_system& disk, const std::string& path);

/// Checks that a new file of about `bytes` at `path` leaves `others_bytes` free for other files, and 256 MiB
/// more. Removes the former file at `path` if there is enough room without it, but not with it. If less than
/// `others_bytes` plus 256 MiB is free already, it removes the former file even if it then fails.
/// errc::disk_full: there is no room. Errors of the file system are passed on.
result<void> make_room_for_index_file(file_system& disk, const std::string& path, std::uint64_t bytes,
                                      std::uint64_t others_bytes);

} // namespace troupe::search
