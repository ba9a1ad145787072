#pragma once

// The changes that the indexer has fetched and not indexed yet. Fetching is quick and indexing is slow, so
// each collection has a queue of its own, and the keys outside of collections have one. A search then waits
// only for the changes of the keys that it reads (decision 5).
//
// A queue that grows too long is dropped. Its keys are then lost: they are compared with the key space, a
// portion at a time, and until then their changes are ignored.

#include "actors/search/change_queue.hpp"

#include <set>

namespace troupe {

struct backlog_limits {
  /// From here on, the bulk writes of a collection wait for their answers. Both count key_change::cost().
  std::size_t congested_bytes = 4u << 20;
  std::size_t bytes_max = 256u << 20; ///< of all queues
};

/// Pure; one owner. A queue is named by the prefix of its collection, as in catalog::parts_changed_by().
class index_backlog {
public:
  /// While it exists, the queues of one search stop at the same entry of the log. That holds up the searches
  /// of each of them, so a search first only notes the moment, and hopes that the backlog ends.
  struct meeting_point {
    key_ranges keys;
    index_t at;
    std::uint64_t added_bytes = 0; ///< by then
  };
  using meeting = std::shared_ptr<const meeting_point>;

  /// The index has all changes up to `reached`.
  explicit index_backlog(backlog_limits limits = {}, std::string synonyms_key = {},
                         collection_table collections = {}, index_progress reached = {});

  // What the key space has reported.

  /// The collections or the model have changed. Keys are lost if their changes belong into another queue now,
  /// or if they have vectors for which is_outdated(key).
  void use(collection_table collections, const std::function<bool(std::string_view)>& is_outdated);
  /// Any key may have changed.
  void lose_all();
  void add(std::vector<storage::key_change> changes, const change_queue::ticket& of = {});
  /// Adds the present state of all keys of a range that the key space or the index has. They are lost no
  /// more.
  void add_compared(const key_ranges::range& keys, std::vector<storage::key_change> states,
                    const change_queue::ticket& of);
  /// Values up to these revisions may wait for their vectors again, as after a change of the model.
  void limit_vectors(revision_t of_all, const storage::vector_revisions& by_model);
  /// What was added so far are all changes up to this progress.
  void close(index_progress reached);
  /// Returns the lost range whose first keys are to be compared next. The ranges take turns.
  std::optional<key_ranges::range> next_lost() const;
  bool has_lost() const { return !lost_.empty(); }
  bool has_lost(const key_ranges::range& keys) const { return lost_.progress_of(keys) != nullptr; }
  /// How often a queue has been dropped for its size.
  std::uint64_t overflows() const { return overflows_; }
  /// Frees one group of the changes of dropped queues. Returns whether there are more.
  bool free_some();

  // Indexing.

  /// Returns the queues for which take() has something.
  std::vector<std::string> ready_queues() const;
  bool is_ready(const std::string& queue) const;
  std::size_t bytes_in(const std::string& queue) const;
  struct step {
    std::vector<storage::key_change> changes;
    bool ends_group = false; ///< With these the index may have become fresh, or whole, for a search.
  };
  /// Takes the next changes of a queue, of about so many bytes, which have to be indexed at once.
  step take(const std::string& queue, std::size_t bytes_max);

  // Searches.

  bool empty() const { return waiting_ == 0 && lost_.empty(); }
  /// All changes up to here are known, but perhaps not indexed.
  const index_progress& fetched() const { return *fetched_; }
  /// All changes of these keys up to here are indexed.
  index_progress progress_of(const key_ranges& keys) const;
  index_progress progress() const;
  /// Each change up to this entry is indexed, or is among unindexed_bytes().
  index_t counted_upto() const { return older(unknown_since_, fetched_)->applied; }
  /// The sum of key_change::cost() in all queues. While keys are lost, their changes count too.
  std::size_t unindexed_bytes() const { return bytes_ + lost_bytes_; }
  /// Whether the index has these keys as they were at one moment. If not, that comes by itself or with the
  /// meeting that this sets, which the caller keeps until its search begins.
  bool is_whole(const key_ranges& keys, meeting& kept);
  /// Returns the queues whose writers have to slow down, ascending.
  std::vector<std::string> congested() const;
  key_ranges keys_of(const std::vector<std::string>& queues) const;

private:
  /// In one collection, or in one gap between two, all keys from `first` to `last` are to be lost.
  struct loss {
    std::string first;
    std::string last;
    earlier_progress before;
  };
  using losses = std::map<std::size_t, loss>; ///< by section_of()

  const std::string& queue_of(std::string_view key) const;
  bool has_keys_among(const std::string& queue, const key_ranges& keys) const;
  /// Numbers the collections and the gaps between them, in the order of the keys.
  std::size_t section_of(std::string_view key) const;
  /// Empty: it is the last one.
  std::string end_of_section(std::size_t section) const;
  earlier_progress oldest_of(const key_ranges& keys) const;
  index_progress capped(const earlier_progress& oldest) const;
  void add(std::vector<storage::key_change> changes, const earlier_progress& before,
           const change_queue::ticket& of);
  /// Makes the loss in the section of these keys contain them.
  void widen(losses& all, const std::string& first, const std::string& last,
             const earlier_progress& before) const;
  void lose(losses all);
  void lose_if(const std::function<bool(const std::string&, const storage::key_change&)>& is_lost);
  void lose_queue(change_queue& queue);
  void count_queues();

  backlog_limits limits_;
  std::string synonyms_key_;
  collection_table collections_;
  earlier_progress fetched_;
  /// An empty queue stays while it is further than another, because a search of both has to know.
  std::map<std::string, change_queue, std::less<>> queues_;
  std::size_t waiting_ = 0; ///< the queues that are not empty
  std::size_t bytes_ = 0;
  std::uint64_t added_bytes_ = 0; ///< of all changes so far
  index_t begun_before_; ///< as change_queue::begun(), of all queues before the collections last changed
  lost_ranges lost_;
  std::size_t lost_bytes_ = 0; ///< of the changes that were dropped or ignored since `lost_` was last empty
  earlier_progress unknown_since_; ///< Likewise; from here on, changes were lost without being seen.
  std::optional<std::string> compared_last_; ///< the end of the last portion that was compared
  bool is_comparing_ = false; ///< An open group has compared keys, so no queue can stop before its end.
  std::vector<std::weak_ptr<const meeting_point>> meetings_;
  std::uint64_t overflows_ = 0;
  std::vector<std::shared_ptr<const void>> to_free_;
};

} // namespace troupe
