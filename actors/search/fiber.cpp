#include "actors/search/fiber.hpp"

#include "base/assert.hpp"

#include <cstdint>
#include <new>
#include <sys/mman.h>
#include <utility>

#ifdef __SANITIZE_ADDRESS__
#include <sanitizer/asan_interface.h>
#endif

namespace troupe {

namespace {

/// That of a thread.
constexpr std::size_t fiber_stack_bytes = std::size_t{8} << 20;
/// A multiple of every page size.
constexpr std::size_t fiber_guard_bytes = std::size_t{64} << 10;

struct fiber_cancelled {};

// The address sanitizer has to know which stack is in use.
#ifdef __SANITIZE_ADDRESS__
void before_stack_switch(void** kept, const void* to, std::size_t bytes) {
  __sanitizer_start_switch_fiber(kept, to, bytes);
}
void after_stack_switch(void* kept, const void** from, std::size_t* bytes) {
  __sanitizer_finish_switch_fiber(kept, from, bytes);
}
void forget_stack(const void* stack, std::size_t bytes) {
  __asan_unpoison_memory_region(stack, bytes);
}
#else
void before_stack_switch(void**, const void*, std::size_t) {}
void after_stack_switch(void*, const void**, std::size_t*) {}
void forget_stack(const void*, std::size_t) {}
#endif

} // namespace

fiber::fiber() {
  void* mapped = ::mmap(nullptr, fiber_guard_bytes + fiber_stack_bytes, PROT_READ | PROT_WRITE,
                        MAP_PRIVATE | MAP_ANONYMOUS | MAP_STACK | MAP_NORESERVE, -1, 0);
  if (mapped == MAP_FAILED) throw std::bad_alloc{};
  memory_ = static_cast<char*>(mapped);
  const bool is_ready = ::mprotect(memory_, fiber_guard_bytes, PROT_NONE) == 0 && ::getcontext(&inside_) == 0;
  TROUPE_ASSERT(is_ready, "a fresh mapping can be protected");
  inside_.uc_stack.ss_sp = memory_ + fiber_guard_bytes;
  inside_.uc_stack.ss_size = fiber_stack_bytes;
  // makecontext() passes only arguments of the size of an int.
  const auto self = std::uint64_t{reinterpret_cast<std::uintptr_t>(this)};
  ::makecontext(&inside_, reinterpret_cast<void (*)()>(&entry), 2, static_cast<unsigned>(self >> 32),
                static_cast<unsigned>(self));
}

fiber::~fiber() {
  cancel();
  forget_stack(memory_ + fiber_guard_bytes, fiber_stack_bytes);
  ::munmap(memory_, fiber_guard_bytes + fiber_stack_bytes);
}

/// Never returns: between two functions it holds nothing that would have to be destroyed.
void fiber::entry(unsigned high, unsigned low) {
  // NOLINTNEXTLINE(performance-no-int-to-ptr): see the constructor
  auto& self = *reinterpret_cast<fiber*>(static_cast<std::uintptr_t>(std::uint64_t{high} << 32 | low));
  after_stack_switch(nullptr, &self.outer_stack_, &self.outer_stack_bytes_);
  for (;; self.leave()) {
    try {
      self.body_();
    } catch (const fiber_cancelled&) {
      self.cancelled_ = false;
    } catch (...) {
      self.failure_ = std::current_exception();
    }
    self.body_ = nullptr;
  }
}

void fiber::enter() {
  void* kept = nullptr;
  before_stack_switch(&kept, memory_ + fiber_guard_bytes, fiber_stack_bytes);
  ::swapcontext(&outside_, &inside_);
  after_stack_switch(kept, nullptr, nullptr);
}

void fiber::leave() {
  void* kept = nullptr;
  before_stack_switch(&kept, outer_stack_, outer_stack_bytes_);
  ::swapcontext(&inside_, &outside_);
  after_stack_switch(kept, &outer_stack_, &outer_stack_bytes_);
}

bool fiber::start(std::function<void()> body) {
  body_ = std::move(body);
  return resume();
}

bool fiber::resume() {
  enter();
  if (failure_) std::rethrow_exception(std::exchange(failure_, nullptr));
  return !body_;
}

void fiber::cancel() {
  if (!body_) return;
  cancelled_ = true;
  enter();
}

void fiber::suspend() {
  leave();
  if (cancelled_) throw fiber_cancelled{};
}

} // namespace troupe
