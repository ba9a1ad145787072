#pragma once

// The files of the text index and of the vector graph: when the saver writes them, whether a start may use
// them, and when they leave the disk to the log.

#include "actors/search/index_saver_actor.hpp"
#include "actors/search/indexer_context.hpp"
#include "actors/search/save_schedule.hpp"

namespace troupe {

class saved_indexes {
public:
  /// Starts the saver if the options have a file system, and removes the temporary files of interrupted
  /// saves.
  explicit saved_indexes(indexer_context& context);

  /// Returns the log index at which the text index was saved, or nothing if there is no file that can be
  /// used. Removes the file if its origin cannot be read or is another cluster, and logs why. Also removes it
  /// if the text index is turned off.
  std::optional<index_t> find_text();
  /// Has the saver load the text index into a new catalog with these collections, and calls `then` with the
  /// outcome. Asks is_wanted() between turns; if that returns false, the job ends with `gave_up`.
  /// Precondition: find_text() has found a file.
  void load_text(collection_table collections, std::function<bool()> is_wanted,
                 std::function<void(saver_job_end&)> then);
  /// Logs why the text index is built again, and removes its file. The precondition is that of remove().
  void refuse_text(const std::string& why);
  /// Removes the files of this index. A missing file is fine, and other errors are only logged. Precondition:
  /// the options have a file system.
  void remove(search::index_kind of);
  /// Loads the saved vector graphs on the calling thread, and returns the newest mod revision in them.
  /// Returns nothing if there is no file or it does not fit into the memory. Other errors are logged, and the
  /// result is then the revision of what was loaded in spite of them, which may be 0.
  std::optional<revision_t> load_vectors(search::catalog& into);
  /// Returns whether the memory has room for the total size of this index's files. A file that is missing or
  /// cannot be opened counts as empty. Precondition: the options have a file system.
  bool fits_into_memory(search::index_kind of) const;

  /// Removes the files if the disk is nearly full, and begins a save if one is due and none runs. The text
  /// index comes first. No save of the graph begins while `searches_wait`, or while vectors wait to be added
  /// to it. Call it about once a second while the index is complete and the index worker is idle.
  void tend(bool searches_wait);
  /// Waits for the running save, saves the indexes for which that is worth the time, and calls `then`. If the
  /// index is not complete, calls `then` at once. While a collection is being rebuilt, no further save
  /// begins. Precondition: the index worker is idle.
  void stop(std::function<void()> then) { stop(std::move(then), context_.time()); }

private:
  struct index_file {
    save_schedule schedule;
    /// The version of the collection table that the file knows, as a log index. None: there is no file.
    std::optional<index_t> collections = {};
  };
  struct running_save {
    search::index_kind of;
    bool is_cancelled = false;
  };

  index_file& file(search::index_kind of) { return of == search::index_kind::text ? text_ : graph_; }
  /// Returns whether the options give this index a file.
  bool is_kept(search::index_kind of) const { return options_.files && !options_.file_of(of).empty(); }
  /// Removes a file, and logs any error except that it is missing.
  void remove_file(const std::string& path) const;
  /// Returns whether this index exists, has a file in the options, and is complete and not being rebuilt.
  bool can_save(search::index_kind of) const;
  /// Returns the bytes of text that have changed since the last save. Returns UINT64_MAX, to force a save, if
  /// the file may have words of a collection that is now kept out of the indexes.
  std::uint64_t unsaved_text_bytes() const;
  /// Removes the saved indexes, the graph first, and cancels their save, as long as less than
  /// indexer_options::log_room_bytes is free. The next periodic save of a removed index waits as after a
  /// failure. A full disk makes the log release its reserve, which is not for derived data.
  void yield_disk_space();
  /// Asks the gate for a change that begins the save, unless it is cancelled or impossible by then. `bytes`
  /// is about the size of the file. Precondition: no save is running.
  void save(search::index_kind of, std::uint64_t bytes);
  /// Hands the index to the saver, and records the outcome when that answers. Before a save of the graph,
  /// drops the loaded vectors that no value has adopted. The job gives up if it is cancelled, or if the
  /// index, its collections or its model are replaced. A failure is only logged. Call it from a change of the
  /// whole index.
  void begin_save(search::catalog& index, std::uint64_t bytes);
  /// Notes that no save is running, resumes the background work of the index, and continues a stop().
  void end_save();
  /// Does the work of stop(), which was called at `began_ms`.
  void stop(std::function<void()> then, std::int64_t began_ms);
  /// Saves the graph if enough of it has changed, and calls `then` in any case. This save cannot be
  /// interrupted, so it begins only if a disk that writes 50 MB/s would end it within 15 seconds of
  /// `began_ms`.
  void save_graph_at_stop(std::function<void()> then, std::int64_t began_ms);

  indexer_context& context_;
  const indexer_options& options_;
  index_saver_actor saver_;
  index_file text_;
  index_file graph_;
  std::optional<running_save> saving_;
  std::function<void()> after_save_; ///< set by stop(), and called when the running save ends
};

} // namespace troupe
