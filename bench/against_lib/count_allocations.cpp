// Preloaded into nodes by bench/against --counts: counts the calls of malloc and operator new in the first
// eight bytes of the file named by ALLOCATIONS_FILE, which must exist.

#include <cstdint>
#include <cstdlib>
#include <dlfcn.h>
#include <fcntl.h>
#include <sys/mman.h>
#include <unistd.h>

namespace {

std::uint64_t* allocations = nullptr;

[[gnu::constructor]] void map_counter() {
  const char* path = std::getenv("ALLOCATIONS_FILE");
  const int file = path != nullptr ? ::open(path, O_RDWR | O_CLOEXEC) : -1;
  void* mapped = ::mmap(nullptr, sizeof *allocations, PROT_READ | PROT_WRITE, MAP_SHARED, file, 0);
  if (mapped == MAP_FAILED) std::abort();
  ::close(file);
  allocations = static_cast<std::uint64_t*>(mapped);
}

} // namespace

extern "C" void* malloc(std::size_t size) noexcept {
  static auto* const next = reinterpret_cast<void* (*)(std::size_t)>(::dlsym(RTLD_NEXT, "malloc"));
  if (allocations != nullptr) __atomic_fetch_add(allocations, 1, __ATOMIC_RELAXED);
  return next(size);
}

// jemalloc's own operator new does not call malloc. Its operator delete frees what malloc returned.
void* operator new(std::size_t size) { // NOLINT(misc-new-delete-overloads)
  void* memory = malloc(size);
  if (memory == nullptr) std::abort();
  return memory;
}

void* operator new[](std::size_t size) { // NOLINT(misc-new-delete-overloads)
  return operator new(size);
}
