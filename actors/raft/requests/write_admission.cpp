#include "actors/raft/requests/write_admission.hpp"

#include <algorithm>
#include <array>
#include <utility>

namespace troupe {

storage::work_t write_admission::work_of(const write_cost& cost) const {
  if (!cost.work) return limits_.window;
  return *cost.work <= limits_.light ? 0 : *cost.work;
}

bool write_admission::fits_window(const write_cost& cost) const {
  const auto taken = admitted_.work + work_of_peers_;
  return taken == 0 || taken + work_of(cost) <= limits_.window;
}

bool write_admission::fits_memory(const write_cost& cost) const {
  const auto fits = [](std::size_t taken, std::size_t more, std::size_t room) {
    return room != 0 && (taken == 0 || more == 0 || taken + more <= room);
  };
  return fits(admitted_.bytes, cost.bytes, room_.bytes) &&
         fits(admitted_.computed_bytes, cost.computed_bytes, std::min(bytes_max_, room_.computed_bytes));
}

bool write_admission::fits_reserve(const write_cost& cost) const {
  return work_of(cost) == 0 && cost.computed_bytes == 0 && cost.bytes <= small_bytes_max &&
         reserve_used_ + cost.bytes <= room_.reserve_bytes;
}

bool write_admission::is_memory_awaited() const {
  if (!lane_.empty()) return true;
  return is_queue_due() && queue_.begin()->second.may_grow && !fits_memory(queue_.begin()->second);
}

bool write_admission::waits_for_memory(ticket waiting) const {
  return lane_.contains(waiting) || (is_queue_due() && is_memory_awaited());
}

write_admission::share write_admission::admit(const write_cost& cost, bool is_of_reserve) {
  const share taken{cost.bytes, cost.computed_bytes, work_of(cost), is_of_reserve, cost.may_grow};
  ++admitted_count_;
  unanswered_bytes_ += taken.bytes;
  if (cost.may_grow) (is_of_reserve ? reserve_held_ : admitted_.bytes) += taken.bytes;
  admitted_.computed_bytes += taken.computed_bytes;
  admitted_.work += taken.work;
  if (is_of_reserve)
    reserve_used_ += taken.bytes;
  else if (cost.may_grow)
    reserve_used_ = reserve_held_;
  return taken;
}

void write_admission::end(const share& held) {
  --admitted_count_;
  unanswered_bytes_ -= held.bytes;
  if (held.may_grow) (held.is_of_reserve ? reserve_held_ : admitted_.bytes) -= held.bytes;
  admitted_.computed_bytes -= held.computed_bytes;
  admitted_.work -= held.work;
}

std::variant<write_admission::share, write_admission::ticket, write_admission::refused>
write_admission::add(const write_cost& cost) {
  const auto bytes = unanswered_bytes_ + waiting_bytes_;
  if (admitted_count_ + queue_.size() + lane_.size() >= count_max_ ||
      (bytes != 0 && bytes + cost.bytes > bytes_max_))
    return refused{};
  const bool is_light = work_of(cost) == 0;
  if (!lacks_memory_for(cost)) {
    if (is_light || (queue_.empty() && fits_window(cost))) return admit(cost);
  } else if (!cost.may_grow || fits_reserve(cost)) {
    return admit(cost, cost.may_grow);
  }
  const auto unused = room_.bytes - std::min(room_.bytes, admitted_.bytes);
  if (const auto waiting = waiting_bytes_ + cost.bytes;
      waiting_bytes_ != 0 && waiting > unused && waiting - unused > room_.waiting_bytes)
    return refused{};
  waiting_bytes_ += cost.bytes;
  (is_light ? lane_ : queue_).emplace(++last_ticket_, cost);
  if (!cost.may_grow) not_growing_.insert(last_ticket_);
  return last_ticket_;
}

std::optional<std::pair<write_admission::ticket, write_admission::share>> write_admission::admit_next() {
  std::array due{lane_.empty() ? nullptr : &lane_, is_queue_due() ? &queue_ : nullptr};
  if (due[0] != nullptr && due[1] != nullptr && queue_.begin()->first < lane_.begin()->first)
    std::swap(due[0], due[1]);
  bool has_older = false;
  for (const auto* from : due) {
    if (from == nullptr) continue;
    const auto [first, cost] = *from->begin();
    if (cost.may_grow && (std::exchange(has_older, true) || !fits_memory(cost))) continue;
    remove(first);
    return {{first, admit(cost)}};
  }
  if (!has_older || not_growing_.empty()) return std::nullopt;
  const auto passing = *not_growing_.begin();
  const auto cost = (lane_.contains(passing) ? lane_ : queue_).at(passing);
  remove(passing);
  return {{passing, admit(cost)}};
}

void write_admission::remove(ticket waiting) {
  auto& from = lane_.contains(waiting) ? lane_ : queue_;
  waiting_bytes_ -= from.at(waiting).bytes;
  from.erase(waiting);
  not_growing_.erase(waiting);
}

std::vector<write_admission::ticket> write_admission::to_estimate() {
  if (!estimating_.empty()) return {};
  for (auto next = queue_.upper_bound(estimated_upto_);
       next != queue_.end() && estimating_.size() < estimated_at_once; ++next) {
    estimated_upto_ = next->first;
    if (!next->second.work) estimating_.push_back(next->first);
  }
  return estimating_;
}

void write_admission::estimated(const std::vector<storage::work_t>& work) {
  const auto asked = std::exchange(estimating_, {});
  if (work.size() < asked.size()) estimated_upto_ = asked[work.size()] - 1;
  for (std::size_t i = 0; i < work.size(); ++i) {
    const auto found = queue_.find(asked.at(i));
    if (found == queue_.end()) continue;
    found->second.work = work[i];
    if (work_of(found->second) == 0) lane_.insert(queue_.extract(found));
  }
}

} // namespace troupe
