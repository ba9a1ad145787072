#include "client/cli/interrupt.hpp"

#include <signal.h>
#include <unistd.h>

#include <thread>

namespace troupe::client {

std::mutex& end_when_interrupted() {
  static std::mutex work;
  sigset_t signals;
  ::sigemptyset(&signals);
  ::sigaddset(&signals, SIGINT);
  ::sigaddset(&signals, SIGTERM);
  ::pthread_sigmask(SIG_BLOCK, &signals, nullptr); // all later threads inherit this
  std::thread{[signals] {
    int signal = 0;
    ::sigwait(&signals, &signal);
    ::pthread_sigmask(SIG_UNBLOCK, &signals, nullptr);
    work.lock();
    ::_exit(0);
  }}.detach();
  return work;
}

} // namespace troupe::client
