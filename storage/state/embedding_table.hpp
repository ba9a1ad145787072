#pragma once

// The vectors of values: the model in force, the stored embedding of each key's newest value, and the values
// that still wait for the embedder. It also holds the collections, which say what is embedded. Part of the
// replicated state: depends only on the commands in the log.
//
// A stored embedding belongs to one value (key and mod_revision) and one model, and only improves: embedded
// replaces failed and skipped, and everything else is ignored. Applying the same stored embeddings again in
// the same order therefore changes nothing, and a read view may read the table while it changes
// (storage/snapshots/read_view.hpp). retry() keeps this true by removing skipped embeddings with the failed
// ones: which of the two a value had may differ when entries are applied again. Of a client's vectors the
// last one stays, which also gives the same result each time.
//
// Not thread-safe. Never copied.

#include "storage/state/change.hpp"
#include "storage/state/key_space.hpp"

#include <functional>
#include <memory>
#include <string_view>
#include <vector>

namespace troupe::storage {

class embedding_table {
public:
  embedding_table();
  embedding_table(const embedding_table&) = delete;
  embedding_table& operator=(const embedding_table&) = delete;
  ~embedding_table();

  const embedding_state& state() const { return state_; }
  /// The model of state(), for other threads; null if none was ever set.
  const std::shared_ptr<const embedding_model>& shared_model() const { return shared_model_; }
  /// If false, there are neither stored embeddings nor waiting values.
  bool keeps_vectors() const {
    return state_.model.provider != embedding_provider::none || collections_.has_models();
  }
  const embedding_model& model_of(std::string_view key) const {
    return collections_.model_of(key, state_.model);
  }

  /// Sets the model of the cluster, or that of an alias; does nothing if it is already in force. Its values
  /// lose their stored embeddings, and wait if the nodes make the vectors, which takes time proportional to
  /// the number of keys. free_some frees the old embeddings.
  void set(model_id id, embedding_model model, const key_space& keys);

  const collection_table& collections() const { return collections_; }
  /// The values that get another model, or of which the nodes embed other texts, lose their stored embeddings
  /// and wait again, which takes time proportional to their number.
  outcome change_collections(collection_change change, index_t entry, const key_space& keys);
  /// Whether an embedding of this key that names this model may be stored. The cluster's embedder names the
  /// later one of the model's id and the version of the collections, so that what it has made by former
  /// settings is refused.
  bool accepts(std::string_view key, model_id named) const;

  /// Frees about `work` stored embeddings and waiting values of former models and of closed read views;
  /// returns whether there are more.
  bool free_some(std::size_t work, const key_space& keys);

  /// The value with this mod_revision is no longer the newest of its key. Call for every value that is
  /// overwritten or deleted while keeps_vectors(). A client's vectors stay while a read view may need them.
  void forget(std::string_view key, revision_t mod_revision, const key_space& keys);
  /// The key has a new value, which keeps the stored embedding of the former one. False: there is none; call
  /// forget() and add_pending() then.
  bool carry_over(std::string_view key, revision_t mod_revision);
  /// A new value waits for the embedder, if the nodes make its vectors.
  void add_pending(std::string_view key, revision_t mod_revision);
  /// Precondition: the key has a model, and this is the newest value of the key. Returns false if the vectors
  /// do not have the model's dimension; the value is then stored as failed.
  bool put_embedding(std::string_view key, revision_t mod_revision, embedding_outcome outcome, blob vectors);
  /// The values that have a stored embedding without vectors wait again, if the nodes make them. Takes time
  /// proportional to the number of stored embeddings. `also_cut`: so do those with limits::few_passages_max
  /// passages, whose text may go on.
  void retry(bool also_cut = false);
  /// Calls of retry(), which snapshots do not have.
  std::uint64_t retries() const { return retries_; }

  /// Null if the value with this mod_revision has no embedding. One that was carried over has a later
  /// mod_revision, and is found too: a snapshot needs it for the entry that carries it over. Valid until the
  /// next change.
  const stored_embedding* find(std::string_view key, revision_t mod_revision) const;
  /// As find(), and also the vectors that a client had stored for a value of an open read view: nobody could
  /// make them again for a backup.
  const stored_embedding* find_for_view(std::string_view key, revision_t mod_revision) const;
  /// The vectors of a client that a change of a collection has dropped after the entry of a read view.
  const stored_embedding* find_dropped(std::string_view key, revision_t mod_revision, index_t view,
                                       std::uint32_t dimension) const;
  /// As state_machine::vector_revision; `newest` is the revision of the key space.
  revision_t vector_revision(revision_t newest) const;
  vector_revisions vector_revision_by_model() const;
  std::uint64_t pending() const;
  bool has_pending(std::string_view alias) const;
  /// Values that the cluster's embedder has given up.
  std::uint64_t failed() const;
  /// Visits the waiting values of a model after (after, key), ordered by mod_revision and key, while `visit`
  /// returns true.
  using pending_visitor = std::function<bool(std::string_view key)>;
  void walk_pending(std::string_view alias, revision_t after, std::string_view key,
                    const pending_visitor& visit) const;
  /// Bytes of all vectors, and 64 for each stored embedding.
  std::uint64_t bytes() const { return bytes_; }

  /// Restores an empty table: first the model, then the stored embeddings by ascending key, and add_pending()
  /// for each value without one. errc::corrupt for a state that no table can have.
  result<void> load(embedding_state state, index_t applied);
  result<void> load(std::string_view key, stored_embedding embedding);
  /// Before the values.
  void load(collection_table collections) { collections_ = std::move(collections); }

private:
  struct content;

  std::uint64_t charge(const stored_embedding& e) const;
  /// Returns the model with which the nodes embed the values of this key, or null if they do not.
  const embedding_model* awaited_model(std::string_view key) const;
  /// Does add_pending() for all keys with this prefix.
  void add_all_pending(const std::string& prefix, const key_space& keys);
  outcome replace_collection(const collection_change& change, index_t entry, const key_space& keys);
  void drop(std::string_view key, revision_t mod_revision, const embedding_model& model,
            const key_space& keys);

  embedding_state state_;
  std::shared_ptr<const embedding_model> shared_model_;
  collection_table collections_;
  std::unique_ptr<content> content_;
  std::vector<std::unique_ptr<content>> dropped_; ///< of former models
  std::uint64_t bytes_ = 0;
  std::uint64_t retries_ = 0;
};

} // namespace troupe::storage
