#pragma once

// A std::variant of many alternatives takes hundreds of functions to copy, move, compare and destroy. Each
// translation unit that holds a request or an answer would compile them again.

#include <variant>

namespace troupe {

/// A `Variant` for which one source compiles these operations (base/compiled_variant_definitions.hpp). It is
/// used like its base class, also with std::get and std::visit.
template <class Variant>
struct compiled : Variant {
  using plain = Variant;
  using Variant::Variant;

  compiled();
  compiled(const compiled& other);
  compiled(compiled&& other) noexcept;
  compiled& operator=(const compiled& other);
  compiled& operator=(compiled&& other) noexcept;
  ~compiled();
};

template <class Variant>
bool operator==(const compiled<Variant>& one, const compiled<Variant>& other);

template <class... Ts>
using compiled_variant = compiled<std::variant<Ts...>>;

} // namespace troupe

// NOLINTBEGIN(bugprone-std-namespace-modification): a program may specialise these for its own types.
template <class Variant>
struct std::variant_size<troupe::compiled<Variant>> : std::variant_size<Variant> {};

template <std::size_t Index, class Variant>
struct std::variant_alternative<Index, troupe::compiled<Variant>> : std::variant_alternative<Index, Variant> {
};
// NOLINTEND(bugprone-std-namespace-modification)
