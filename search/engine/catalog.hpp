#pragma once

// The engines of a node: one for each collection, and one for all other keys. Each key is in one of them. The
// catalog owns them, and routes each change to the right one. The functions of catalog_search.hpp,
// catalog_listing.hpp and catalog_files.hpp read them, and a catalog_loader makes a catalog from a file.
//
// When the collections change, the former engines go on answering while new ones are filled, one at a time,
// from the changes of the key space and from a scan of their prefix. An engine takes over when it is
// complete. Only "no index" takes effect at once. Until then the prefixes of engines may lie within each
// other, and the longest one has the key.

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
  collection_table::row of;    ///< the settings that it has; null: the keys outside of collections
  std::optional<engine> index; ///< none: the collection is not indexed
  /// Prefixes that other parts have taken over. Their documents are hidden, and erased in the background.
  std::vector<std::string> foreign = {};
  std::set<std::string, std::less<>> left_out = {}; ///< the keys of too large values, and of the synonyms
  bool has_work = false;                            ///< It is to be merged.
  bool is_lent = false;                             ///< See catalog::lend().

  /// As in a part_set.
  const std::string& name() const;
};

/// Threads may call const member functions at the same time. Beside them, the owner's thread may change the
/// parts that none of them reads, with the functions that say so. It may lend such parts to one other thread.
class catalog {
public:
  using part_map = std::map<std::string, catalog_part, std::less<>>;
  /// Fills an engine with the keys of a prefix.
  struct rebuild {
    scan_position at;
    bool scanned = false;
    std::optional<catalog_part> built; ///< none: a collection was removed, and its keys return to rest()
    std::vector<collection_table::row> inside = {}; ///< without `built`: the collections that keep theirs
  };

  /// `settings`: of the keys outside of collections, and what collections do not set. Errors as engine::make.
  static result<catalog> make(engine_settings settings);

  // These change the whole catalog.

  /// Call it before putting values that were read together with this table.
  void use(const collection_table& collections);
  /// Drops the vectors of the cluster's former model. `graph`: for all models; none: no vectors are kept.
  result<void> use_model(const embedding_model& of_cluster, std::optional<vector_settings> graph);
  /// Drops the vectors of the keys with this prefix that no collection has taken over.
  void drop_vectors(const std::string& prefix);
  /// Lets a complete engine take over, and begins the next rebuild. Call it when can_settle().
  void settle();
  /// Calls merge_part() for all parts, and settles. Returns whether there is more to do. It is for programs
  /// that do not search meanwhile.
  bool merge_some();
  /// Calls use(engine&) for all engines, also for one that is being filled.
  template <class Use>
  void change_each_engine(Use use) {
    each_part(*this, [&](catalog_part& one) {
      use(*one.index);
      one.has_work = true;
    });
  }
  /// Returns the engine of the part with this prefix, or without one that of rest(). Null: there is none.
  engine* engine_to_change(const std::optional<std::string>& prefix);

  // These change only the parts that parts_changed_by() names for the key. Those without a comment are as in
  // `engine`.

  void put(std::string_view key, blob value, media_type type, revision_t mod_revision,
           bool has_vector = false, loaded_by_engine loaded = {});
  void erase(std::string_view key);
  result<void> put_embedding(std::string_view key, revision_t mod_revision, std::vector<passage> passages,
                             std::span<const float> vectors, const blob& stored = {});
  bool adopt_embedding(std::string_view key, revision_t mod_revision, const blob& stored);
  /// The value has no vectors. Drops those that a client had given it for the cluster's model.
  void drop_client_vectors(std::string_view key);

  // These change only the part that they name, or none.

  /// Does a bounded step of the background work of a part.
  void merge_part(const std::string& name);
  /// Lets another thread change these parts, while this one changes others. Until take_back(), nobody else
  /// may read them: has_lent() says when a function that reads engines must not be called.
  void lend(const part_set& parts);
  void take_back(const part_set& parts);
  /// The values from `asked` up to `next` (none: to the end) were put. Without effect if they are no longer
  /// what next_scan() asks for.
  void scanned(const scan_position& asked, std::optional<std::string> next);

  // Settings, and the progress of rebuilds.

