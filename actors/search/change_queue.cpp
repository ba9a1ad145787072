#include "actors/search/change_queue.hpp"

#include <algorithm>
#include <utility>

namespace troupe {

void change_queue::insert(group& into, storage::key_change change) {
  auto& changes = into.changes;
  bytes_ += change.cost();
  // Changes mostly come in the order of their keys.
  auto place =
      changes.empty() || changes.rbegin()->key < change.key ? changes.end() : changes.lower_bound(change);
  if (place != changes.end() && place->key == change.key) {
    bytes_ -= place->cost();
    place = changes.erase(place);
  }
  changes.insert(place, std::move(change));
}

void change_queue::add(storage::key_change change, const earlier_progress& before, const ticket& of) {
  if (empty() || groups_.back().upto) groups_.push_back({before});
  auto& open = groups_.back();
  if (open.before != before) open.before = older(open.before, before);
  if (of && (open.tickets.empty() || open.tickets.back() != of)) open.tickets.push_back(of);
  insert(open, std::move(change));
}

void change_queue::close(index_t upto, index_t kept_border) {
  if (empty() || groups_.back().upto) return;
  auto& last = groups_.back();
  last.upto = upto;
  if (groups_.size() == 1) return;
  auto& former = groups_[groups_.size() - 2];
  if (former.has_begun || former.changes.size() > joined_changes_max ||
      last.changes.size() > joined_changes_max || former.upto <= kept_border)
    return;
  while (!last.changes.empty()) {
    auto next = last.changes.extract(last.changes.begin());
    bytes_ -= next.value().cost();
    insert(former, std::move(next.value()));
  }
  former.upto = upto;
  former.before = older(former.before, last.before);
  std::ranges::move(last.tickets, std::back_inserter(former.tickets));
  groups_.pop_back();
}

bool change_queue::has_group_upto(index_t limit) const {
  return !empty() && groups_.front().upto && groups_.front().upto <= limit;
}

std::vector<storage::key_change> change_queue::take(std::size_t bytes_max) {
  auto& first = groups_.front();
  first.has_begun = true;
  begun_ = first.upto.value();
  std::vector<storage::key_change> taken;
  std::size_t bytes = 0;
  while (!first.changes.empty() && (taken.empty() || bytes < bytes_max))
    bytes += taken.emplace_back(std::move(first.changes.extract(first.changes.begin()).value())).cost();
  bytes_ -= bytes;
  if (first.changes.empty()) groups_.pop_front();
  return taken;
}

bool change_queue::group::has_any(const key_ranges& keys) const {
  return std::ranges::any_of(keys.ranges(), [this](const key_ranges::range& range) {
    const auto next = changes.lower_bound(std::string_view{range.start});
    return next != changes.end() && (range.end.empty() || next->key < range.end);
  });
}

earlier_progress change_queue::progress_of(const key_ranges& keys) const {
  earlier_progress oldest;
  for (const auto& one : groups_)
    if (older(oldest, one.before) != oldest && one.has_any(keys)) oldest = one.before;
  return oldest;
}

earlier_progress change_queue::progress() const {
  earlier_progress oldest;
  for (const auto& one : groups_)
    oldest = older(oldest, one.before);
  return oldest;
}

void change_queue::remove_if(
    const std::function<bool(const storage::key_change&, const earlier_progress&)>& use) {
  for (auto& one : groups_)
    absl::erase_if(one.changes, [&](const storage::key_change& change) {
      const bool is_removed = use(change, one.before);
      if (is_removed) bytes_ -= change.cost();
      return is_removed;
    });
  std::erase_if(groups_, [](const group& one) { return one.changes.empty(); });
}

void change_queue::each_run(
    const std::function<std::string(std::string_view)>& end_of,
    const std::function<void(const std::string&, const std::string&, const earlier_progress&)>& use) const {
  for (const auto& one : groups_)
    for (auto first = one.changes.begin(); first != one.changes.end();) {
      const auto end = end_of(first->key);
      const auto next = end.empty() ? one.changes.end() : one.changes.lower_bound(std::string_view{end});
      use(first->key, std::prev(next)->key, one.before);
      first = next;
    }
}

std::vector<std::shared_ptr<const void>> change_queue::release() {
  std::vector<std::shared_ptr<const void>> owners;
  for (auto& one : std::exchange(groups_, {}))
    owners.push_back(std::make_shared<const decltype(one.changes)>(std::move(one.changes)));
  bytes_ = 0;
  return owners;
}

} // namespace troupe
