#pragma once

// The work of the indexer actor. indexer_driver.cpp follows the key space, indexer_search.cpp answers
// searches, indexer_saved_text.cpp saves and loads the text index, indexer_memory.cpp gives the indexes up
// when they do not fit, and indexer_actor.cpp has the table of messages and the periodic work.

#include "actors/answer_collector.hpp"
#include "actors/search/index_memory.hpp"
#include "actors/search/indexer_actor.hpp"
#include "actors/search/kept_results.hpp"
#include "actors/search/long_task.hpp"
#include "actors/search/pending_searches.hpp"
#include "actors/search/save_schedule.hpp"
#include "search/engine/catalog.hpp"

namespace troupe {

class indexer_driver {
public:
  indexer_driver(indexer_pointer self, indexer_options options, storage_actor storage,
                 embed_worker_actor worker, caf::strong_actor_ptr raft);

  // indexer_driver.cpp
  /// Starts over, from the saved text index and a read view of the key space.
  void start();
  /// Does a bounded part of the engine's background work and of the slow searches, and schedules the next.
  void merge();

  // indexer_search.cpp
  void accept(search_batch& batch);
  void answer_ready();
  void answer_overdue();

  // indexer_actor.cpp
  void on_tick(const tick& t);
  /// Asks for an early tick if a deadline may pass before the ticker's next one.
  void want_tick();

  // indexer_saved_text.cpp
  /// Saves the text index for the next start, if that is worth the time.
  void stop();

  /// For tests that compare indexes; null before the first start.
  const search::catalog* engine() const { return engine_ ? &*engine_ : nullptr; }

private:
  // Following the key space.
  void make_engine(const storage::embedding_state& embedding);
  void open_view();
  void start_engine(const read_view_opened& view);
  void pull_items(const read_view_opened& view);
  void end_items(const read_view_opened& view);
  void pull_changes();
  /// `keeps`: whether the request has asked for documents.
  void use_changes(storage::change_batch& batch, bool keeps,
                   const std::optional<search::scan_position>& scan);
  /// Brings an index that rests or has no documents up to date, so that waiting searches are answered.
  void ask_position();
  /// Returns whether the next pull is left to a tick or a search.
  bool rest_after(const storage::change_batch& batch);
  /// `scan`: what the request for this batch has asked for. False: the memory has run out midway.
  bool follow(storage::change_batch& batch, const std::optional<search::scan_position>& scan);
  void use_model(const storage::embedding_state& embedding);
  /// Takes the values. False: the memory has run out midway.
  bool put_all(std::vector<storage::key_change>& changes);
  /// Takes the value.
  void put(storage::key_change& change);
  void log_synonym_problems() const;
  void put_vectors(const storage::key_change& change);
  void drop_unadopted();
  void want_merge();
  /// Makes sure that merge() is called.
  void wake();
  /// Whether the configuration and this model give the index anything to contain.
  bool keeps_documents(const embedding_model& model) const;
  std::optional<search::vector_settings> graph_settings(const embedding_model& model) const;

  // The memory limit.
  /// None: there is no text index.
  std::optional<search::text_settings> text_settings() const;
  index_memory::settings index_settings() const;
  void publish_progress();
  void publish_size(const search::engine::sizes& size) const;
  bool file_fits(const std::string& path);
  /// Starts over without indexes; `engine_` may be another one afterwards. Not from inside `task_`.
  void give_up_indexes();
  /// About once a second.
  void tend_memory();
  void refuse_for_memory(const routed_search& s);

  // The saved text index.
  bool saves_text() const;
  void remove_file(const std::string& path) const;
  /// Leads to open_view(), with or without `loaded_`.
  void start_from_saved_text();
  void refuse_saved_text(const std::string& why);
  void await_log(index_t saved);
  void load_text();
  void drop_unconfirmed();
  bool can_save_text() const;
  /// For save_schedule.
  std::uint64_t unsaved_text_bytes() const;
  void remove_saved_text();
  /// For a saved index of about so many bytes, beside the log and a snapshot.
  result<void> make_room_for(const std::string& path, std::uint64_t bytes) const;
  void yield_disk_space();
  void save_text();
  /// For each tick.
  void tend_saved_text();

