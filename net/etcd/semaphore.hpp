#pragma once

#include <cstddef>
#include <functional>
#include <list>

namespace troupe::net::etcd {

/// Lets a number of holders go on at a time, and the others in the order of their arrival. For one thread.
class semaphore {
public:
  /// A slot, or the place in the queue for one. The semaphore outlives it.
  class ticket {
  public:
    /// `go` is called once, perhaps at once, and must destroy no ticket.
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
