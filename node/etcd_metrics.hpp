#pragma once

#include <prometheus/metric_family.h>

#include <vector>

namespace troupe {

/// Adds copies of some of the metrics under the names that etcd's published alerts and dashboard use.
void add_etcd_metrics(std::vector<prometheus::MetricFamily>& families);

} // namespace troupe
