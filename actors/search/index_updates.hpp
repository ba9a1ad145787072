#pragma once

// Indexes the backlog, a step at a time. The collections take turns, and each step waits at the gate only for
// the searches of its own collection. The indexer takes a step by itself if the whole queue fits into one
// step, and leaves the others to the index worker. This class also says which values have to be scanned:
// those of a collection that is being rebuilt, and those whose changes were lost. A scan reads the key space
// a portion at a time.

#include "actors/messages/storage_messages.hpp"
#include "actors/search/index_memory.hpp"
#include "actors/search/indexer_context.hpp"

#include <set>

namespace troupe {

/// A range whose first values the next request for changes asks for too.
struct planned_scan {
  key_ranges::range keys;
  /// The position of the rebuild that needs the values. None: the keys are lost, and are to be compared.
  std::optional<search::scan_position> of_rebuild = {};
};

class index_updates {
public:
  struct handlers {
    /// Is called when a group of changes, or the portion of a scan, has been indexed.
    std::function<void()> indexed;
    /// Is called when a step has run out of memory, or a snapshot needs that. The index then lacks changes,
    /// and has to be given up.
    std::function<void()> out_of_memory;
  };

  /// The context must outlive this object.
  index_updates(indexer_context& context, handlers on);

  /// Replaces the backlog with an empty one, for an index that has all changes up to `reached`. Steps that
  /// are on their way are dropped. With a memory limit, the backlog may take at most a sixteenth of that.
  void reset(index_progress reached);
  /// Adapts the backlog to the collections and the model that the index has just got; see
  /// index_backlog::use(). Also does what rebuild_changed() does. Call it from a change of the whole index.
  void settings_changed(const std::function<bool(std::string_view)>& has_outdated_vectors);
  /// Keeps the waiting portion from counting as progress of a rebuild. Call it when a rebuild may have begun
  /// again, with an engine that lacks the first values of that portion.
  void rebuild_changed();
  /// Returns the range to scan next. Rebuilds and lost ranges take turns. Returns nothing if there is
  /// neither, and while the last portion is not indexed.
  std::optional<planned_scan> next_scan() const;
  /// Returns whether add() has to wait, because comparing the lost keys of `scan` would read a part that the
  /// index worker is changing.
  bool must_wait(const std::optional<planned_scan>& scan) const;
  /// Moves the changes of a batch into the backlog, and also the values that `scan` has asked for. None of
  /// them is indexed before close(). If the batch is `behind`, all keys are first marked as lost.
  /// Precondition: must_wait(scan) is false.
  void add(storage::change_batch& batch, const std::optional<planned_scan>& scan);
  /// Declares that the batches so far have all changes up to `reached`, and begins to index the queues that
  /// are ready. Queues of up to indexer_options::step_bytes in total go to the gate at once, the others
  /// later. Also ends the portion of a scan that has no values in the backlog, and then calls
  /// handlers::indexed.
  void close(index_progress reached);
  /// Schedules a step for each queue that is ready and has none, such as one that was held back for a search.
  void resume();

private:
  /// The portion of a scan that waits in the backlog.
  struct portion {
    std::weak_ptr<const void> ticket;                ///< expires when its values have left the backlog
    std::optional<search::scan_position> of_rebuild; ///< none: it advances no rebuild
    std::optional<std::string> next;                 ///< where the scan goes on; none: it is at its end
    key_ranges::range keys;                          ///< the part of the range that was read
  };

  /// Queues the values that were found in a lost range, and a deletion for each key that only the index has.
  /// If the index has very many keys there, only the first ones are compared, and the rest stays lost.
  void add_compared(const key_ranges::range& asked, storage::scanned_values found,
                    const change_queue::ticket& ticket);
  /// Frees the changes of dropped queues, one group for each message of the indexer.
  void free_dropped();
  /// Calls step() after the messages that have arrived and, for a long queue, when the index worker is free.
  /// Skips the step if further changes are being fetched by then; close() schedules it again.
  void step_later(const std::string& queue);
  /// Asks the gate for a change of the queue's parts, which calls index_some().
  void step(const std::string& queue);
  /// Returns whether the queue has more than one step's bytes, so that the index worker takes its steps.
  bool is_long(const std::string& queue) const;
  /// Indexes one step of the queue, on the index worker if is_long(). Then schedules the next step and calls
  /// the handlers that are due. Call it from a change of the queue's parts.
  void index_some(search::catalog& index, const std::string& queue);
  /// Forgets the portion of a scan if it has left the backlog, and returns whether it did. Advances its
  /// rebuild, unless some of its keys were lost meanwhile: then the portion is scanned again.
  bool end_portion(search::catalog& index);
  /// Tells the node how much waits to be indexed, and whose writers have to slow down.
  void report_backlog();

  indexer_context& context_;
  std::shared_ptr<indexing_meter> own_meter_;    ///< for steps on the indexer's thread
  std::shared_ptr<indexing_meter> worker_meter_; ///< for steps on the index worker
  handlers on_;
  std::uint64_t resets_ = 0;       ///< counts reset(), so that older steps can be dropped
  std::set<std::string> stepping_; ///< These queues have a step on its way.
  std::optional<portion> portion_;
  bool rebuild_was_last_ = false; ///< Rebuilds and lost keys take turns.
  bool is_fetching_ = false;      ///< Further changes are on their way, and searches may be waiting for them.
  std::vector<std::string> congested_; ///< the congested queues, as last reported
};

} // namespace troupe
