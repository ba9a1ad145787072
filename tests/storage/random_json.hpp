#pragma once

#include <array>
#include <random>
#include <string>

namespace troupe::storage::testing {

/// It has few names and strings, so that many pairs of values have the same text.
inline std::string random_json(std::mt19937_64& random, int depth) {
  constexpr std::array scalars{R"("x")", R"("\u0078")", R"("y")", R"("")", "1", "true", "null"};
  constexpr std::array names{R"("a")", R"("\u0061")", R"("b")", R"("a.b")", R"("")"};
  if (depth == 0 || random() % 3 == 0) return scalars.at(random() % scalars.size());
  const bool is_object = random() % 3 != 0;
  std::string text = is_object ? "{ " : "[";
  for (auto left = random() % 3; left > 0; --left) {
    if (is_object) text.append(names.at(random() % names.size())).append(" : ");
    text.append(random_json(random, depth - 1)).append(left > 1 ? " , " : " ");
  }
  return text + (is_object ? "}" : "]");
}

} // namespace troupe::storage::testing
