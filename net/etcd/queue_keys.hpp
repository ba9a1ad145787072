#pragma once

// Removes the key of a Lock or Campaign call that has failed, however long the cluster takes to allow that.
//
// Calls with the same name and lease share one key, on any nodes. It belongs to the call that wrote it last,
// and only that one removes it. But a call that takes over a key at the head of its queue never does, because
// an earlier call may have been told that it holds the lock.

#include "net/frontend/frontend.hpp"

#include <functional>
#include <list>

namespace troupe::net::etcd {

class queue_keys {
  struct entry;

public:
  /// A function that examines the result of an applied write. It returns the key as it was written if the
  /// call may remove it, and otherwise null.
  using removable_key = const key_value* (*)(const command_result&);

  /// One call's claim to its key. The call's handler holds it for as long as it lives.
  class owner {
  public:
    explicit owner(queue_keys& all) : all_(all), entry_(all.entries_.emplace(all.entries_.end())) {}
    owner(const owner&) = delete;
    owner& operator=(const owner&) = delete;
    /// Removes the key if the last applied write allows that, unless keep() was called. If a write is still
    /// open, its result is awaited first. A key that has been written again since then stays.
    ~owner();

    /// Submits a write of the key, and notes from `removable` whether the key is to be removed in the end; a
    /// write that is not applied leaves the earlier decision as it is. Calls `then` with the answer, perhaps
    /// at once, unless the owner is gone by then. The time-out of `asked` is replaced by one hour, since a
    /// write that timed out could still create the key. Only one write may be open at a time.
    void write(request&& asked, removable_key removable, std::function<void(answer_body&)> then);
    /// Leaves the key in place when the owner is destroyed. Call it when the client is told that it is first
    /// in the queue. No write may be open or follow, because its result would decide anew.
    void keep() { entry_->removal.reset(); }

  private:
    queue_keys& all_;
    std::list<entry>::iterator entry_;
  };

  explicit queue_keys(frontend& front) : front_(front) {}

private:
  struct entry {
    std::optional<write_request> removal;   ///< deletes the key if it is unchanged; none: nothing to remove
    std::function<void(answer_body&)> then; ///< set while a write is open
    bool given_up = false;                  ///< the owner is destroyed
    timer retry;
  };

  /// Submits the entry's removal, if it has one, and then erases the entry. Retries during an outage or while
  /// the disk is full. The node is the caller, because the call may have failed for its token. If the node
  /// stops, the key is left to its lease.
  void remove(std::list<entry>::iterator ended);

  frontend& front_;
  /// One for each open call, and for each ended one whose write or removal is not complete, such as those
  /// that were open when an outage began.
  std::list<entry> entries_;
};

} // namespace troupe::net::etcd
