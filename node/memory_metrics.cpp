#include "node/memory_metrics.hpp"

#include "command/memory_text.hpp"
#include "net/frontend/registered.hpp"

#include <utility>

namespace troupe {

memory_metrics::memory_metrics(prometheus::Registry& registry)
    : parts_(prometheus::BuildGauge()
                 .Name("troupe_memory_resident_bytes")
                 .Help("Resident memory in bytes, by component")
                 .Register(registry)),
      limit_(net::gauge(registry, "troupe_memory_limit_bytes",
                        "Limit of this node's resident memory in bytes; 0 if there is none")),
      full_(net::gauge(
          registry, "troupe_memory_full",
          "1 when this node is so close to its memory limit that writes which add data are refused")),
      index_missing_(net::gauge(registry, "troupe_search_index_missing",
                                "1 when this node's indexes do not fit its memory")) {}

void memory_metrics::show(const node_usage& usage) {
  const auto& m = usage.memory;
  for (const auto& [part, bytes] : {std::pair{"data", m.data_bytes},
                                    {"text_index", m.text_index_bytes},
                                    {"vector_index", m.vector_index_bytes},
                                    {"requests", m.request_bytes},
                                    {"other", other_memory_bytes(usage)}})
    parts_.Add({{"part", part}}).Set(static_cast<double>(bytes));
  limit_.Set(static_cast<double>(m.limit_bytes));
  full_.Set(m.full ? 1 : 0);
  index_missing_.Set(m.index_missing ? 1 : 0);
}

} // namespace troupe
