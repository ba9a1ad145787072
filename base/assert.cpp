#include "base/assert.hpp"

#include "base/process.hpp"

#include <csignal>
#include <cstdlib>

namespace troupe {

void assertion_failed(const char* condition, const char* why, const char* file, int line) {
  print_last_line(file + (":" + std::to_string(line)) + ": invariant broken: " + why + " (" + condition + ")",
                  128 + SIGABRT);
  std::abort();
}

} // namespace troupe
