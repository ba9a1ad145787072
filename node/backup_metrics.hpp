#pragma once

// The metrics of the continuous backup and of the comparisons of the replicas.

#include "command/request.hpp"

#include <prometheus/gauge.h>
#include <prometheus/registry.h>

namespace troupe {

class backup_metrics {
public:
  /// `registry` must outlive it.
  explicit backup_metrics(prometheus::Registry& registry);

  void show(const cluster_status& status);

private:
  prometheus::Gauge& enabled_;
  prometheus::Gauge& failing_;
  prometheus::Gauge& restorable_time_;
  prometheus::Gauge& restorable_revision_;
  prometheus::Gauge& full_time_;
  prometheus::Gauge& differs_;
  prometheus::Gauge& quarantined_;
  prometheus::Gauge& compared_time_;
};

} // namespace troupe
