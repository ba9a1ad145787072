#include "actors/raft/requests/costly_writes.hpp"

#include <utility>

namespace troupe {

void costly_writes::add(std::uint64_t number, estimate work) {
  waiting_.emplace(number, work);
  if (!work) unknown_.push_back(number);
}

std::vector<std::uint64_t> costly_writes::to_estimate() {
  if (!estimating_.empty()) return {};
  auto next = unknown_.begin();
  for (; next != unknown_.end() && estimating_.size() < estimated_at_once; ++next)
    if (waiting_.contains(*next)) estimating_.push_back(*next);
  unknown_.erase(unknown_.begin(), next);
  return estimating_;
}

std::vector<std::uint64_t> costly_writes::estimated(const std::vector<storage::work_t>& work) {
  std::vector<std::uint64_t> light;
  const auto numbers = std::exchange(estimating_, {});
  unknown_.insert(unknown_.begin(), numbers.begin() + std::ssize(work), numbers.end());
  for (std::size_t i = 0; i < work.size(); ++i) {
    const auto found = waiting_.find(numbers.at(i));
    if (found == waiting_.end()) continue;
    found->second = work.at(i);
    if (charge_of(found->second) != 0) continue;
    light.push_back(found->first);
    waiting_.erase(found);
  }
  return light;
}

std::optional<costly_writes::admitted> costly_writes::admit_next(storage::work_t on_the_way) {
  if (waiting_.empty() || !fits(waiting_.begin()->second, on_the_way)) return std::nullopt;
  const auto next = waiting_.extract(waiting_.begin());
  return admitted{next.key(), charge_of(next.mapped())};
}

} // namespace troupe
