#pragma once

// Writes the indexes of a catalog to their files (docs/internals/formats.md), and reads its vector graphs.
// The text indexes are read by a catalog_loader.

#include "search/engine/catalog.hpp"
#include "search/engine/saved_text.hpp"

#include <functional>

namespace troupe::search {

/// Is called before each part of a catalog is written. Until the next call no other part is read, so those
/// may be changed by any thread. During the call every part may be.
using part_entry = std::function<void(const part_set& next)>;

/// Returns about what a restart would have to index again: bytes of text, or vectors.
std::uint64_t unsaved(const catalog& from, index_kind of);
/// From one of these calls to the other, no space is reclaimed.
void begin_save(catalog& index, index_kind of);
void end_save(catalog& index, bool saved);

/// Writes the text indexes into one file, atomically. Inside `pacing` and `enter` anything may be called but
/// use() with another table; values that are written meanwhile may be left out. After that use(), they have
/// to throw. Precondition: there are text indexes, settled(), and begin_save() if anything is written
/// meanwhile.
result<void> save_text(const catalog& from, file_system& disk, const std::string& path,
                       const saved_text_origin& origin, const pace& pacing = {},
                       const part_entry& enter = {});

/// Returns the path of the second file, which has the vectors of collections.
std::string collection_vectors_path(const std::string& path);
/// Inside `enter` values may be put and erased. After any other change it has to throw.
result<void> save_vectors(const catalog& from, file_system& disk, const std::string& path,
                          const part_entry& enter = {});
// These are as in `engine`, for all keys.
result<void> load_vectors(catalog& into, file_system& disk, const std::string& path);
void drop_unadopted(catalog& index);
revision_t loaded_revision(const catalog& from);

} // namespace troupe::search
