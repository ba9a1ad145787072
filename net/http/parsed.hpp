#pragma once

// The result of the functions that read a request.

#include "net/http/message.hpp"

#include <concepts>
#include <optional>
#include <utility>
#include <variant>

namespace troupe::net {

/// A value that was read from a request, or the response to send instead: a problem document (RFC 9457), or a
/// page that needs no answer of the node. Not a result<T> (base/result.hpp), whose error has neither status
/// nor headers, and cannot be moved out.
template <class T>
class [[nodiscard]] parsed {
public:
  template <std::convertible_to<T> Value = T>
  parsed(Value&& value) : state_(std::in_place_index<0>, std::forward<Value>(value)) {}
  parsed(http_response response) : state_(std::in_place_index<1>, std::move(response)) {}

  /// True when there is a value.
  explicit operator bool() const { return state_.index() == 0; }

  // Precondition of these: there is a value.
  T& operator*() & { return *std::get_if<0>(&state_); }
  const T& operator*() const& { return *std::get_if<0>(&state_); }
  T&& operator*() && { return std::move(*std::get_if<0>(&state_)); }
  T* operator->() { return std::get_if<0>(&state_); }
  const T* operator->() const { return std::get_if<0>(&state_); }

  // Precondition of these: there is no value.
  const http_response& response() const& { return *std::get_if<1>(&state_); }
  http_response&& response() && { return std::move(*std::get_if<1>(&state_)); }

private:
  std::variant<T, http_response> state_;
};

/// The outcome of a check: nothing, or the response that refuses the request.
template <>
class [[nodiscard]] parsed<void> {
public:
  parsed() = default;
  parsed(http_response response) : response_(std::move(response)) {}

  /// True when nothing is wrong.
  explicit operator bool() const { return !response_; }
  /// Precondition: something is wrong.
  http_response&& response() && { return std::move(*response_); }

private:
  std::optional<http_response> response_;
};

} // namespace troupe::net
