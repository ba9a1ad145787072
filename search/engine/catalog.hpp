#pragma once

// The catalog owns the search engines of a node: one for each collection, and one for all other keys. An
// engine with the settings of its collection is a "part", and each key belongs to one part. The catalog
// routes each change to the right part. The functions of catalog_search.hpp, catalog_listing.hpp and
// catalog_files.hpp read the parts, and a catalog_loader makes a catalog from a file.
//
// When the collections change, the former engines go on answering while new ones are filled, one at a time,
// from the changes of the key space and from a scan of their prefix (a "rebuild"). A new engine takes over
// when it is complete. It does so at once if the collection is not indexed or if the one engine that covered
// its prefix has no document with it. Until all have taken over, the prefixes of parts may lie within each
// other, and a key belongs to the part with the longest matching prefix.

#include "command/collection_table.hpp"
#include "search/engine/engine.hpp"
#include "search/engine/loaded_values.hpp"
#include "search/engine/part_set.hpp"
#include "search/engine/shared_analyzers.hpp"

#include <map>
#include <set>

namespace troupe::search {

/// The values that a rebuild needs next: those with this prefix, from this key on.
struct scan_position {
  std::string prefix;
  std::string from = {};

  friend bool operator==(const scan_position&, const scan_position&) = default;
};

/// One engine of a catalog, and the keys that it has.
struct catalog_part {
  collection_table::row of;    ///< its collection; null for the keys outside of collections
  std::optional<engine> index; ///< none if the collection is not indexed
  /// Prefixes that other parts have taken over. Their documents are hidden, and erased in the background.
  std::vector<std::string> foreign = {};
  /// The keys of values that are longer than index_scope::value_bytes_max, and the key that holds the
  /// synonyms.
  std::set<std::string, std::less<>> left_out = {};
  bool has_work = false; ///< merge_part() may have something to do
  bool is_lent = false;  ///< another thread may be changing it; see catalog::lend()

  /// Returns the name by which a part_set refers to this part: the prefix of its collection, or the empty
  /// string for the keys outside of collections.
  const std::string& name() const;
};

/// Threads may call const member functions at the same time. Meanwhile the thread that owns the catalog may
/// change the parts that none of them reads; the headings below say which functions change which parts. It
/// may also lend such parts to one other thread.
class catalog {
public:
  using part_map = std::map<std::string, catalog_part, std::less<>>;
  /// The state of the running rebuild, which fills an engine with the keys of one prefix.
  struct rebuild {
    scan_position at;     ///< where the scan of the key space continues
    bool scanned = false; ///< the scan has reached the end of the prefix
    /// The part that is being filled. None if a collection was removed: then rest() is filled with its keys.
    std::optional<catalog_part> built;
    /// Only without `built`: the collections that overlap the prefix, whose keys do not go to rest().
    std::vector<collection_table::row> inside = {};
  };

  /// Makes a catalog without collections. `settings` apply to the keys outside of collections, and are the
  /// defaults for what a collection does not set. Fails as engine::make() does.
  static result<catalog> make(engine_settings settings);

  // These change the whole catalog.

