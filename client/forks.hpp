#pragma once

// Tells an object from its copy in a child process. A process id would not: parent and child may both be
// process 1 of their containers.

#include <pthread.h>

#include <atomic>
#include <new>

namespace troupe::client {

/// The forks in the history of this process since the first call.
inline unsigned count_forks() {
  static std::atomic<unsigned> forks = 0;
  static const int failed = ::pthread_atfork(nullptr, nullptr, [] { ++forks; });
  if (failed != 0) throw std::bad_alloc{};
  return forks;
}

} // namespace troupe::client
