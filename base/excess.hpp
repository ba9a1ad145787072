#pragma once

#include <cstdint>
#include <string>
#include <string_view>

namespace troupe {

/// For a refusal: "the key has 4097 bytes, the limit is 4096".
inline std::string describe_excess(std::string_view what, std::uint64_t size, std::uint64_t limit,
                                   std::string_view unit = "bytes") {
  return std::string{what} + " has " + std::to_string(size) + " " + std::string{unit} + ", the limit is " +
         std::to_string(limit);
}

} // namespace troupe
