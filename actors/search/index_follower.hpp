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

class index_follower {
public:
  /// advanced() is called when the index may have become fresh enough for a search.
  index_follower(indexer_context& context, saved_indexes& saved, storage_actor storage,
                 std::function<void()> advanced);

  /// Starts over with an empty index.
  void start();
  void on_tick(bool searches_wait);
  /// Call about once a second.
  void tend();
  /// A search has come or still waits: ends a rest, and brings an index without documents up to date.
  void note_search();
  /// Keeps the newer table.
  void note_access(const storage::access_table& access);

  /// A search has ended a rest. Even stale ones wait for that pull.
  bool is_refreshing() const;
  /// Whether the index is still being compared with a snapshot that has replaced the state.
  bool follows_snapshot() const { return context_.progress.applied < marks_.snapshot; }
  /// As index_updates::resume().
  void resume() { updates_.resume(); }
  bool lacks_memory() const { return memory_.is_short(); }
  /// While the index is complete, it is not older than any document.
  const storage::access_table& access() const { return access_; }
  const storage::embedding_state& embedding() const { return embedding_; }
  search_status status() const;
  /// Tells node_memory.
  void publish(const search::engine::sizes& size) const;

private:
  /// The next tick starts over.
  struct failed {};
  /// The log is not applied as far as the saved text index, or as indexer_options::log_replayed.
  struct awaiting_log {
    bool has_file = false;
    std::optional<storage::change_batch> position = {}; ///< without items
    std::int64_t since_ms = 0;
  };
  /// The saver reads the text index.
  struct loading {};
  /// It puts the values of a read view.
  struct scanning {
    std::shared_ptr<search::catalog_loader> loader; ///< null: the index is built from nothing
  };
  /// It has asked storage for changes, or waits at the gate with a batch that changes the settings.
  struct pulling {
    bool refreshes = false;
    bool waits = false; ///< Storage answers only when something has changed.
  };
  /// Nobody searches, so it lets writes gather.
  struct resting {
    std::int64_t until_ms = 0;
  };
  /// The index has no documents, and follows only when it is asked something.
  struct idle {};
  using phase = std::variant<failed, awaiting_log, loading, scanning, pulling, resting, idle>;

  /// Wraps a callback, which is dropped if the follower has started over meanwhile.
  template <class... Arguments, class Callback>
  auto in_this_start(Callback callback);
  /// Asks storage, and calls then(catalog&, Answer&) as a change of the index that is being built.
  template <class Answer, class Request, class Then>
  void ask(Request request, caf::duration timeout, Then then);

  void await_log(std::optional<index_t> saved, changes_request next);
  void end_wait_for_log(bool has_file, const storage::change_batch& position);
  void load_text(const storage::change_batch& position);
  void scan_without_file(const std::string& why);
  void open_view(std::shared_ptr<search::catalog_loader> from_file);
  void pull_items(std::uint64_t view);
  /// The next tick starts over.
  void fail();
  void end_scan();
  search::catalog_loader* loader() const;
  void pull_changes(bool refreshes);
  void receive(storage::change_batch& batch, bool keeps, const std::optional<planned_scan>& scan);
  void use_settings(search::catalog& index, const storage::change_batch& batch);
  void follow(storage::change_batch& batch, bool keeps, const std::optional<planned_scan>& scan);
  void note_vectors(storage::change_batch& batch);
  /// Call when changes have been fetched or indexed.
  void progress_changed();
  /// As progress_changed(). Also asks for the next values of a scan, if it waits for changes only.
  void after_indexing();
  void use_model(search::catalog& index, const storage::embedding_state& embedding);
  void give_up_indexes();
  void publish_progress();

  bool keeps_vectors(const embedding_model& model, const collection_table& collections) const;
  /// Whether the configuration and these models give the index anything to contain.
  bool keeps_documents(const embedding_model& model, const collection_table& collections) const;
  bool keeps_documents() const { return keeps_documents(embedding_.model, collections()); }
  index_memory::settings index_settings() const { return {collections().version(), embedding_.id}; }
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
  std::uint64_t starts_ = 0;
  std::uint64_t pulls_ = 0;
  storage::feed_position position_;
  index_progress fetched_; ///< as of the last complete batch
  storage::embedding_state embedding_;
  storage::access_table access_;
  std::uint64_t unembedded_ = 0; ///< values that wait for their vector, cluster-wide
  std::uint64_t given_up_ = 0;   ///< values that are marked as failed, cluster-wide
  std::uint64_t retries_ = 0;    ///< as in the last batch
  /// Places in the log that the index has to reach with all keys.
  struct log_marks {
    std::optional<index_t> ready;           ///< that of the first complete batch
    index_t snapshot;                       ///< that of the last batch after an installed snapshot
    std::optional<revision_t> adopts_until; ///< Changes up to here may adopt vectors of the loaded graph.
  } marks_;
  std::optional<std::int64_t> searched_ms_;
};

} // namespace troupe
