#pragma once

// Turns the node's answer to one request into a response. The route creates the renderer when it translates
// the request, and the gateway keeps it until the answer arrives.

#include "command/request.hpp"
#include "net/frontend/reply_handler.hpp"
#include "net/http/refusal.hpp"

#include <concepts>
#include <cstddef>
#include <new>
#include <string_view>
#include <type_traits>
#include <utility>
#include <variant>

namespace troupe::net {

namespace api {

// Responses that do not depend on the route.

/// Precondition: the code of `result` is not `applied`.
http_response render_not_applied(const command_result& result);
http_response render_unexpected_answer();

} // namespace api

class answer_renderer;

/// What a route keeps for the answer: a struct with functions `render`.
///
/// `http_response render(const R&) const` exists for each type R of answer_body that can answer the request.
/// An overload for `refusal` replaces api::render_refusal(), and `render_not_applied(const command_result&)`
/// the function of that name. A member `key` is the key in the address of the request.
template <class T>
concept route_answer = !std::same_as<T, answer_renderer> && std::is_aggregate_v<T>;

/// Holds one route_answer of any type. It is stored in this object, without an allocation. Move-only; a
/// moved-from renderer may only be destroyed or assigned to.
class answer_renderer {
public:
  static constexpr std::size_t bytes_max = 88;

  /// Renders every answer as an internal error.
  answer_renderer() : answer_renderer(no_answer{}) {}

  template <route_answer Answer>
  answer_renderer(Answer value) : functions_(&functions_of<Answer>) {
    static_assert(sizeof(Answer) <= bytes_max && alignof(Answer) <= alignof(void*));
    static_assert(std::is_nothrow_move_constructible_v<Answer>);
    ::new (storage_) Answer(std::move(value));
  }

  answer_renderer(answer_renderer&& other) noexcept : functions_(other.functions_) {
    functions_->move(storage_, other.storage_);
  }
  answer_renderer& operator=(answer_renderer&& other) noexcept {
    if (this == &other) return *this;
    functions_->destroy(storage_);
    functions_ = other.functions_;
    functions_->move(storage_, other.storage_);
    return *this;
  }
  ~answer_renderer() { functions_->destroy(storage_); }

  http_response render(const answer_body& body) const { return functions_->render(storage_, body); }
  /// The key that the request names; empty if it names none, or several. Valid as long as the renderer.
  std::string_view key() const { return functions_->key(storage_); }

private:
  struct no_answer {};

  struct functions {
    void (*move)(void* to, void* from) noexcept;
    void (*destroy)(void* value) noexcept;
    http_response (*render)(const void* value, const answer_body& body);
    std::string_view (*key)(const void* value) noexcept;
  };

  template <class Answer>
  static http_response render_as(const void* value, const answer_body& body) {
    const auto& self = *static_cast<const Answer*>(value);
    return std::visit(
        [&self]<class Result>(const Result& result) -> http_response {
          if constexpr (std::same_as<Result, command_result>)
            if (result.code != outcome::applied) {
              if constexpr (requires { self.render_not_applied(result); })
                return self.render_not_applied(result);
              else
                return api::render_not_applied(result);
            }
          if constexpr (requires { self.render(result); })
            return self.render(result);
          else if constexpr (std::same_as<Result, refusal>)
            return api::render_refusal(result);
          else
            return api::render_unexpected_answer();
        },
        body);
  }

  template <class Answer>
  static std::string_view key_of(const void* value) noexcept {
    if constexpr (requires(const Answer& self) { self.key; })
      return static_cast<const Answer*>(value)->key;
    else
      return {};
  }
  template <class Answer>
  static void move_as(void* to, void* from) noexcept {
    ::new (to) Answer(std::move(*static_cast<Answer*>(from)));
  }
  template <class Answer>
  static void destroy_as(void* value) noexcept {
    static_cast<Answer*>(value)->~Answer();
  }
  template <class Answer>
  static constexpr functions functions_of{&move_as<Answer>, &destroy_as<Answer>, &render_as<Answer>,
                                          &key_of<Answer>};

  const functions* functions_;
  alignas(void*) std::byte storage_[bytes_max];
};

} // namespace troupe::net
