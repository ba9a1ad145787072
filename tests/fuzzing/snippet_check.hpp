#pragma once

#include "command/search.hpp"
#include "tests/fuzzing/fuzz_target.hpp"

namespace troupe::fuzzing {

inline void check_marks(const std::vector<search_snippet>& snippets) {
  for (const auto& snippet : snippets) {
    std::uint32_t before = 0;
    for (const auto& [begin, end] : snippet.marks) {
      require(before <= begin && begin < end && end <= snippet.text.size(), "marks lie in their snippet");
      before = end;
    }
  }
}

} // namespace troupe::fuzzing
