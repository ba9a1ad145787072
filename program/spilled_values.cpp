#include "program/spilled_values.hpp"

#include "program/machine_memory.hpp"
#include "values/value_cache.hpp"

#include <cstdlib>
#include <iostream>

namespace troupe {

namespace {

class spilling_cache final : public value_cache {
public:
  using value_cache::value_cache;

  result<void> relieve() override {
    const auto done = value_cache::relieve();
    if (!done && !std::exchange(has_warned_, true))
      std::cerr << "troupe: warning: the values may not fit in memory; set TMPDIR to a directory with room "
                   "for them: "
                << done.error().detail << '\n';
    return {};
  }

private:
  bool has_warned_ = false;
};

} // namespace

std::shared_ptr<value_pool> spilled_values() {
  const auto memory = memory_of_process().bytes;
  if (memory == 0) return nullptr;
  const char* directory = std::getenv("TMPDIR"); // NOLINT(concurrency-mt-unsafe)
  value_cache_options options;
  options.unwritten_bytes_max = std::max(options.unwritten_bytes_max, memory / 3);
  return std::make_shared<spilling_cache>(
      open_rocksdb(directory && *directory ? directory : "/tmp", store_access::temporary).value(), options);
}

} // namespace troupe
