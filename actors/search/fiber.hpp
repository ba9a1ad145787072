#pragma once

// Runs functions on a stack of its own, so that they can stop in the middle and go on later on the same
// thread.

#include <exception>
#include <functional>
#include <ucontext.h>

namespace troupe {

class fiber {
public:
  /// Throws std::bad_alloc. The stack takes memory only as far as it is used.
  fiber();
  fiber(const fiber&) = delete;
  fiber& operator=(const fiber&) = delete;
  ~fiber();

  /// Runs the function until it returns (true) or calls suspend() (false). Passes its exception on.
  /// Precondition: no function is suspended.
  bool start(std::function<void()> body);
  /// Likewise, for the function that is suspended.
  bool resume();
  /// Unwinds the suspended function, if there is one, by an exception from suspend() that it must not catch.
  void cancel();

  /// For the function that runs.
  void suspend();

private:
  static void entry(unsigned high, unsigned low);
  void enter();
  void leave();

  char* memory_ = nullptr; ///< a guard page, and the stack
  ucontext_t inside_{};
  ucontext_t outside_{};
  std::function<void()> body_; ///< null: none runs or is suspended
  std::exception_ptr failure_;
  bool cancelled_ = false;
  // For the address sanitizer.
  const void* outer_stack_ = nullptr;
  std::size_t outer_stack_bytes_ = 0;
};

} // namespace troupe
