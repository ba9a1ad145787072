#include "base/connection_guard.hpp"

#include "base/ascii.hpp"

#include <algorithm>

namespace troupe {

bool connection_guard::is_added_by_proxies(std::string_view name) {
  constexpr std::string_view family = "x-forwarded-";
  constexpr std::string_view others[]{"forwarded",        "via",           "x-real-ip", "x-client-ip",
                                      "cf-connecting-ip", "true-client-ip"};
  return ascii::equal_ignoring_case(name.substr(0, family.size()), family) ||
         std::ranges::any_of(others,
                             [&](std::string_view one) { return ascii::equal_ignoring_case(name, one); });
}

} // namespace troupe
