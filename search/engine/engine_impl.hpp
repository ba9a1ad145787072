#pragma once

// Private implementation of `engine`; only its .cpp files include this header.

#include "search/engine/chosen_fields.hpp"
#include "search/engine/engine_indexes.hpp"
#include "search/engine/loaded_values.hpp"
#include "search/text/columns/column_orders.hpp"
#include "search/text/inverted_index.hpp"

#include <functional>

namespace troupe::search {

struct engine::impl : engine_indexes {
  // engine.cpp
  void set_embedding(doc_id d, value_embedding embedding);
  void drop_vectors(doc_id d);

  bool is_synonyms(std::string_view key) const {
    return !settings.scope.synonyms_key.empty() && key == settings.scope.synonyms_key;
  }
  void set_synonyms(std::optional<synonyms> rules, revision_t revision);

  // engine_renewal.cpp
  /// Puts a document into the text index, and into the one that is to replace it.
  void index_text(doc_id d, const blob& replaced);
  /// Returns whether there is more to do. Precondition: the text index is neither being saved nor loaded.
  bool renew_some();
  bool fill_renewal();

  // engine_save_text.cpp
  /// As docs.reserve().
  doc_id number_for(std::string_view key, const loaded_values& saved);
  /// Whether the loaded text index has the value that was just put.
  bool confirm(doc_id d, loaded_values& saved);
  void erase_text(doc_id d);
  std::function<const blob&(doc_id)> values() const {
    return [this](doc_id d) -> const blob& { return docs.at(d).value; };
  }

  void forget_caches() { cache_owner = std::make_shared<char>(); }
  /// Precondition: there is a text index.
  const slot_table& slots() const { return text->inverted().slots(); }

  /// How both indexes order documents of equal score.
  vector_tie_break by_key() const { return {corpus::key_of, &docs}; }

  struct renewed_text {
    text_index index;
    doc_id next = 0; ///< it has the documents before this one
  };
  std::unique_ptr<renewed_text> renewal; ///< is being filled to replace `text`
  revision_t synonyms_revision;
  std::uint64_t passage_bytes = 0; ///< what `value_embeddings` have allocated
  doc_set reserve;          ///< documents whose vectors were loaded and not adopted yet: hidden in `vectors`
  order_requests requested; ///< until the next merge_some(); no search reads it
  revision_t loaded;        ///< newest mod_revision in the loaded file

  /// What a put or an erase counts for beside the bytes of its value.
  static constexpr std::uint64_t text_change_bytes = 32;
  std::uint64_t text_changes = 0;   ///< see engine::unsaved()
  std::uint64_t vector_changes = 0; ///< likewise
  std::uint64_t& changes(index_kind of) { return of == index_kind::text ? text_changes : vector_changes; }
  struct running_save {
    index_kind of;
    std::uint64_t changes; ///< that the file will have
  };
  std::optional<running_save> saving;
};

} // namespace troupe::search
