#pragma once

// Resident memory by part, its limit, and the values on disk, at /metrics.

#include "command/node_report.hpp"

#include <prometheus/counter.h>
#include <prometheus/family.h>
#include <prometheus/gauge.h>
#include <prometheus/registry.h>

namespace troupe {

/// One thread at a time; /metrics may be read meanwhile.
class memory_metrics {
public:
  explicit memory_metrics(prometheus::Registry& registry);

  void show(const node_usage& usage);

private:
  prometheus::Family<prometheus::Gauge>& parts_;
  prometheus::Gauge& limit_;
  prometheus::Gauge& full_;
  prometheus::Gauge& index_missing_;
  prometheus::Gauge& value_disk_;
  prometheus::Gauge& value_cache_;
  prometheus::Family<prometheus::Counter>& value_reads_;
};

} // namespace troupe
