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
                                "1 when this node's indexes do not fit its memory")),
      value_disk_(
          net::gauge(registry, "troupe_values_disk_bytes", "Size of the files with the values on disk")),
      value_cache_(
          net::gauge(registry, "troupe_values_cache_bytes", "Memory in the cache of the values on disk")),
      value_reads_(
          prometheus::BuildCounter()
              .Name("troupe_values_reads_total")
              .Help("Reads of values on disk: hits and misses of the cache, and reads or checks that failed")
              .Register(registry)) {}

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
  const auto values = usage.values.value_or(value_usage{});
  value_disk_.Set(static_cast<double>(values.disk_bytes));
  value_cache_.Set(static_cast<double>(values.cache_bytes));
  for (const auto& [result, reads] :
       {std::pair{"hit", values.hits}, {"miss", values.misses}, {"failed", values.failed_reads}})
    net::raise_to(value_reads_.Add({{"result", result}}), static_cast<double>(reads));
}

} // namespace troupe