  // Answering searches.
  void answer(routed_search& s, search_result r);
  /// Null: the search is not allowed, and was refused.
  const storage::access_rights* rights_for(const routed_search& s);
  void run(routed_search s);
  /// Whether it has to wait for a collection that was not indexed before.
  bool waits_for_rebuild(const routed_search& s) const;
  void list_collections(const routed_search& s);
  /// A request on its way from run() to its answer.
  struct running_search {
    routed_search asked;
    /// For each of its searches: of the text whose vector it has, for the answer.
    std::vector<std::vector<search_correction>> corrections = {};
    std::optional<model_id> embedded_by = {};
  };
  /// Why this node cannot answer the search; nothing: it can, if need be after embedding the query.
  std::optional<search_result> lacks_index_for(const search_request& request) const;
  /// Embeds the queries that have no vector, one after the other, and searches.
  void embed_and_run(const std::shared_ptr<running_search>& s);
  void use_embedding(const std::shared_ptr<running_search>& s, std::size_t number, embedded_texts& made);
  void search_now(const std::shared_ptr<running_search>& s);
  void run_in_turns(const std::shared_ptr<running_search>& s, std::function<void()> work);
  /// These may be suspended (search_runner), and meanwhile other searches use the members of this class.
  void embed_query(const std::shared_ptr<running_search>& s, std::size_t number);
  void search_and_answer(running_search& s);
  search_result find_all(const running_search& s, const storage::access_rights& rights);
  search_result find(const search_request& r, const storage::access_rights& rights);
  search_result first_page(const search_request& r, const storage::access_rights& rights);
  search_result next_page(const search_request& r, const storage::access_rights& rights);
  /// Precondition: the results with this number are kept.
  void show_page(search_result& out, std::uint64_t number, std::uint32_t first, std::uint32_t limit);
  bool embeds_queries() const;
  std::int64_t time() const { return options_.now_ms ? options_.now_ms() : now_ms_; }

  void save_if_due();
  void report();
  /// All zero while the index is being built, since nothing is complete until then.
  index_progress progress() const {
    return ready_ ? index_progress{true, applied_, revision_, vector_revision_} : index_progress{};
  }
  search_status status() const;

  indexer_pointer self_;
  indexer_options options_;
  storage_actor storage_;
  embed_worker_actor worker_;
  caf::strong_actor_ptr raft_;

  index_memory memory_{options_.memory};
  std::optional<search::catalog> engine_;
  std::uint64_t generation_ = 0; ///< counts starts; answers to requests of an earlier one are ignored
  bool started_ = false;         ///< false: the next tick calls start()
  bool ready_ = false;
  index_t applied_;
  revision_t revision_;
  revision_t vector_revision_;
  std::uint64_t unembedded_ = 0; ///< values that wait for their vector, cluster-wide
  std::uint64_t given_up_ = 0;   ///< values that are marked as failed, cluster-wide
  storage::embedding_state embedding_;
  storage::access_table access_; ///< while ready_, not older than any document
  bool merging_ = false;         ///< a merge_index message is under way
  bool needs_merge_ = false;
  bool pulling_ = false; ///< storage has not answered the last changes_request

  pending_searches pending_searches_;
  kept_results kept_results_;
  answer_collector answers_;
  std::size_t embedding_queries_ = 0; ///< queries that the worker is embedding
  std::int64_t now_ms_ = 0;
  std::int64_t next_report_ms_ = 0;
  std::int64_t next_save_ms_ = 0;
  bool adopting_ = false;     ///< changes may still adopt vectors of the loaded graph
  std::uint64_t unsaved_ = 0; ///< vectors added or removed since the graph was saved
  bool has_vector_file_ = false;
  std::int64_t own_tick_due_ms_ = 0;
  std::optional<std::int64_t> searched_ms_;    ///< when the last search came
  std::optional<std::int64_t> rests_until_ms_; ///< none: it does not rest
  bool refreshing_ = false; ///< a search has ended the rest; even stale ones wait for that pull

  struct log_wait {
    storage::change_batch position; ///< without items
    std::int64_t since_ms = 0;
  };
  std::optional<log_wait> awaiting_;      ///< the log is not applied as far as the saved text index yet
  std::optional<search::catalog> loaded_; ///< from the saved text index, until it becomes `engine_`
  bool confirming_ = false;               ///< `engine_` was loaded, and the read view is being put
  bool stepping_ = false;                 ///< a step of `task_` waits for suspended searches
  save_schedule text_saves_;
  /// The file knows the collections up to this entry; none: there is no file.
  std::optional<index_t> saved_collections_;

  // Last: when they are suspended, they refer to the other members.
  long_task task_;
  search_runner runner_;
};

} // namespace troupe
