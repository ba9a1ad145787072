#include "node/turn_metrics.hpp"

#include <prometheus/gauge.h>
#include <prometheus/registry.h>

namespace troupe {

std::function<void()> turn_metrics(std::shared_ptr<turn_times> turns, prometheus::Registry& registry) {
  auto& longest =
      prometheus::BuildGauge()
          .Name("troupe_actor_longest_turn_seconds")
          .Help("The longest time for which an actor worked without a pause, in the last one to two minutes")
          .Register(registry);
  return [turns = std::move(turns), &longest] {
    const auto now = turn_record::clock::now();
    for (auto* one : turns->all())
      longest.Add({{"actor", one->actor()}}).Set(std::chrono::duration<double>{one->longest(now)}.count());
  };
}

} // namespace troupe
