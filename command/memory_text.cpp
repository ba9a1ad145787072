#include "command/memory_text.hpp"

#include <algorithm>
#include <utility>

namespace troupe {

std::uint64_t other_memory_bytes(const node_usage& usage) {
  const auto& m = usage.memory;
  const auto parts = m.data_bytes + m.text_index_bytes + m.vector_index_bytes + m.request_bytes;
  return usage.resident_bytes - std::min(usage.resident_bytes, parts);
}

std::string describe_memory(const node_usage& usage) {
  const auto in_mebibytes = [](std::uint64_t bytes) { return std::to_string(bytes >> 20) + " MiB"; };
  const auto& m = usage.memory;
  auto text = in_mebibytes(usage.resident_bytes);
  if (m.limit_bytes != 0) text += " of " + in_mebibytes(m.limit_bytes);
  text += " (";
  for (const auto& [name, bytes] : {std::pair{"data ", m.data_bytes},
                                    {"text index ", m.text_index_bytes},
                                    {"vector index ", m.vector_index_bytes},
                                    {"requests ", m.request_bytes}})
    if (bytes >> 20 != 0) text.append(name).append(in_mebibytes(bytes)).append(", ");
  return text + "other " + in_mebibytes(other_memory_bytes(usage)) + ")";
}

} // namespace troupe
