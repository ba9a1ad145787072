#pragma once

// Makes a catalog from the saved text indexes. The file may be of any age, so every value of the key space is
// put once more. That costs little if the file has the same key, mod revision and content. What is not put is
// erased, and then the catalog is finished.

#include "search/engine/catalog.hpp"
#include "search/engine/loaded_values.hpp"

namespace troupe::search {

class catalog_loader {
public:
  /// Reads the file into an empty catalog that knows its collections. Errors as read_saved_text_origin().
  /// Precondition: it has text indexes.
  static result<catalog_loader> load(catalog empty, file_system& disk, const std::string& path,
                                     const pace& pacing = {});

  /// Says why parts of the file are not used.
  const std::vector<std::string>& unused() const { return unused_; }
  /// For its models and vectors. It must not be searched or merged, and gets collections and values only by
  /// the functions below.
  catalog& unfinished() { return index_; }
  /// As in `catalog`.
  void use(const collection_table& collections);
  void put(std::string_view key, blob value, media_type type, revision_t mod_revision,
           bool has_vector = false);

  /// Call it after the last put(), until it returns the catalog. Each call takes a few milliseconds.
  std::optional<catalog> finish_some();
  /// How many values did not have to be indexed.
  std::uint64_t confirmed() const;

private:
  explicit catalog_loader(catalog empty) : index_(std::move(empty)) {}
  void read_part(index_reader& in, const std::optional<std::string>& prefix);

  catalog index_;
  std::map<std::optional<std::string>, loaded_values>
      loaded_; ///< by the prefix of the part, as in engine_to_change()
  std::vector<std::string> unused_;
};

} // namespace troupe::search
