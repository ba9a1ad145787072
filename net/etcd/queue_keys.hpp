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
  /// Looks at the result of a write. Returns the key as it was written if the call may remove it, or else
  /// null.
  using removable_key = const key_value* (*)(const command_result&);

  /// For the time of one call.
  class owner {
  public:
    explicit owner(queue_keys& all) : all_(all), entry_(all.entries_.emplace(all.entries_.end())) {}
    owner(const owner&) = delete;
    owner& operator=(const owner&) = delete;
    /// Removes the key, also if a write that is under way makes it only later.
    ~owner();

    /// One at a time. `then` is called, perhaps at once, unless the owner is gone.
    void write(request&& asked, removable_key removable, std::function<void(answer_body&)> then);
    /// The client is told that it is first, so the key stays.
    void keep() { entry_->removal.reset(); }

  private:
    queue_keys& all_;
    std::list<entry>::iterator entry_;
  };

  explicit queue_keys(frontend& front) : front_(front) {}

private:
  struct entry {
    std::optional<write_request> removal;
    std::function<void(answer_body&)> then; ///< set while a write is open
    bool given_up = false;
    timer retry;
  };

  void remove(std::list<entry>::iterator ended);

  frontend& front_;
  std::list<entry> entries_; ///< of open calls, and of those that were open when an outage began
};

} // namespace troupe::net::etcd
