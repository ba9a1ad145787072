#include "actors/search/suspect_values.hpp"

#include <algorithm>

namespace troupe {

std::vector<key_value> suspect_values::next_batch(std::vector<key_value> waiting, std::size_t most,
                                                  std::int64_t now_ms) const {
  std::vector<key_value> batch;
  for (auto& value : waiting) {
    if (batch.size() == most) break;
    const auto found = suspects_.find({value.mod_revision, value.key});
    if (found == suspects_.end())
      batch.push_back(std::move(value));
    else if (batch.empty() && now_ms >= found->second.due_ms)
      return {std::move(value)};
  }
  return batch;
}

unsigned suspect_values::refused(const key_value& value, std::int64_t now_ms, std::int64_t pause_ms) {
  auto& one = entry_of(value);
  one.due_ms = now_ms + pause_ms;
  return ++one.refusals;
}

void suspect_values::unanswered(const key_value& value, std::int64_t now_ms, std::int64_t pause_ms) {
  auto& one = entry_of(value);
  one.pause_ms = std::min(std::max(2 * one.pause_ms, pause_ms), pause_ms_max);
  one.due_ms = now_ms + one.pause_ms;
}

suspect_values::suspect& suspect_values::entry_of(const key_value& value) {
  std::pair name{value.mod_revision, value.key};
  if (suspects_.size() >= values_max && !suspects_.contains(name)) suspects_.erase(suspects_.begin());
  return suspects_[std::move(name)];
}

} // namespace troupe