  const engine_settings& settings() const { return settings_; }
  const collection_table& table() const { return table_; }
  const embedding_model& cluster_model() const { return model_; }
  /// Returns the settings of a graph for this model, or nothing if no vectors are kept.
  std::optional<vector_settings> graph_for(const embedding_model& model) const;
  /// Counts the calls of use_model().
  std::uint64_t model_changes() const { return model_changes_; }
  bool has_text() const { return settings_.text.has_value(); }
  bool has_vectors() const { return settings_.vectors || (graph_ && table_.has_models()); }
  bool may_keep_vectors() const { return settings_.vectors || graph_; }
  /// Whether the engines are those of the table. Until then call next_scan(), merge_part() and settle().
  bool settled() const { return settled_; }
  /// False while parts are lent.
  bool can_settle() const;
  /// None: no values are needed now.
  std::optional<scan_position> next_scan() const;
  const std::optional<rebuild>& running_rebuild() const { return rebuild_; }
  /// Whether a part has the keys of the collection, indexed as it says.
  bool is_built(const collection& wanted) const;
  /// Whether a collection has exactly this prefix.
  bool is_wanted(const std::string& prefix) const;

  // The parts, and the keys that they have.

  const catalog_part& rest() const { return rest_; }
  /// The parts of collections, by prefix.
  const part_map& parts() const { return parts_; }
  bool is_synonyms(std::string_view key) const {
    return !settings_.scope.synonyms_key.empty() && key == settings_.scope.synonyms_key;
  }
  const catalog_part& owner_of(std::string_view key) const;
  /// The part with the longest prefix of the key, or rest().
  const catalog_part& part_around(std::string_view key) const;
  bool has_parts_within(const std::string& prefix) const;
  /// Returns the parts that may have some of these keys: rest() first, and then ascending by prefix. It reads
  /// no engine.
  std::vector<const catalog_part*> parts_with(const key_ranges& keys) const;
  /// Returns the parts that a change of a key of the collection with this prefix may change. The empty prefix
  /// stands for the keys outside of collections, and for that of the synonyms.
  part_set parts_changed_by(const std::string& prefix) const;
  /// Whether some of these parts are lent.
  bool has_lent(const part_set& among) const;
  /// Returns the names of those of these parts that merge_part() is to be called for. Leaves out lent ones.
  std::vector<std::string> parts_with_work(const part_set& among) const;
  /// Returns the revision at which the key is indexed. Returns nothing if it is not, or if an engine that is
  /// being filled does not have that revision yet.
  std::optional<revision_t> revision_of(std::string_view key) const;
  /// As parts_with(), and also the part that is being filled with some of these keys.
  std::vector<const catalog_part*> parts_that_know(const key_ranges& keys) const;
  /// Returns the first keys of a range that parts_that_know() have, ascending.
  std::vector<std::string> first_keys(const key_ranges::range& keys, std::size_t most) const;

  /// Calls use(const engine&) for all engines, also for one that is being filled.
  template <class Use>
  void each_engine(Use use) const {
    each_part(*this, [&](const catalog_part& one) { use(*one.index); });
  }
  /// The sums over all engines, and the memory of the analyzers that they share.
  engine::sizes size() const;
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
  void set_lent(const part_set& parts, bool is_lent);
  std::optional<engine>& owner_to_change(std::string_view key);
  void note_left_out(std::string_view key, bool is_left_out);
  /// Null: there is none, or the key is not for it.
  const catalog_part* filled_with(std::string_view key) const;
  engine* filled_to_change(std::string_view key);
  catalog_part make_part(const collection_table::row& of);
  std::vector<collection_table::row> collections_at(const std::string& prefix) const;
  void check_rebuild();
  bool is_rebuild_complete() const;
  void install(catalog_part made);
  void finish_rebuild();
  void plan();

  engine_settings settings_;
  embedding_model model_; ///< of the cluster
  std::uint64_t model_changes_ = 0;
  std::optional<vector_settings> graph_;
  shared_analyzers analyzers_;
  shared_analyzers lent_analyzers_; ///< of the thread that borrows parts
  collection_table table_;
  catalog_part rest_;
  part_map parts_;
  std::optional<rebuild> rebuild_;
  bool settled_ = true;
  std::size_t loans_ = 0; ///< the calls of lend() that take_back() has not followed yet
};

} // namespace troupe::search
