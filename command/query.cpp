#include "command/query.hpp"

namespace troupe {

bool asks_for_vectors(const query& q) {
  if (const auto* get = std::get_if<get_query>(&q)) return get->vectors;
  const auto* range = std::get_if<range_query>(&q);
  return range && range->vectors;
}

std::string prefix_end(std::string_view prefix) {
  std::string end{prefix};
  while (!end.empty() && static_cast<unsigned char>(end.back()) == 0xff)
    end.pop_back();
  if (!end.empty()) end.back() = static_cast<char>(static_cast<unsigned char>(end.back()) + 1);
  return end;
}

void narrow_to_prefix(std::string& start, std::string& end, std::string_view prefix) {
  if (start < prefix) start = prefix;
  const auto bound = prefix_end(prefix);
  if (!bound.empty() && (end.empty() || bound < end)) end = bound;
  if (!end.empty() && start > end) start = end;
}

} // namespace troupe
