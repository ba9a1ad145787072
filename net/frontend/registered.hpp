#pragma once

// Metrics without labels. They live as long as their registry.

#include <prometheus/counter.h>
#include <prometheus/gauge.h>
#include <prometheus/registry.h>

#include <string>

namespace troupe::net {

inline prometheus::Gauge& gauge(prometheus::Registry& registry, const std::string& name,
                                const std::string& help) {
  return prometheus::BuildGauge().Name(name).Help(help).Register(registry).Add({});
}

inline prometheus::Counter& counter(prometheus::Registry& registry, const std::string& name,
                                    const std::string& help) {
  return prometheus::BuildCounter().Name(name).Help(help).Register(registry).Add({});
}

/// Shows a count that is kept elsewhere and never decreases. One thread at a time.
inline void raise_to(prometheus::Counter& counter, double value) {
  counter.Increment(value - counter.Value());
}

} // namespace troupe::net
