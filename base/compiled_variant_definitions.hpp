#pragma once

// For the source that instantiates a compiled_variant `v`. The other sources of its translation unit
// then instantiate all compiled variants that they use, so give it a unit of its own if they use many.
//
//   template struct compiled<v::plain>;
//   template bool operator==(const v&, const v&);

#include "base/compiled_variant.hpp"

namespace troupe {

template <class Variant>
compiled<Variant>::compiled() = default;
template <class Variant>
compiled<Variant>::compiled(const compiled& other) = default;
template <class Variant>
compiled<Variant>::compiled(compiled&& other) noexcept = default;
template <class Variant>
compiled<Variant>& compiled<Variant>::operator=(const compiled& other) = default;
template <class Variant>
compiled<Variant>& compiled<Variant>::operator=(compiled&& other) noexcept = default;
template <class Variant>
compiled<Variant>::~compiled() = default;

template <class Variant>
bool operator==(const compiled<Variant>& one, const compiled<Variant>& other) {
  return static_cast<const Variant&>(one) == static_cast<const Variant&>(other);
}

} // namespace troupe
