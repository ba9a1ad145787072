#pragma once

// Builds the index, and keeps it at the newest state of the key space.
//
// A node starts from its last snapshot, and the saved text index is mostly newer than that. So the follower
// first waits until the log is applied as far as the file. Then it has the file loaded and reads the whole
// key space, as for a rebuild, but indexes only the values that the file does not have. That is right for a
// file of any age.
//
// When the indexes do not fit into the memory, it follows as if they were turned off, so collections are
// still listed.

#include "actors/search/index_changes.hpp"
#include "actors/search/saved_indexes.hpp"

#include <variant>

namespace troupe {

class index_follower {
public:
  /// advanced() is called when indexer_context::progress has changed.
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

  /// A search has ended a rest. Even stale ones wait for that pull, unless a slow search holds it up.
  bool is_refreshing() const;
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
  /// The log is not applied as far as the saved text index.
  struct awaiting_log {
    std::optional<storage::change_batch> position = {}; ///< without items
    std::int64_t since_ms = 0;
  };
  /// The saver reads the text index.
  struct loading {};
  /// It puts the values of a read view.
  struct scanning {
    bool from_file = false;
  };
  /// It has asked storage for changes.
  struct pulling {
    bool refreshes = false;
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
  /// Asks storage, and calls then(catalog&, Answer&) as a change of the index.
  template <class Answer, class Request, class Then>
  void ask(Request request, caf::duration timeout, Then then);

  void await_log(index_t saved, changes_request next);
  void load_text(const storage::change_batch& position);
  void scan_without_file(const std::string& why);
  void open_view(std::shared_ptr<search::catalog> loaded);
  void pull_items(std::uint64_t view);
  void end_scan(search::catalog& index);
  void pull_changes(bool refreshes);
  void use_changes(search::catalog& index, storage::change_batch& batch, bool keeps,
                   const std::optional<search::scan_position>& scan);
  bool follow(search::catalog& index, storage::change_batch& batch,
              const std::optional<search::scan_position>& scan);
  void use_model(search::catalog& index, const storage::embedding_state& embedding);
  bool put_all(search::catalog& index, std::span<storage::key_change> changes);
  void give_up_indexes();
  void publish_progress();

  bool keeps_vectors(const embedding_model& model, const collection_table& collections) const;
  /// Whether the configuration and these models give the index anything to contain.
  bool keeps_documents(const embedding_model& model, const collection_table& collections) const;
  bool keeps_documents() const { return keeps_documents(embedding_.model, context_.index().table()); }
  index_memory::settings index_settings() const {
    return {context_.index().table().version(), embedding_.id};
  }

  indexer_context& context_;
  const indexer_options& options_;
  saved_indexes& saved_;
  storage_actor storage_;
  std::function<void()> advanced_;
  index_memory memory_;

  phase phase_;
  std::uint64_t starts_ = 0;
  index_progress reached_;
  storage::embedding_state embedding_;
  storage::access_table access_;
  std::uint64_t unembedded_ = 0; ///< values that wait for their vector, cluster-wide
  std::uint64_t given_up_ = 0;   ///< values that are marked as failed, cluster-wide
  std::uint64_t retries_ = 0;    ///< as in the last batch
  /// Changes up to this revision may adopt vectors of the loaded graph.
  std::optional<revision_t> adopts_until_;
  std::optional<std::int64_t> searched_ms_;
};

} // namespace troupe
