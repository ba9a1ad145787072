#pragma once

// Indexes the backlog, a step at a time. The collections take turns, and each step waits at the gate only for
// the searches of its own collection. The indexer takes a step by itself if that empties the queue, and
// leaves the others to the index worker. This class also says which values have to be scanned: those of a
// collection that is being rebuilt, and those whose changes were lost.

#include "actors/messages/storage_messages.hpp"
#include "actors/search/index_memory.hpp"
#include "actors/search/indexer_context.hpp"

#include <set>

namespace troupe {

/// Values that the next request for changes asks for too.
struct planned_scan {
  key_ranges::range keys;
  std::optional<search::scan_position> of_rebuild = {}; ///< none: the keys are lost
};

class index_updates {
public:
  struct handlers {
    std::function<void()> indexed;       ///< A group of changes, or the portion of a scan, is indexed.
    std::function<void()> out_of_memory; ///< The index lacks changes now, and has to go.
  };

  /// The context has to live as long.
  index_updates(indexer_context& context, handlers on);

  /// Forgets all changes. The index has those up to `reached`.
  void reset(index_progress reached);
  /// Call it with a change of the whole index, after that has got other collections or another model.
  void settings_changed(const std::function<bool(std::string_view)>& has_outdated_vectors);
  /// A rebuild may have begun again, with an engine that lacks the first values of the present portion.
  void rebuild_changed();
  /// Returns nothing while the last portion is not indexed.
  std::optional<planned_scan> next_scan() const;
  /// Whether add() has to wait, because it would read keys that the index worker is changing.
  bool must_wait(const std::optional<planned_scan>& scan) const;
  /// Takes the changes of a batch, and the values that `scan` has asked for.
  void add(storage::change_batch& batch, const std::optional<planned_scan>& scan);
  /// The batches so far have all changes up to here. Indexes a little of them at once.
  void close(index_progress reached);
  /// Goes on with the queues that have waited for a search.
  void resume();

private:
  /// The portion of a scan that waits in the backlog.
  struct portion {
    std::weak_ptr<const void> ticket;
    std::optional<search::scan_position> of_rebuild;
    std::optional<std::string> next;
    key_ranges::range keys;
  };

  void add_compared(const key_ranges::range& asked, storage::scanned_values found,
                    const change_queue::ticket& ticket);
  void free_dropped();
  void step_later(const std::string& queue);
  void step(const std::string& queue);
  bool is_long(const std::string& queue) const;
  void index_some(search::catalog& index, const std::string& queue);
  bool end_portion(search::catalog& index);
  /// Tells the node how much waits to be indexed, and whose writers have to slow down.
  void report_backlog();

  indexer_context& context_;
  std::shared_ptr<indexing_meter> own_meter_;
  std::shared_ptr<indexing_meter> worker_meter_;
  handlers on_;
  std::uint64_t resets_ = 0;
  std::set<std::string> stepping_; ///< These queues have a step on its way.
  std::optional<portion> portion_;
  bool rebuild_was_last_ = false; ///< Rebuilds and lost keys take turns.
  bool is_fetching_ = false;      ///< Further changes are on their way, and searches may be waiting for them.
  std::vector<std::string> congested_;
};

} // namespace troupe