  /// Switches to this table of collections, and begins a rebuild if one is needed. A collection that is not
  /// indexed gets its part at once, and so does one whose prefix lies within a single engine that has no
  /// document with it. A running rebuild that no longer fits is abandoned. A part gets the new settings of
  /// its collection at once if they are indexed_alike() with its former ones. Does nothing if the table has
  /// the current version. Call it before putting values that were read together with this table.
  void use(const collection_table& collections);
  /// Switches to this model of the cluster, and drops the vectors of the former one. Collections with a model
  /// of their own keep their vectors. `graph` has the HNSW settings for all models; without it no vectors are
  /// kept at all. Fails as engine::reset_vectors() does, and then leaves the switch half done:
  /// cluster_model() is the new one, but engines may keep their former vectors.
  result<void> use_model(const embedding_model& of_cluster, std::optional<vector_settings> graph);
  /// Drops the vectors that rest() has for the keys with this prefix. The documents stay.
  void drop_vectors(const std::string& prefix);
  /// Lets a complete engine take over, forgets the foreign prefixes whose documents have been erased, and
  /// begins the next rebuild. Call it when can_settle().
  void settle();
  /// Calls merge_part() for all parts that have work, and then settle() if possible. Returns whether there is
  /// more to do. It is meant for programs that do not search meanwhile.
  bool merge_some();
  /// Calls use(engine&) for all engines, also for one that is being filled, and marks them as having work.
  template <class Use>
  void change_each_engine(Use use) {
    each_part(*this, [&](catalog_part& one) {
      use(*one.index);
      one.has_work = true;
    });
  }
  /// Returns the engine of the part with exactly this prefix, or that of rest() if no prefix is given, and
  /// marks the part as having work. Returns null if there is no such part, or it is not indexed.
  engine* engine_to_change(const std::optional<std::string>& prefix);

  // These change only the parts that parts_changed_by() names for the key.

  /// Calls engine::put() on the part that owns the key, and on an engine that is being filled with it. Also
  /// adds the key to catalog_part::left_out, or removes it from there. With `has_vector` a value that is too
  /// large is stored anyway, without its words. Only a catalog_loader passes `loaded`.
  void put(std::string_view key, blob value, media_type type, revision_t mod_revision,
           bool has_vector = false, loaded_by_engine loaded = {});
  /// Erases the key from the part that owns it, from an engine that is being filled with it, and from
  /// catalog_part::left_out.
  void erase(std::string_view key);
  /// Calls engine::put_embedding() on the same engines as put(). Succeeds without effect for an engine whose
  /// collection has no vectors, or which still has a former model that these vectors do not fit.
  result<void> put_embedding(std::string_view key, revision_t mod_revision, std::vector<passage> passages,
                             std::span<const float> vectors, const blob& stored = {});
  /// Calls engine::adopt_embedding() on the part that owns the key. Returns false if the caller has to use
  /// put_embedding() instead. It does not even try while an engine is being filled with the key, or if the
  /// key's collection has no vectors.
  bool adopt_embedding(std::string_view key, revision_t mod_revision, const blob& stored);
  /// Drops the vectors that a client had supplied for the key; call it when the value has none any more. Does
  /// nothing unless rest() owns the key and the cluster's vectors come from clients.
  void drop_client_vectors(std::string_view key);

  // These change only the part that they name, or none.

  /// Does a bounded step of the background work of a part: it erases foreign documents and calls
  /// engine::merge_some(). An engine that is being filled for the same prefix gets a step too. Skips a part
  /// without catalog_part::has_work, and clears that flag when nothing is left to do.
  void merge_part(const std::string& name);
  /// Lets another thread change these parts, while this one changes others. Until take_back(), nobody else
  /// may read them: has_lent() says when a function that reads engines must not be called.
  void lend(const part_set& parts);
  /// Ends a loan. Call it once for each lend(), with the same parts.
  void take_back(const part_set& parts);
  /// Advances the scan of the rebuild, after the caller has put the values from `asked` up to, but excluding,
  /// the key `next`. No `next` means that the scan is complete. Does nothing if `asked` is no longer what
  /// next_scan() returns.
  void scanned(const scan_position& asked, std::optional<std::string> next);

  // Settings, and the progress of rebuilds.

