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
  /// A queue of this size is congested: the answers to bulk writes of its collection are held back. Both
  /// limits count key_change::cost().
  std::size_t congested_bytes = 4u << 20;
  std::size_t bytes_max = 256u << 20; ///< of all queues together; above it, the largest is dropped
};

/// Does no I/O, and has one owner. A queue is named by the prefix of its collection, as in
/// catalog::parts_changed_by(). The queue with the empty name has the keys outside of collections, and the
/// key of the synonyms.
class index_backlog {
public:
  /// A log index at which all queues that one search reads stop, so that the search sees the state of one
  /// moment. Stopping holds up the other searches of these queues. So is_whole() first only notes the point,
  /// and enforces one only if the backlog does not end by itself. It is then enforced until the object is
  /// destroyed, or until keys are lost or compared.
  struct meeting_point {
    key_ranges keys; ///< the keys that the search reads
    index_t at;
    std::uint64_t added_bytes = 0; ///< `added_bytes_` when the point was made
  };
  using meeting = std::shared_ptr<const meeting_point>;

  /// Makes an empty backlog for an index that has all changes up to `reached`.
  explicit index_backlog(backlog_limits limits = {}, std::string synonyms_key = {},
                         collection_table collections = {}, index_progress reached = {});

  // What the key space has reported.

  /// Switches to these collections; call it when they or the model have changed. A queued change makes its
  /// key lost if it belongs into another queue now, or if it has a stored embedding and is_outdated(key). The
  /// keys between two such keys of one collection, or of one gap between collections, are lost too.
  void use(collection_table collections, const std::function<bool(std::string_view)>& is_outdated);
  /// Drops all queues and marks all keys as lost. Call it when any key may have changed.
  void lose_all();
  /// Adds changes to the open groups of their queues, and ignores those of lost keys. Then drops the largest
  /// queues until backlog_limits::bytes_max is kept, unless there is a ticket: that marks the portion of a
  /// scan, which would only be fetched again.
  void add(std::vector<storage::key_change> changes, const change_queue::ticket& of = {});
  /// Ends the loss of the range `keys`, and queues `states` with the ticket `of`. `states` has the present
  /// value of each key of the range, and a deletion for each key there that only the index has. Cancels all
  /// meetings.
  void add_compared(const key_ranges::range& keys, std::vector<storage::key_change> states,
                    const change_queue::ticket& of);
  /// Lowers index_progress::vectors of fetched() to `of_all`, and each model's revision to that in
  /// `by_model`, because later values may wait for their vectors again, as after a change of the model. Never
  /// raises one. A model that `by_model` does not name keeps its entry in index_progress::by_model.
  void limit_vectors(revision_t of_all, const storage::vector_revisions& by_model);
  /// Closes the open groups, so that take() can return their changes, and sets fetched() to `reached`. Call
  /// it when all changes up to there have been added.
  void close(index_progress reached);
  /// Returns the lost range whose first keys are to be compared next, or nothing if no key is lost. The
  /// ranges take turns.
  std::optional<key_ranges::range> next_lost() const;
  bool has_lost() const { return !lost_.empty(); }
  /// Returns whether any key of the range is lost.
  bool has_lost(const key_ranges::range& keys) const { return lost_.progress_of(keys) != nullptr; }
  /// Returns how often a queue has been dropped for its size.
  std::uint64_t overflows() const { return overflows_; }
  /// Frees one group of the changes of dropped queues. Returns whether there are more.
  bool free_some();

  // Indexing.

  /// Returns the queues for which take() has something.
  std::vector<std::string> ready_queues() const;
  /// Returns whether the first group of the queue is closed, and no meeting holds it back.
  bool is_ready(const std::string& queue) const;
  /// Returns the cost of the changes in the queue; 0 if there is no such queue.
  std::size_t bytes_in(const std::string& queue) const;
  struct step {
    std::vector<storage::key_change> changes;
    /// True if these are the last changes of their group. With them the index may become fresh, or whole, for
    /// a search.
    bool ends_group = false;
  };
  /// Removes and returns the next changes of a queue, of about `bytes_max`. They count as indexed from now
  /// on, so the caller has to index them at once. Returns no changes unless is_ready(queue).
  step take(const std::string& queue, std::size_t bytes_max);

  // Searches.

