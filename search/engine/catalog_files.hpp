#pragma once

// Writes the indexes of a catalog to their files (docs/internals/formats.md), and reads its vector graphs.
// The text indexes are read by a catalog_loader.

#include "search/engine/catalog.hpp"
#include "search/engine/saved_text.hpp"

#include <functional>

namespace troupe::search {

/// A callback of the caller, which a save calls before it writes each part, and with an empty set after the
/// last one. That last call is missing if save_vectors() writes no file for collections. Until the next call
/// the save reads only the part `next`, so any thread may change the others. During the call every part may
/// be changed. The callback is optional.
using part_entry = std::function<void(const part_set& next)>;

/// Estimates what a restart would have to index again because it is not saved: bytes of text, or the number
/// of times that the vectors of a value have changed.
std::uint64_t unsaved(const catalog& from, index_kind of);
/// Tells all engines that a save of this kind of index begins. Their text indexes reclaim no space until
/// end_save().
void begin_save(catalog& index, index_kind of);
/// Ends the save. If it has succeeded (`saved`), the changes before begin_save() no longer count in
/// unsaved().
void end_save(catalog& index, bool saved);

/// Writes the text indexes of all parts into one file, atomically. The callbacks `pacing` and `enter` may
/// change the catalog; values that are put meanwhile may be missing from the file. If a callback calls
/// catalog::use() with another table, it must then throw to abandon the save. Preconditions: the catalog has
/// text indexes and is settled(), and begin_save() was called if it changes during the save.
result<void> save_text(const catalog& from, file_system& disk, const std::string& path,
                       const saved_text_origin& origin, const pace& pacing = {},
                       const part_entry& enter = {});

/// Returns the path of the file with the vectors of collections, given that of the file for all other keys.
std::string collection_vectors_path(const std::string& path);
/// Writes the vector graph of the keys outside of collections to `path`, and those of collections to
/// collection_vectors_path(). It skips the first file if only collections have a model, and the second if the
/// table of collections has version 0. The callback `enter` may put and erase values. After any other change
/// of the catalog it must throw to abandon the save. errc::not_found: the catalog has no vector index.
result<void> save_vectors(const catalog& from, file_system& disk, const std::string& path,
                          const part_entry& enter = {});
/// Reads the files of save_vectors() into the engines, as engine::load_vectors() does: searches see the
/// vectors only once they are adopted. Skips the vectors of collections that no longer exist. The file of the
/// collections may be missing. The one at `path` may be missing only if the other exists and some collection
/// has its own model; otherwise that is errc::not_found. After an error, some engines may have loaded their
/// vectors.
result<void> load_vectors(catalog& into, file_system& disk, const std::string& path);
/// Drops the loaded vectors that no value has adopted, in all engines.
void drop_unadopted(catalog& index);
/// Returns the newest mod revision among the vectors that load_vectors() has read, or 0 if it has read none.
revision_t loaded_revision(const catalog& from);

} // namespace troupe::search
