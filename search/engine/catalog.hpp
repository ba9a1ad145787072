#pragma once

// The engines of a node: one for each collection, and one for all other keys. Each key is in one of them.
//
// When the collections change, the former engines go on answering while new ones are filled, one at a time,
// from the changes of the key space and from a scan of their prefix. An engine takes over when it is
// complete. Only "no index" takes effect at once. Until then the prefixes of engines may lie within each
// other, and the longest one has the key.

#include "command/collection_table.hpp"
#include "search/engine/engine.hpp"
#include "search/engine/model_choice.hpp"
#include "search/engine/saved_text.hpp"

#include <deque>
#include <map>
#include <set>

namespace troupe::search {

/// The values that a rebuild needs next: those with this prefix, from this key on.
struct scan_position {
  std::string prefix;
  std::string from = {};

  friend bool operator==(const scan_position&, const scan_position&) = default;
};

/// Threads may call const member functions at the same time. Functions without a comment are those of
/// `engine`, for all keys.
class catalog {
public:
  /// `settings`: of the keys outside of collections, and what collections do not set. Errors as engine::make.
  static result<catalog> make(engine_settings settings);

  // catalog.cpp: following the key space.
  /// Call it before putting values that were read together with this table.
  void use(const collection_table& collections);
  const collection_table& table() const { return table_; }
  bool has_text() const { return settings_.text.has_value(); }
  bool has_vectors() const { return settings_.vectors || (graph_ && table_.has_models()); }
  /// Whether the engines are those of the table. Until then call next_scan() and merge_some().
  bool settled() const { return settled_; }
  /// None: no values are needed now.
  std::optional<scan_position> next_scan() const;
  /// The values from `asked` up to `next` (none: to the end) were put. Without effect if they are no longer
  /// what next_scan() asks for.
  void scanned(const scan_position& asked, std::optional<std::string> next);

  void put(std::string_view key, blob value, media_type type, revision_t mod_revision,
           bool has_vector = false);
  void erase(std::string_view key);
  /// Nothing also if an engine that is being filled lacks the value.
  std::optional<revision_t> revision_of(std::string_view key) const;
  result<void> put_embedding(std::string_view key, revision_t mod_revision, std::vector<passage> passages,
                             std::span<const float> vectors, const blob& stored = {});
  bool adopt_embedding(std::string_view key, revision_t mod_revision, const blob& stored);
  /// Of the keys with this prefix that no collection has taken over.
  void drop_vectors(const std::string& prefix) { rest_.index->drop_vectors(key_ranges{{prefix}}); }
  /// Drops the vectors of the cluster's former model. `graph`: for all models; none: no vectors are kept.
  result<void> use_model(const embedding_model& of_cluster, std::optional<vector_settings> graph);
  bool merge_some();
  std::size_t unlinked() const;
  /// Of the synonyms' key.
  std::span<const synonym_problem> synonym_problems() const { return rest_.index->synonym_problems(); }
  /// With the analyzers.
  engine::sizes size() const;
  std::string digest() const;

  // catalog_save.cpp
  /// About what a restart would have to index again: bytes of text, or vectors.
  std::uint64_t unsaved(index_kind of) const;
  /// From one of these calls to the other, no space is reclaimed.
  void begin_save(index_kind of);
  void end_save(bool saved);
  /// The vectors of collections are in a second file.
  static std::string collections_path(const std::string& path);
  result<void> save_vectors(file_system& disk, const std::string& path) const;
  result<void> load_vectors(file_system& disk, const std::string& path);
  void drop_unadopted();
  revision_t loaded_revision() const;

  // catalog_save_text.cpp. Precondition: there are text indexes.
  /// Writes them into one file, atomically. Inside `pacing` anything may be called but use() with another
  /// table; values that are written meanwhile may be left out. After that use(), `pacing` has to throw.
  /// Precondition: settled(), and begin_save() if anything is written meanwhile.
  result<void> save_text(file_system& disk, const std::string& path, const saved_text_origin& origin,
                         const pace& pacing = {}) const;
  /// Fills an empty catalog, after use(). Before it is searched, put all values of the key space and call
  /// drop_some_unconfirmed(): a put costs little if the file has that key, mod_revision and value. Returns
  /// why parts of the file are not used. Errors as read_saved_text_origin(); then the catalog can only be
  /// destroyed.
  result<std::vector<std::string>> load_text(file_system& disk, const std::string& path,
                                             const pace& pacing = {});
  /// Erases some of the loaded documents that were not put. Call it until it returns false.
  bool drop_some_unconfirmed();
  /// How many values did not have to be indexed.
  std::uint64_t confirmed() const;

  // catalog_search.cpp
  /// The readable keys that prefix and collection allow; none: the caller sees no such collection.
  std::optional<key_ranges> keys_of(const search_request& request, const key_ranges* readable) const;
  /// Also bad_request with the `part` "collection", "like" or "include_vectors".
  search_result search(const search_request& request, const key_ranges* readable = nullptr,
                       workspace* space = nullptr) const;
  std::vector<mistyped_word> mistyped_words(const search_request& request,
                                            const key_ranges* readable = nullptr,
                                            workspace* space = nullptr) const;
  void add_highlights(const search_request& request, search_hit& hit, std::size_t& bytes_left,
                      const key_ranges* readable = nullptr, workspace* space = nullptr) const;
  /// Whether the search concerns keys or points that were not indexed, and whose engine is not complete yet.
  bool lacks_values_for(const search_request& request, const key_ranges& readable) const;
  /// `sees_all`: also the collections of which no key is readable.
  collection_listing list(const collections_request& asked, const key_ranges& readable, bool sees_all) const;

