#pragma once

#include "command/request.hpp"

#include <cstddef>
#include <new>
#include <type_traits>
#include <utility>

namespace troupe::net {

using answer_body = decltype(answer::body);

/// Holds one callable that takes an `answer_body&`, or none. The callable may be move-only, and is stored in
/// this object, so that a request costs no allocation. One of more than bytes_max does not compile.
class reply_handler {
public:
  static constexpr std::size_t bytes_max = 224;

  reply_handler() = default;
  reply_handler(const reply_handler&) = delete;
  reply_handler& operator=(const reply_handler&) = delete;
  ~reply_handler() { reset(); }

  /// Stores the callable. Precondition: the handler is empty.
  template <class Reply>
  void emplace(Reply&& reply) {
    using stored = std::remove_cvref_t<Reply>;
    static_assert(sizeof(stored) <= bytes_max && alignof(stored) <= alignof(void*));
    ::new (storage_) stored(std::forward<Reply>(reply));
    call_ = [](void* self, answer_body& body) { (*static_cast<stored*>(self))(body); };
    destroy_ = [](void* self) { static_cast<stored*>(self)->~stored(); };
  }
  /// Destroys the callable, if there is one, without calling it.
  void reset() {
    if (std::exchange(call_, nullptr)) destroy_(storage_);
  }

  explicit operator bool() const { return call_ != nullptr; }
  /// Calls the callable, which may move from `body`, and keeps it. Precondition: the handler is not empty.
  void operator()(answer_body& body) { call_(storage_, body); }

private:
  void (*call_)(void* self, answer_body& body) = nullptr;
  void (*destroy_)(void* self) = nullptr;
  alignas(void*) std::byte storage_[bytes_max];
};

} // namespace troupe::net
