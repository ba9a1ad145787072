#include "client/cli/interrupt.hpp"

#include <signal.h>
#include <unistd.h>

#include <thread>

namespace troupe::client {

std::mutex& end_when_interrupted(std::function<void()> last_act) {
  static std::mutex work;
  sigset_t signals;
  ::sigemptyset(&signals);
  ::sigaddset(&signals, SIGINT);
  ::sigaddset(&signals, SIGTERM);
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr); // all later threads inherit this
  std::thread{[signals, last_act = std::move(last_act)] {
    int signal = 0;
    ::sigwait(&signals, &signal);
    ::pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
    work.lock();
    if (last_act) last_act();
    ::_exit(0);
  }}.detach();
  return work;
}

} // namespace troupe::client
