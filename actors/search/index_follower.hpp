#pragma once

// Builds the index, and then fetches the changes of the key space, which index_updates puts into it.
//
// A node starts from its last snapshot, and the saved text index is mostly newer than that. So the follower
// first waits until the log is applied as far as the file. Then it has the file loaded and reads the whole
// key space, as for a rebuild, but indexes only the values that the file does not have. That is right for a
// file of any age.
//
// When the indexes do not fit into the memory, it follows as if they were turned off, so collections are
// still listed.

#include "actors/search/index_changes.hpp"
#include "actors/search/index_updates.hpp"
#include "actors/search/saved_indexes.hpp"

#include <variant>

namespace troupe {

/// Belongs to the indexer. "Follower" refers to the key space, and not to the role in Raft. A pull is one
/// request to the storage actor for changes. The initial scan reads all values of a read view, once after
/// each start(). A range scan (planned_scan) comes later, a portion with each pull, for the rebuild of a
/// collection or for lost keys.
class index_follower {
public:
  /// advanced() is called when the index may have become fresh enough for a search. Sets
  /// indexer_context::on_settled. The references must outlive this object.
  index_follower(indexer_context& context, saved_indexes& saved, storage_actor storage,
                 std::function<void()> advanced);

  /// Replaces the index with an empty one and begins to build it, from the saved files if they can be used.
  /// Answers to earlier requests are ignored from now on.
  void start();
  /// Does what is due by time: starts over after a failure, ends a rest, or stops waiting for a log that has
  /// not advanced for five minutes. `searches_wait` says whether searches wait for the index; that shortens
  /// this time to three seconds, and counts as note_search().
  void on_tick(bool searches_wait);
  /// Pulls changes if the follower is idle, drops the indexes if a snapshot needs their memory, and rebuilds
  /// them when a shortage of memory is over. Call it about once a second.
  void tend();
  /// Notes that a search has come or still waits. Pulls changes at once if the follower rests or is idle, and
  /// prevents rests for a second.
  void note_search();
  /// Replaces access() with this table if it is newer.
  void note_access(const storage::access_table& access);

  /// Returns whether the pull with which a search has ended a rest is still unanswered. Even stale searches
  /// wait for that pull, unless they have a cursor.
  bool is_refreshing() const;
  /// Returns whether the index is still being compared with a snapshot that has replaced the state.
  bool follows_snapshot() const { return context_.progress.applied < marks_.snapshot; }
  /// Continues to index the queues that were held back for a search; see index_updates::resume().
  void resume() { updates_.resume(); }
  /// Returns whether the indexes are given up for lack of memory.
  bool lacks_memory() const { return memory_.is_short(); }
  /// Returns the newest known permissions. While the index is complete, they are not older than any document.
  const storage::access_table& access() const { return access_; }
  const storage::embedding_state& embedding() const { return embedding_; }
  /// Returns the state of the index and of embedding. The caller adds the numbers of documents and vectors.
  /// While memory is lacking, the index is reported as not ready, with revisions of 0.
  search_status status() const;
  /// Reports the sizes of the text index and the vector index to node_memory.
  void publish(const search::engine::sizes& size) const;

private:
  /// A request to the storage actor has failed. The next tick starts over.
  struct failed {};
  /// The follower waits until the log is applied as far as the saved text index, and as far as
  /// indexer_options::log_replayed.
  struct awaiting_log {
    bool has_file = false;                              ///< there is a saved text index to load
    std::optional<storage::change_batch> position = {}; ///< the last answer of storage, without items
    std::int64_t since_ms = 0;                          ///< when that answer came
  };
  /// The saver reads the text index.
  struct loading {};
  /// The initial scan runs: the follower puts the values of a read view into the index.
  struct scanning {
    std::shared_ptr<search::catalog_loader> loader; ///< null: the index is built from nothing
  };
  /// The follower has asked storage for changes, or holds a batch that has to wait for the index worker or,
  /// if it changes the settings, at the gate.
  struct pulling {
    bool refreshes = false; ///< This pull has ended a rest for a search.
    bool waits = false;     ///< Storage answers only when something has changed.
  };
  /// Nobody searches, so the follower lets writes gather before the next pull.
  struct resting {
    std::int64_t until_ms = 0;
  };
  /// The index keeps no documents, so the follower pulls only for a search and in tend().
  struct idle {};
  using phase = std::variant<failed, awaiting_log, loading, scanning, pulling, resting, idle>;

  /// Wraps a callback, which is dropped if the follower has started over meanwhile.
  template <class... Arguments, class Callback>
  auto in_this_start(Callback callback);
  /// Sends a request to the storage actor, and calls then(catalog&, Answer&) as a change of the index that is
  /// being built. Calls fail() on an error or timeout. Does neither if the follower has started over.
  template <class Answer, class Request, class Then>
  void ask(Request request, caf::duration timeout, Then then);

