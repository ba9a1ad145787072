#include "node/allocator.hpp"

#include <cstddef>

// Weak, because only trouped links jemalloc, and not with a sanitizer.
extern "C" [[gnu::weak]] int mallctl(const char* name, void* old, std::size_t* old_size, void* value,
                                     std::size_t size);

namespace troupe {

bool return_freed_memory_in_background() {
  if (mallctl == nullptr) return true;
  std::size_t threads = 1;
  bool on = true;
  return mallctl("max_background_threads", nullptr, nullptr, &threads, sizeof threads) == 0 &&
         mallctl("background_thread", nullptr, nullptr, &on, sizeof on) == 0;
}

void return_freed_memory() {
  // 4096 is MALLCTL_ARENAS_ALL. With this name the call cannot fail.
  if (mallctl != nullptr) mallctl("arena.4096.purge", nullptr, nullptr, nullptr, 0);
}

std::uint64_t reusable_bytes() {
  if (mallctl == nullptr) return 0;
  std::uint64_t epoch = 1; // writing it refreshes the statistics
  std::size_t active = 0;
  std::size_t allocated = 0;
  std::size_t size = sizeof active;
  const bool known = mallctl("epoch", nullptr, nullptr, &epoch, sizeof epoch) == 0 &&
                     mallctl("stats.active", &active, &size, nullptr, 0) == 0 &&
                     mallctl("stats.allocated", &allocated, &size, nullptr, 0) == 0;
  return known && active > allocated ? active - allocated : 0;
}

} // namespace troupe
