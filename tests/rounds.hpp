#pragma once

// How often a slow randomised test repeats its step.

#include <concepts>

namespace troupe {

/// Under sanitizers a step takes several times as long, so they get a quarter of the rounds. Every other
/// build runs all of them.
template <std::integral Count>
constexpr Count rounds(Count usual) {
#ifdef TROUPE_SANITIZED
  return (usual + 3) / 4;
#else
  return usual;
#endif
}

} // namespace troupe