  /// Returns whether no change is queued and no key is lost.
  bool empty() const { return waiting_ == 0 && lost_.empty(); }
  /// Returns the progress up to which all changes have been fetched, but perhaps not indexed.
  const index_progress& fetched() const { return *fetched_; }
  /// Returns the progress up to which all changes of these keys are indexed. That is fetched() if none of
  /// them is lost or has a queued change.
  index_progress progress_of(const key_ranges& keys) const;
  /// Returns the progress up to which the changes of all keys are indexed.
  index_progress progress() const;
  /// Returns the log index up to which each change is either indexed or counted in unindexed_bytes().
  index_t counted_upto() const { return older(unknown_since_, fetched_)->applied; }
  /// Returns the sum of key_change::cost() in all queues. While keys are lost, the changes that were dropped
  /// or ignored count too.
  std::size_t unindexed_bytes() const { return bytes_ + lost_bytes_; }
  /// Returns whether the index has these keys as they were at one moment, and so has no half of a
  /// transaction. If not, further indexing makes it so, if necessary by a meeting that this stores in `kept`.
  /// The caller passes the same `kept`, null at first, to each call for a search, and sets it to null when
  /// the gate lets the search run, which ends the meeting.
  bool is_whole(const key_ranges& keys, meeting& kept);
  /// Returns the queues whose writers have to slow down, ascending: those that have reached
  /// backlog_limits::congested_bytes, and those in which a lost range begins.
  std::vector<std::string> congested() const;
  /// Returns the keys that belong to these queues, with the key of the synonyms placed like any other.
  /// Precondition: the names are ascending.
  key_ranges keys_of(const std::vector<std::string>& queues) const;

private:
  /// The keys from `first` to `last`, both included, that are about to be marked as lost. They lie in one
  /// collection, or in one gap between two.
  struct loss {
    std::string first;
    std::string last;
    earlier_progress before;
  };
  using losses = std::map<std::size_t, loss>; ///< by section_of()

  /// Returns the name of the queue for the changes of this key.
  const std::string& queue_of(std::string_view key) const;
  /// Returns whether changes of any of these keys would go to this queue, whatever it holds now.
  bool has_keys_among(const std::string& queue, const key_ranges& keys) const;
  /// Returns the number of the key's section. Sections are the collections (odd numbers) and the gaps around
  /// them (even numbers), in key order.
  std::size_t section_of(std::string_view key) const;
  /// Returns the first key after the section, or an empty string if the section has no upper bound.
  std::string end_of_section(std::size_t section) const;
  /// Returns the oldest progress among the queued changes and lost ranges of these keys; null if there are
  /// none.
  earlier_progress oldest_of(const key_ranges& keys) const;
  /// Returns `oldest` with the `ready` flag of fetched(), and with no vector revision above those of
  /// fetched(): values may wait for their vectors again. Returns fetched() for null.
  index_progress capped(const earlier_progress& oldest) const;
  /// Queues the changes of the keys that are not lost, without checking the size limit.
  void add(std::vector<storage::key_change> changes, const earlier_progress& before,
           const change_queue::ticket& of);
  /// Extends the loss of the section of `first` so that it contains the keys from `first` to `last`.
  void widen(losses& all, const std::string& first, const std::string& last,
             const earlier_progress& before) const;
  /// Marks these keys as lost, and drops their changes from all queues, since no queue may keep a change of a
  /// lost key. Cancels all meetings, unless `all` is empty.
  void lose(losses all);
  /// Loses the keys of the changes for which is_lost(queue name, change), and the keys between them in each
  /// section.
  void lose_if(const std::function<bool(const std::string&, const storage::key_change&)>& is_lost);
  /// Loses all changes of one queue, in a time that does not grow with their number. free_some() frees them.
  void lose_queue(change_queue& queue);
  /// Recomputes `bytes_` and `waiting_`.
  void count_queues();

  backlog_limits limits_;
  std::string synonyms_key_;
  collection_table collections_;
  earlier_progress fetched_;
  /// An empty queue stays while it is indexed further than another, because a search of both has to know
  /// that.
  std::map<std::string, change_queue, std::less<>> queues_;
  std::size_t waiting_ = 0; ///< the number of queues that are not empty
  std::size_t bytes_ = 0;
  std::uint64_t added_bytes_ = 0; ///< of all changes so far
  index_t begun_before_; ///< as change_queue::begun(), of all queues before the collections last changed
  lost_ranges lost_;
  std::size_t lost_bytes_ = 0; ///< of the changes that were dropped or ignored since `lost_` was last empty
  /// The progress from which on lose_all() has lost changes without seeing them. Null again when no key is
  /// lost.
  earlier_progress unknown_since_;
  std::optional<std::string> compared_last_; ///< the end of the last portion that was compared
  bool is_comparing_ = false; ///< An open group has compared keys, so no queue can stop before its end.
  std::vector<std::weak_ptr<const meeting_point>> meetings_; ///< those that are enforced
  std::uint64_t overflows_ = 0;
  std::vector<std::shared_ptr<const void>> to_free_; ///< the groups of dropped queues, for free_some()
};

} // namespace troupe
