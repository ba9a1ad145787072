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

} // namespace troupe
