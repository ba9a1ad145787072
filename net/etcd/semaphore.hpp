#pragma once

#include <cstddef>
#include <functional>
#include <list>

namespace troupe::net::etcd {

/// An asynchronous counting semaphore: a fixed number of tickets hold a slot at a time, and the others wait
/// in the order of their arrival. For one thread.
class semaphore {
public:
  /// Holds a slot, or a place in the queue for one, until it is destroyed. The semaphore must outlive it.
  class ticket {
  public:
    /// `go` is called once when the ticket gets its slot: within this constructor, or within the destructor
    /// of another ticket. It must destroy no ticket.
    ticket(semaphore& of, std::function<void()> go)
        : of_(of), go_(std::move(go)), place_(of.waiting_.insert(of.waiting_.end(), this)) {
      of_.admit();
    }
    ticket(const ticket&) = delete;
    ticket& operator=(const ticket&) = delete;
    ~ticket() {
      if (holds_)
        ++of_.free_;
      else
        of_.waiting_.erase(place_);
      of_.admit();
    }

  private:
    friend class semaphore;

    semaphore& of_;
    std::function<void()> go_;
    std::list<ticket*>::iterator place_;
    bool holds_ = false;
  };

  explicit semaphore(std::size_t slots) : free_(slots) {}

private:
  /// Gives a free slot to the first waiting ticket, if there are both, and calls its `go`.
  void admit() {
    if (free_ == 0 || waiting_.empty()) return;
    auto& next = *waiting_.front();
    waiting_.pop_front();
    --free_;
    next.holds_ = true;
    next.go_();
  }

  std::size_t free_;
  std::list<ticket*> waiting_;
};

} // namespace troupe::net::etcd
