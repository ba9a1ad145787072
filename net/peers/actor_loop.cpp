#include "net/peers/actor_loop.hpp"

#include "base/assert.hpp"

#include <caf/io/middleman.hpp>
#include <caf/scheduled_actor.hpp>
#include <caf/scheduler/abstract_coordinator.hpp>

#include <pthread.h>
#include <sys/timerfd.h>

#include <cerrno>
#include <system_error>
#include <thread>
#include <utility>

namespace troupe::net {

namespace {

using caf::io::network::default_multiplexer;

/// Rounds of turns between two looks at the sockets: enough for a frame to reach `storage` and be answered.
constexpr unsigned rounds_per_poll = 8;

/// A turn takes all messages that wait, so that sockets are not read faster than actors work. Two more are
/// for what an actor sends to itself, which must not keep the others waiting.
std::size_t length_of_turn(caf::resumable& job) {
  constexpr std::size_t own_messages = 2;
  if (job.subtype() != caf::resumable::scheduled_actor && job.subtype() != caf::resumable::io_actor) return 1;
  auto& mailbox = static_cast<caf::scheduled_actor&>(job).mailbox();
  return (mailbox.closed() ? 0 : mailbox.size()) + own_messages;
}

/// Calls an action whenever its timerfd has expired. Each period begins with the last call, because leases
/// count on ticks that are no closer than that (raft/lease.hpp).
class loop_timer final : public caf::io::network::event_handler {
public:
  loop_timer(default_multiplexer& loop, int timer, std::chrono::milliseconds period,
             std::function<void()> action)
      : event_handler(loop, timer), once_{{}, {period.count() / 1'000, period.count() % 1'000 * 1'000'000}},
        action_(std::move(action)) {
    begin_period();
    activate();
  }

  void handle_event(caf::io::network::operation) override {
    action_();
    begin_period();
  }
  void removed_from_loop(caf::io::network::operation) override {}
  void graceful_shutdown() override {}

private:
  /// Also forgets the expiry, as reading would.
  void begin_period() {
    const int failed = ::timerfd_settime(fd(), 0, &once_, nullptr);
    TROUPE_ASSERT(failed == 0, "the period is a valid time");
  }

  itimerspec once_;
  std::function<void()> action_;
};

struct wake_up final : default_multiplexer::runnable {
  resume_result resume(caf::execution_unit*, std::size_t) override { return done; }
};

} // namespace

actor_loop& actor_loop::of(caf::actor_system& system) {
  return static_cast<actor_loop&>(system.middleman().backend());
}

void actor_loop::exec_later(caf::resumable* job) {
  bool slept = false;
  {
    const std::lock_guard lock{mutex_};
    ready_.push_back(job);
    slept = std::exchange(sleeps_, false);
  }
  if (slept && std::this_thread::get_id() != thread_id()) default_multiplexer::exec_later(new wake_up);
}

void actor_loop::run() {
  ::pthread_setname_np(::pthread_self(), "troupe-actors");
  // The middleman ends the loop by closing all its descriptors.
  while (num_socket_handlers() > (timer_ ? 1 : 0)) {
    poll_once(may_sleep());
    for (unsigned round = 0; round < rounds_per_poll && run_round(); ++round) {
    }
    handle_internal_events();
  }
}

result<void> actor_loop::repeat(std::chrono::milliseconds period, std::function<void()> action) {
  const int timer = ::timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC);
  if (timer < 0)
    return error{errc::unavailable, "no timer for the ticks: " + std::generic_category().message(errno)};
  post([this, timer, period, action = std::move(action)]() mutable {
    if (timer_) timer_->passivate();
    handle_internal_events();
    timer_ = std::make_unique<loop_timer>(*this, timer, period, std::move(action));
  });
  return {};
}

void actor_loop::abandon_ready() {
  timer_.reset();
  while (take_ready())
    for (auto* job : running_)
      caf::scheduler::abstract_coordinator::cleanup_and_release(job);
}

bool actor_loop::may_sleep() {
  const std::lock_guard lock{mutex_};
  sleeps_ = ready_.empty();
  return sleeps_;
}

bool actor_loop::take_ready() {
  running_.clear();
  const std::lock_guard lock{mutex_};
  sleeps_ = false;
  running_.swap(ready_);
  return !running_.empty();
}

bool actor_loop::run_round() {
  bool go_on = take_ready();
  for (auto* job : running_) {
    if (job->resume(this, length_of_turn(*job)) == caf::resumable::resume_later) {
      exec_later(job);
      go_on = false;
    } else {
      intrusive_ptr_release(job);
    }
  }
  return go_on;
}

} // namespace troupe::net
