#pragma once

// Makes a catalog from the saved text indexes. The file may be of any age, so the caller puts every value of
// the key space once more. That costs little if the file has the same key, mod revision and content.
// finish_some() then erases the documents that were not put, and hands the catalog over.

#include "search/engine/catalog.hpp"
#include "search/engine/loaded_values.hpp"

namespace troupe::search {

class catalog_loader {
public:
  /// Reads the file into an empty catalog that already knows its collections. Skips the saved indexes of
  /// collections that are gone, and those that were built with other settings. The caller has to check the
  /// file's origin. Fails as read_saved_text_origin() does. Precondition: the catalog has text indexes.
  static result<catalog_loader> load(catalog empty, file_system& disk, const std::string& path,
                                     const pace& pacing = {});

  /// Returns a message for each saved index that was skipped because a setting or a library has changed.
  const std::vector<std::string>& unused() const { return unused_; }
  /// Returns the catalog, so that the caller can give it models and vectors. It must not be searched or
  /// merged, and must get collections and values only through the functions below.
  catalog& unfinished() { return index_; }
  /// Calls catalog::use(), and forgets the loaded values of engines that the new table replaces.
  void use(const collection_table& collections);
  /// Calls catalog::put(). A value that the file already has is not indexed again.
  void put(std::string_view key, blob value, media_type type, revision_t mod_revision,
           bool has_vector = false);

  /// Does a few milliseconds of the remaining work, such as erasing loaded documents that were not put. Call
  /// it after the last put(), until it returns the catalog. The catalog is moved out, so the loader has none
  /// afterwards.
  std::optional<catalog> finish_some();
  /// Returns how many of the values that were put did not have to be indexed.
  std::uint64_t confirmed() const;

private:
  explicit catalog_loader(catalog empty) : index_(std::move(empty)) {}
  /// Reads the next saved index into the engine with this prefix, or without one into that of rest(). Skips
  /// the index if there is no such engine, or if engine::text_dependencies() differ; only the latter adds to
  /// unused().
  void read_part(index_reader& in, const std::optional<std::string>& prefix);

  catalog index_;
  std::map<std::optional<std::string>, loaded_values>
      loaded_; ///< by the prefix of the part, as in engine_to_change()
  std::vector<std::string> unused_;
};

} // namespace troupe::search