  // catalog_vectors.cpp
  /// For a search by meaning. Valid until the catalog changes. Precondition: not changes_model_for().
  model_choice model_for(const search_request& request, const key_ranges* readable) const;
  /// Whether the search stays within a readable collection without vectors, or names an unknown one.
  bool meets_no_vector(const search_request& request, const key_ranges* readable) const;
  /// Whether it needs vectors of keys whose engine still has their former model or embedded fields.
  bool changes_model_for(const search_request& request, const key_ranges& readable) const;
  /// The mean of the key's vectors. errc::not_found, with the same words for a key that is not readable as
  /// for one that is missing.
  result<std::vector<float>> vector_like(const std::string& key, const key_ranges* readable) const;
  /// Completes the passages of a hit from the value that it holds.
  void add_passage_texts(search_hit& hit, const pace& pacing = {}) const;

private:
  struct part {
    collection_table::row of;    ///< the settings that it has; null: the keys outside of collections
    std::optional<engine> index; ///< none: the collection is not indexed
    /// Prefixes that other parts have taken over. Their documents are hidden, and erased in the background.
    std::vector<std::string> foreign = {};
    bool has_work = false; ///< it is in `with_work_`
  };
  /// Fills an engine with the keys of a prefix.
  struct rebuild {
    scan_position at;
    bool scanned = false;
    std::optional<part> built; ///< none: a collection was removed, and its keys return to `rest_`
    std::vector<collection_table::row> inside = {}; ///< without `built`: the collections that keep theirs
  };
  /// By language. Their caches are larger than most collections, so the engines share them.
  using analyzers = std::map<std::string, std::shared_ptr<analyzer>, std::less<>>;
  /// A part, and those of its keys that a search concerns.
  struct selected {
    const part* in;
    key_ranges keys;
  };

  catalog(engine_settings settings, engine rest, analyzers words);

  // catalog.cpp
  bool is_synonyms(std::string_view key) const {
    return !settings_.scope.synonyms_key.empty() && key == settings_.scope.synonyms_key;
  }
  const part& owner_of(std::string_view key) const;
  /// The part with the longest prefix of the key, or `rest_`.
  const part& part_around(std::string_view key) const;
  std::optional<engine>& engine_to_change(std::string_view key);
  void note_work(part& in);
  /// Null: there is none, or the key is not for it.
  const engine* filled_with(std::string_view key) const;
  engine* filled_with(std::string_view key);
  /// Calls use(engine&) for all engines, also for one that is being filled.
  template <class Self, class Use>
  static void each_engine(Self& self, Use use) {
    use(*self.rest_.index);
    for (auto& entry : self.parts_)
      if (entry.second.index) use(*entry.second.index);
    if (self.rebuild_ && self.rebuild_->built) use(*self.rebuild_->built->index);
  }
  static result<engine> make_engine(engine_settings settings, analyzers& words);
  std::optional<vector_settings> graph_for(const embedding_model& model) const;
  part make_part(const collection_table::row& of);
  bool has_parts_within(const std::string& prefix) const;
  /// Whether a part has the keys of the collection, indexed as it says.
  bool is_built(const collection& wanted) const;
  bool is_wanted(const std::string& prefix) const;
  std::vector<collection_table::row> collections_at(const std::string& prefix) const;
  void check_rebuild();
  void install(part made);
  void finish_rebuild();
  void plan();
  bool erase_foreign();

  // catalog_search.cpp
  bool is_plain(const search_request& request) const {
    return settled_ && parts_.empty() && request.collection.empty();
  }
  /// A part without an index finds nothing. It leaves a query that does not fit its model to the cluster's.
  bool takes_query(const part& in, const search_request& request) const;
  /// The part in which all of its keys would be.
  const part& part_for(const search_request& request) const;
  key_ranges without_hidden(const part& in, key_ranges keys) const;
  /// The parts that have documents with some of these keys, ascending by prefix.
  std::vector<selected> select(const key_ranges& keys) const;
  search_source source_of(const part& in, const search_request& request, const key_ranges* readable) const;
  std::vector<search_source> sources_of(const key_ranges& keys, const search_request& request,
                                        const key_ranges* readable) const;
  static search_result unknown_collection(const search_request& request);
  collection_status status_of(const collection& wanted, const key_ranges& readable, bool fields) const;
  /// Adds the counts, and the fields if `into` has a list of them.
  static void add_contents(const selected& one, collection_status& into);

  // catalog_vectors.cpp
  /// The document in the engine of owner_of(). Errors as vector_like().
  result<doc_id> liked(const std::string& key, const key_ranges* readable) const;

  // catalog_matches.cpp: search_request::matches_from.
  void note_size(std::string_view key, std::size_t bytes) {
    if (bytes <= settings_.scope.value_bytes_max && !is_synonyms(key)) return forget_left_out(key);
    left_out_.emplace(key);
  }
  void forget_left_out(std::string_view key) {
    if (const auto found = left_out_.find(key); found != left_out_.end()) left_out_.erase(found);
  }
  /// Whether the engines of these keys are those of the table.
  bool is_settled_for(const key_ranges& keys) const;
  /// Why the index cannot tell which of these values pass a filter; empty: it can.
  std::string gap_in(const key_ranges::range& keys, workspace& space) const;
  search_result matches(const search_request& request, const key_ranges* readable, workspace& space) const;

  engine_settings settings_;
  embedding_model model_; ///< of the cluster
  std::optional<vector_settings> graph_;
  analyzers analyzers_;
  collection_table table_;
  part rest_;
  std::map<std::string, part, std::less<>> parts_; ///< by prefix
  std::optional<rebuild> rebuild_;
  std::set<std::string, std::less<>> left_out_; ///< the keys of too large values, and of the synonyms
  bool settled_ = true;
  std::deque<std::string> with_work_; ///< prefixes of the parts that may have something to merge
};

} // namespace troupe::search