  const engine_settings& settings() const { return settings_; }
  const collection_table& table() const { return table_; }
  const embedding_model& cluster_model() const { return model_; }
  /// Returns the settings of a vector index for this model. Returns nothing if the node keeps no vectors, or
  /// the model has no provider.
  std::optional<vector_settings> graph_for(const embedding_model& model) const;
  /// Counts the calls of use_model().
  std::uint64_t model_changes() const { return model_changes_; }
  bool has_text() const { return settings_.text.has_value(); }
  /// Returns whether vectors are indexed, for the cluster's model or for that of a collection.
  bool has_vectors() const { return settings_.vectors || (graph_ && table_.has_models()); }
  /// Returns whether this node is set up to index vectors, even if there is no model at present.
  bool may_keep_vectors() const { return settings_.vectors || graph_; }
  /// Returns whether the parts match the table of collections. Until they do, keep calling next_scan(),
  /// merge_part() and settle().
  bool settled() const { return settled_; }
  /// Returns whether settle() would make progress: a rebuild is complete, or the documents of a foreign
  /// prefix have all been erased. Returns false while any part is lent.
  bool can_settle() const;
  /// Returns which values the caller has to read from the key space, put(), and then report with scanned().
  /// Returns nothing if no rebuild is running, or its scan is complete.
  std::optional<scan_position> next_scan() const;
  const std::optional<rebuild>& running_rebuild() const { return rebuild_; }
  /// Returns whether one part owns all keys of the collection, and has indexed them as its settings demand.
  bool is_built(const collection& wanted) const;
  /// Returns whether the table has a collection with exactly this prefix.
  bool is_wanted(const std::string& prefix) const;

  // The parts, and the keys that they have.

  /// Returns the part for the keys outside of collections. It always has an engine.
  const catalog_part& rest() const { return rest_; }
  /// Returns the parts of collections by prefix, without one that is being filled.
  const part_map& parts() const { return parts_; }
  /// Returns whether this is the key whose value holds the synonyms for the keys outside of collections.
  bool is_synonyms(std::string_view key) const {
    return !settings_.scope.synonyms_key.empty() && key == settings_.scope.synonyms_key;
  }
  /// Returns the part that indexes the key. That is part_around(), except that rest() always owns the key of
  /// the synonyms.
  const catalog_part& owner_of(std::string_view key) const;
  /// Returns the part with the longest prefix of the key, or rest() if there is none.
  const catalog_part& part_around(std::string_view key) const;
  /// Returns whether the prefix of some part begins with this prefix and is longer.
  bool has_parts_within(const std::string& prefix) const;
  /// Returns the parts that may have some of these keys: rest() first, and then ascending by prefix. It reads
  /// no engine.
  std::vector<const catalog_part*> parts_with(const key_ranges& keys) const;
  /// Returns the parts that a change of a key of the collection with this prefix may change. The empty prefix
  /// stands for the keys outside of collections, and for that of the synonyms.
  part_set parts_changed_by(const std::string& prefix) const;
  /// Returns whether any of these parts is lent.
  bool has_lent(const part_set& among) const;
  /// Returns the names of those of these parts that merge_part() is to be called for. Leaves out lent ones. A
  /// name may be listed twice while a new engine is being filled for its prefix.
  std::vector<std::string> parts_with_work(const part_set& among) const;
  /// As engine::accept(), which gives that part work. Searches may run meanwhile. A request for a lent part
  /// is dropped.
  void accept(const index_requests& requests);
  /// Returns the revision at which the key is indexed. Returns nothing if it is not, or if an engine that is
  /// being filled does not have that revision yet.
  std::optional<revision_t> revision_of(std::string_view key) const;
  /// Returns what parts_with() does, followed by the part that is being filled with some of these keys.
  /// rest() may then be listed twice.
  std::vector<const catalog_part*> parts_that_know(const key_ranges& keys) const;
  /// Returns the first `most` keys of the range that parts_that_know() have, in ascending order, including
  /// those in catalog_part::left_out. Precondition: none of these parts is lent.
  std::vector<std::string> first_keys(const key_ranges::range& keys, std::size_t most) const;

  /// Calls use(const engine&) for all engines, also for one that is being filled.
  template <class Use>
  void each_engine(Use use) const {
    each_part(*this, [&](const catalog_part& one) { use(*one.index); });
  }
  /// Returns the sums over all engines, plus the memory of their shared analyzers. Of a new engine that is
  /// being filled, only the memory counts. Precondition: no part is lent.
  engine::sizes size() const;
  /// Returns a hash of the prefixes and the engine::digest() of all parts, without one that is being filled.
  std::string digest() const;

private:
  catalog(engine_settings settings, engine rest, shared_analyzers words);

