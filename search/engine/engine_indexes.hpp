#pragma once

#include "search/engine/corpus.hpp"
#include "search/engine/engine.hpp"
#include "search/engine/query_rules.hpp"

namespace troupe::search {

/// Everything that a search reads of an engine. Only the engine changes it. The text index and the vector
/// index both use the document numbers of `docs`.
struct engine_indexes {
  /// The stored embedding of a document; its vectors are in the vector index.
  struct value_embedding {
    revision_t revision; ///< of the embedded value; 0: the document has no vectors
    std::vector<passage> passages;
    std::uint32_t checksum = 0; ///< of the stored bytes
    blob stored = {};           ///< shared with the key space; empty while loaded vectors await adoption
  };

  /// Returns the document with this number. If the corpus holds only a handle of the value, it loads the
  /// value.
  document document_of(doc_id d) const {
    const auto e = docs.at(d);
    const auto bytes = e.value.is_handle() ? e.value.loaded() : blob{};
    const auto value = e.value.is_handle() ? bytes.view() : e.value.view();
    return {e.key, value, e.type, e.mod_revision, bytes, settings.scope.json_values};
  }

  /// Returns the texts and facts that the text index takes from a value under `settings`. There are no texts
  /// if the value is too large for the scope, or the index serves only text_use::ranking.
  extracted content_of(const document& d) const;

  engine_settings settings;
  std::shared_ptr<const collection> of; ///< its collection; null for the keys outside of collections
  query_rules rules;
  corpus docs;
  std::optional<text_index> text;
  /// Identifies what workspaces have cached of `text` and of the synonyms. Replacing it invalidates those
  /// caches.
  std::shared_ptr<const void> cache_owner = std::make_shared<char>();
  std::optional<vector_index> vectors;
  std::optional<synonyms> synonym_rules;
  paged_array<value_embedding> value_embeddings; ///< by document; grows only for those with vectors
};

} // namespace troupe::search
