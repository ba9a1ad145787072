#include "node/process_metrics.hpp"

#include "net/frontend/registered.hpp"
#include "node/process_stats.hpp"

#include <spdlog/spdlog.h>

#include <chrono>
#include <utility>

namespace troupe {

struct process_metrics::values {
  explicit values(prometheus::Registry& r)
      : cpu(net::counter(r, "process_cpu_seconds_total", "CPU time of all threads, user and system")),
        threads(net::gauge(r, "process_threads", "Threads")),
        virtual_bytes(net::gauge(r, "process_virtual_memory_bytes", "Virtual memory")),
        resident_bytes(net::gauge(r, "process_resident_memory_bytes", "Resident memory")),
        open_files(net::gauge(r, "process_open_fds", "Open file descriptors, connections included")),
        open_files_max(net::gauge(r, "process_max_fds", "Maximum number of open file descriptors")) {
    const auto now = std::chrono::system_clock::now().time_since_epoch();
    net::gauge(r, "process_start_time_seconds", "Start of the process, in seconds since 1970")
        .Set(std::chrono::duration<double>(now).count());
  }

  prometheus::Counter& cpu;
  prometheus::Gauge& threads;
  prometheus::Gauge& virtual_bytes;
  prometheus::Gauge& resident_bytes;
  prometheus::Gauge& open_files;
  prometheus::Gauge& open_files_max;
  bool failed = false;
};

process_metrics::process_metrics(prometheus::Registry& registry)
    : values_(std::make_unique<values>(registry)) {}
process_metrics::~process_metrics() = default;

void process_metrics::update() {
  auto& v = *values_;
  const auto now = read_process_stats();
  if (!now) {
    if (!std::exchange(v.failed, true))
      spdlog::warn("metrics: process_* cannot be read: {}", now.error().detail);
    return;
  }
  net::raise_to(v.cpu, now->cpu_seconds);
  v.threads.Set(static_cast<double>(now->threads));
  v.virtual_bytes.Set(static_cast<double>(now->virtual_bytes));
  v.resident_bytes.Set(static_cast<double>(now->resident_bytes));
  v.open_files.Set(static_cast<double>(now->open_files));
  v.open_files_max.Set(static_cast<double>(now->open_files_max));
}

} // namespace troupe
