#pragma once

// The files of the text index and of the vector graph: when the saver writes them, whether a start may use
// them, and when they leave the disk to the log.

#include "actors/search/index_saver_actor.hpp"
#include "actors/search/indexer_context.hpp"
#include "actors/search/save_schedule.hpp"

namespace troupe {

class saved_indexes {
public:
  explicit saved_indexes(indexer_context& context);

  /// The log index at which the text index was saved. None: there is no file that can be used, and the log
  /// says why.
  std::optional<index_t> find_text();
  /// Asks is_wanted() between turns.
  void load_text(collection_table collections, std::function<bool()> is_wanted,
                 std::function<void(saver_job_end&)> then);
  /// Logs why the text index is built again, and removes its file.
  void refuse_text(const std::string& why);
  void remove(search::index_kind of);
  /// Returns the revision of the file; none: nothing was loaded.
  std::optional<revision_t> load_vectors(search::catalog& into);
  bool fits_into_memory(search::index_kind of) const;

  /// Call about once a second while the index is complete.
  void tend(bool searches_wait);
  /// Ends the running save, and saves the indexes for which that is worth the time.
  void stop(std::function<void()> then) { stop(std::move(then), context_.time()); }

private:
  struct index_file {
    save_schedule schedule;
    /// The file knows the collections up to this entry; none: there is no file.
    std::optional<index_t> collections = {};
  };
  struct running_save {
    search::index_kind of;
    bool is_cancelled = false;
  };

  index_file& file(search::index_kind of) { return of == search::index_kind::text ? text_ : graph_; }
  bool is_kept(search::index_kind of) const { return options_.files && !options_.file_of(of).empty(); }
  void remove_file(const std::string& path) const;
  bool can_save(search::index_kind of) const;
  std::uint64_t unsaved_text_bytes() const;
  void yield_disk_space();
  void save(search::index_kind of, std::uint64_t bytes);
  void begin_save(search::catalog& index, std::uint64_t bytes);
  void end_save();
  void stop(std::function<void()> then, std::int64_t began_ms);
  void save_graph_at_stop(std::function<void()> then, std::int64_t began_ms);

  indexer_context& context_;
  const indexer_options& options_;
  index_saver_actor saver_;
  index_file text_;
  index_file graph_;
  std::optional<running_save> saving_;
  std::function<void()> after_save_; ///< set by stop()
};

} // namespace troupe