  /// Sends `next`, and asks again until the log is applied as far as indexer_options::log_replayed and
  /// `saved`, the log index of the saved text index (none: there is no file). Then calls end_wait_for_log().
  /// Removes a file that is ahead of the log.
  void await_log(std::optional<index_t> saved, changes_request next);
  /// Ignores any open request for the log, and goes on to load the saved text index or, without a file, to
  /// the initial scan.
  void end_wait_for_log(bool has_file, const storage::change_batch& position);
  /// Has the saver load the text index with the collections of `position`, and then begins the initial scan.
  /// If the file does not fit into the memory or cannot be read, it is removed, and the scan indexes all
  /// values. Gives up the indexes if the memory runs out meanwhile.
  void load_text(const storage::change_batch& position);
  /// Logs `why`, removes the saved text index, and builds the index from nothing.
  void scan_without_file(const std::string& why);
  /// Begins the initial scan: opens a read view, takes over its model and collections, and loads the saved
  /// vector graph if the index keeps vectors. `from_file` has the loaded text index, or is null. No values
  /// are read if the index keeps no documents. Calls fail() if too many read views are open.
  void open_view(std::shared_ptr<search::catalog_loader> from_file);
  /// Indexes the remaining values of the read view, a batch at a time, then closes it and calls end_scan().
  /// Gives up the indexes if the memory runs out, and fails if the view has expired.
  void pull_items(std::uint64_t view);
  /// Abandons the current phase, so that the next tick starts over.
  void fail();
  /// Ends the initial scan. A loaded text index is first finished, in steps, and becomes the index. Then
  /// empties the backlog and begins to pull changes.
  void end_scan();
  /// Returns the loader of the saved text index during an initial scan that has one, and otherwise null.
  search::catalog_loader* loader() const;
  /// Asks storage for the next changes, and for the portion of a range scan if index_updates::next_scan() has
  /// one. The answer goes to receive(), and that to any earlier pull is ignored. There is no timeout; an
  /// error leads to fail(). Storage holds the request until something changes, except before the first
  /// complete batch, with a range scan, if the index keeps no documents, or if a search has ended a rest
  /// (`refreshes`).
  void pull_changes(bool refreshes);
  /// Handles the answer to a pull: takes over its permissions, and passes it to follow(). That waits for the
  /// index worker if index_updates::must_wait(). If the batch changes the model or the collections, or drops
  /// vectors, that is first applied at the gate. `keeps` is keeps_documents() at the time of the request, and
  /// `scan` the range scan that was planned then. If the batch changes keeps_documents(), it only starts
  /// over.
  void receive(storage::change_batch& batch, bool keeps, const std::optional<planned_scan>& scan);
  /// Applies the model, the collections and the dropped vectors of a batch to the index and the backlog.
  void use_settings(search::catalog& index, const storage::change_batch& batch);
  /// Moves the changes of a batch into the backlog, and then pulls again, rests or becomes idle. Their
  /// indexing begins with the next complete batch, which may be this one. `keeps` and `scan` are as in
  /// receive().
  void follow(storage::change_batch& batch, bool keeps, const std::optional<planned_scan>& scan);
  /// Takes over the embedding counters of a batch, and its vector revisions: lower ones always, higher ones
  /// only if the batch is complete. Calls indexer_options::on_embeddings_retry after a retry_embeddings
  /// command.
  void note_vectors(storage::change_batch& batch);
  /// Publishes the progress and calls advanced(). Also drops the vectors of the loaded graph that no change
  /// can adopt any more. Call it when changes have been fetched or indexed.
  void progress_changed();
  /// Calls progress_changed(). Also asks for the next portion of a range scan, if one is due and the follower
  /// only waits for changes, rests or is idle.
  void after_indexing();
  /// Switches the index to this model, and resets the vector revision of the backlog. If the index cannot
  /// keep vectors of the model, that is only logged.
  void use_model(search::catalog& index, const storage::embedding_state& embedding);
  /// Starts over without indexes, for lack of memory. Removes the saved text index if it was being loaded,
  /// unless the memory is needed for a snapshot. Does nothing if the index keeps no documents anyway.
  void give_up_indexes();
  /// Sets indexer_context::progress from the backlog, and reports it to node_memory. It stays zero until all
  /// keys have reached the first complete batch.
  void publish_progress();

  /// Returns whether the vector index is enabled, and the cluster or a collection has a model.
  bool keeps_vectors(const embedding_model& model, const collection_table& collections) const;
  /// Returns whether the index has anything to contain: it has a text index or keeps_vectors(), and memory is
  /// not lacking.
  bool keeps_documents(const embedding_model& model, const collection_table& collections) const;
  bool keeps_documents() const { return keeps_documents(embedding_.model, collections()); }
  index_memory::settings index_settings() const { return {collections().version(), embedding_.id}; }
  /// Returns the collections of the index that is being loaded, or else those of the current one.
  const collection_table& collections() const {
    return (context_.loading ? *context_.loading : context_.index()).table();
  }

  indexer_context& context_;
  const indexer_options& options_;
  saved_indexes& saved_;
  storage_actor storage_;
  std::function<void()> advanced_;
  index_memory memory_;
  indexing_meter meter_{options_.memory};
  index_updates updates_;

  phase phase_;
  std::uint64_t starts_ = 0;        ///< changes when open callbacks become obsolete; see in_this_start()
  std::uint64_t pulls_ = 0;         ///< the number of the only pull whose answer counts
  storage::feed_position position_; ///< where the next pull goes on
  index_progress fetched_;          ///< as of the last complete batch
  storage::embedding_state embedding_;
  storage::access_table access_;
  std::uint64_t unembedded_ = 0; ///< values that wait for their vector, cluster-wide
  std::uint64_t given_up_ = 0;   ///< values that are marked as failed, cluster-wide
  std::uint64_t retries_ = 0;    ///< change_batch::retries of the last batch
  /// Positions that the index has to reach with all keys.
  struct log_marks {
    std::optional<index_t> ready;           ///< the end of the first complete batch
    index_t snapshot;                       ///< the end of the last batch that reported a snapshot
    std::optional<revision_t> adopts_until; ///< Changes up to here may adopt vectors of the loaded graph.
  } marks_;
  std::optional<std::int64_t> searched_ms_; ///< the time of the last note_search()
};

} // namespace troupe
