#pragma once

#include <concepts>

namespace troupe {

/// For one overload that serves several alternatives of a variant. Unlike `auto` it accepts no new one.
template <class T, class... Ts>
concept one_of = (std::same_as<T, Ts> || ...);

} // namespace troupe
