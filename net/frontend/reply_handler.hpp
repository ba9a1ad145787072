#pragma once

#include "command/request.hpp"

#include <cstddef>
#include <new>
#include <type_traits>
#include <utility>

namespace troupe::net {

using answer_body = decltype(answer::body);

/// Holds one callable that takes an `answer_body&`, or none. It may be move-only, and is stored in this
/// object, so that a request costs no allocation. A larger one does not compile.
class reply_handler {
public:
  static constexpr std::size_t bytes_max = 224;

  reply_handler() = default;
  reply_handler(const reply_handler&) = delete;
  reply_handler& operator=(const reply_handler&) = delete;
  ~reply_handler() { reset(); }

  /// Precondition: it holds none.
  template <class Reply>
  void emplace(Reply&& reply) {
    using stored = std::remove_cvref_t<Reply>;
    static_assert(sizeof(stored) <= bytes_max && alignof(stored) <= alignof(void*));
    ::new (storage_) stored(std::forward<Reply>(reply));
    call_ = [](void* self, answer_body& body) { (*static_cast<stored*>(self))(body); };
    destroy_ = [](void* self) { static_cast<stored*>(self)->~stored(); };
  }
  void reset() {
    if (std::exchange(call_, nullptr)) destroy_(storage_);
  }

  explicit operator bool() const { return call_ != nullptr; }
  void operator()(answer_body& body) { call_(storage_, body); }

private:
  void (*call_)(void* self, answer_body& body) = nullptr;
  void (*destroy_)(void* self) = nullptr;
  alignas(void*) std::byte storage_[bytes_max];
};

} // namespace troupe::net