  /// Calls use(catalog_part&) for these parts, also for one that is being filled.
  template <class Self, class Use>
  static void each_of(Self& self, const part_set& parts, Use use) {
    if (parts.contains("")) use(self.rest_);
    if (parts.is_all())
      for (auto& entry : self.parts_)
        use(entry.second);
    else
      for (const auto& name : parts.names())
        if (const auto found = self.parts_.find(name); found != self.parts_.end()) use(found->second);
    if (self.rebuild_ && self.rebuild_->built && parts.contains(self.rebuild_->at.prefix))
      use(*self.rebuild_->built);
  }
  /// Calls use(catalog_part&) for the parts that have an engine.
  template <class Self, class Use>
  static void each_part(Self& self, Use use) {
    each_of(self, part_set::all(), [&](auto& one) {
      if (one.index) use(one);
    });
  }
  /// Marks the parts as lent or not, and gives their engines the analyzers of the thread that now has them.
  void set_lent(const part_set& parts, bool is_lent);
  /// Returns the engine of owner_of(key), and marks that part as having work. The result is empty if that
  /// part is not indexed.
  std::optional<engine>& owner_to_change(std::string_view key);
  /// Adds the key to `left_out` of part_around(key), or removes it from there.
  void note_left_out(std::string_view key, bool is_left_out);
  /// Returns the part that the running rebuild fills with this key. Returns null if there is no rebuild, or
  /// it does not cover the key.
  const catalog_part* filled_with(std::string_view key) const;
  /// Returns the engine of filled_with(key) or null, and marks that part as having work.
  engine* filled_to_change(std::string_view key);
  /// Returns a part with an empty engine for the collection, or without an engine if it is not indexed.
  catalog_part make_part(const collection_table::row& of);
  /// Returns the collections of the table that overlap this prefix: those within it, and one around it.
  std::vector<collection_table::row> collections_at(const std::string& prefix) const;
  /// Abandons the running rebuild if it no longer fits the table, and marks its prefix as foreign in rest()
  /// if it was filling that. A rebuild that still fits gets the new search settings for its engine.
  void check_rebuild();
  /// Returns whether a rebuild is running whose scan has ended, and whose new engine, if it has one, has
  /// linked nearly all its vectors into the graph.
  bool is_rebuild_complete() const;
  /// Lets the part take over all keys of its prefix. Drops the parts at or within that prefix, and marks the
  /// prefix as foreign in the surrounding part if that has such documents. The part inherits their `left_out`
  /// keys with its prefix. A rebuild that fills another engine for the same prefix is abandoned.
  void install(catalog_part made);
  /// Ends the rebuild: installs the part that was filled or, if rest() was filled, drops the parts of the
  /// removed collections. Precondition: is_rebuild_complete().
  void finish_rebuild();
  /// Begins the next rebuild, unless one is running or a part has foreign prefixes. Sets `settled_` if no
  /// rebuild is running or needed and no prefix is foreign, and clears it otherwise. It changes only that and
  /// `rebuild_`: parts take over in use() and settle(). Removed collections come last, because the rebuild of
  /// a new collection also drops the parts within its prefix.
  void plan();

  engine_settings settings_;
  embedding_model model_; ///< of the cluster
  std::uint64_t model_changes_ = 0;
  std::optional<vector_settings> graph_; ///< as passed to use_model()
  shared_analyzers analyzers_;           ///< of the thread that owns the catalog
  shared_analyzers lent_analyzers_;      ///< of the thread that borrows parts
  collection_table table_;
  catalog_part rest_;
  part_map parts_;
  std::optional<rebuild> rebuild_;
  bool settled_ = true;
  std::size_t loans_ = 0; ///< the calls of lend() that take_back() has not followed yet
};

} // namespace troupe::search
