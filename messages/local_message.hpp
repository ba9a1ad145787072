#pragma once

// Messages that never leave their process.
//
// For each combination of types that is sent, CAF compiles about seventy functions, most of which serialise,
// print or copy single elements. Those of local messages are never run. So this header replaces the class of
// CAF 0.17 that stores a message's elements, for the messages that have a local one.

#include <caf/allowed_unsafe_message_type.hpp>
#include <caf/detail/message_data.hpp>
#include <caf/detail/tuple_vals.hpp>

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <tuple>
#include <utility>

/// Lets actors of one process send this type, which needs no serialisation then. Use it outside of
/// namespaces.
#define TROUPE_LOCAL_MESSAGE(type)                                                                           \
  CAF_ALLOW_UNSAFE_MESSAGE_TYPE(type)                                                                        \
  template <>                                                                                                \
  inline constexpr bool troupe::is_local_message<type> = true;

namespace troupe {

template <class T>
inline constexpr bool is_local_message = false;

/// All that does not depend on the types of a local message. `Base` is one of CAF's two interfaces of tuples.
template <class Base>
class local_elements : public Base {
public:
  using Base::copy;

  std::size_t size() const noexcept override;
  std::uint32_t type_token() const noexcept override;
  caf::rtti_pair type(std::size_t place) const noexcept override;
  void* get_mutable(std::size_t place) override;
  /// The name of the element's type.
  std::string stringify(std::size_t place) const override;
  caf::type_erased_value_ptr copy(std::size_t place) const override;
  /// These two fail with sec::unknown_type.
  caf::error load(std::size_t place, caf::deserializer& source) override;
  caf::error save(std::size_t place, caf::serializer& sink) const override;

protected:
  local_elements(std::span<const caf::rtti_pair> types, std::uint32_t token) : types_(types), token_(token) {}

private:
  virtual caf::detail::message_data* copy_all() const = 0;

  std::span<const caf::rtti_pair> types_;
  std::uint32_t token_;
};

extern template class local_elements<caf::detail::message_data>;
extern template class local_elements<caf::type_erased_tuple>;

} // namespace troupe

template <class Base, class... Ts>
requires(troupe::is_local_message<Ts> || ...) class caf::detail::tuple_vals_impl<Base, Ts...>
    : public troupe::local_elements<Base> {
public:
  template <class... Us>
  requires std::constructible_from<std::tuple<Ts...>, Us...>
  explicit tuple_vals_impl(Us&&... elements)
      : troupe::local_elements<Base>(types, make_type_token<Ts...>()), data_(std::forward<Us>(elements)...) {}

  std::tuple<Ts...>& data() { return data_; }
  const std::tuple<Ts...>& data() const { return data_; }

  const void* get(std::size_t place) const noexcept override {
    const auto addresses = [](const Ts&... all) { return std::array<const void*, sizeof...(Ts)>{&all...}; };
    return std::apply(addresses, data_)[place];
  }

private:
  static constexpr std::array<rtti_pair, sizeof...(Ts)> types{
      rtti_pair{type_nr<Ts>::value, type_nr<Ts>::value == 0 ? &typeid(Ts) : nullptr}...};

  message_data* copy_all() const override { return new tuple_vals<Ts...>(data_); }

  std::tuple<Ts...> data_;
};
