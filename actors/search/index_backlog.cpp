#include "actors/search/index_backlog.hpp"

#include "base/deliberate_bug.hpp"
#include "command/query.hpp"

#include <algorithm>

namespace troupe {

namespace {

const std::string outside_of_collections;

} // namespace

index_backlog::index_backlog(backlog_limits limits, std::string synonyms_key, collection_table collections,
                             index_progress reached)
    : limits_(limits), synonyms_key_(std::move(synonyms_key)), collections_(std::move(collections)),
      fetched_(std::make_shared<const index_progress>(std::move(reached))) {}

const std::string& index_backlog::queue_of(std::string_view key) const {
  const auto* in = key == synonyms_key_ ? nullptr : collections_.of_key(key);
  return in != nullptr ? in->settings.prefix : outside_of_collections;
}

bool index_backlog::has_keys_among(const std::string& queue, const key_ranges& keys) const {
  if (!queue.empty()) return keys.overlaps(queue, prefix_end(queue));
  const auto is_within_a_collection = [this](const key_ranges::range& range) {
    const auto* in = collections_.of_key(range.start);
    return in != nullptr && !in->settings.prefix.empty() && range.has_prefix(in->settings.prefix);
  };
  return (!synonyms_key_.empty() && keys.contains(synonyms_key_)) ||
         !std::ranges::all_of(keys.ranges(), is_within_a_collection);
}

std::size_t index_backlog::section_of(std::string_view key) const {
  const auto rows = collections_.rows();
  const auto begun =
      std::ranges::partition_point(rows, [key](const auto& row) { return row->settings.prefix <= key; });
  const bool is_inside = begun != rows.begin() && key.starts_with((*std::prev(begun))->settings.prefix);
  return 2 * static_cast<std::size_t>(begun - rows.begin()) - (is_inside ? 1 : 0);
}

std::string index_backlog::end_of_section(std::size_t section) const {
  const auto rows = collections_.rows();
  if (section / 2 == rows.size()) return {};
  const auto& prefix = rows[section / 2]->settings.prefix;
  return section % 2 == 0 ? prefix : prefix_end(prefix);
}

void index_backlog::count_queues() {
  bytes_ = waiting_ = 0;
  for (const auto& one : queues_) {
    bytes_ += one.second.bytes();
    waiting_ += one.second.empty() ? 0 : 1;
  }
}

void index_backlog::widen(losses& all, const std::string& first, const std::string& last,
                          const earlier_progress& before) const {
  auto& keys = all.try_emplace(section_of(first), loss{first, last, before}).first->second;
  if (first < keys.first) keys.first = first;
  if (last > keys.last) keys.last = last;
  keys.before = older(keys.before, before);
}

void index_backlog::lose(losses all) {
  if (all.empty()) return;
  std::vector<key_ranges::range> ranges;
  for (const auto& one : all)
    ranges.push_back({one.second.first, one.second.last + '\0'});
  const auto keys = key_ranges::union_of(ranges);
  for (auto& one : queues_) {
    if (!one.second.progress_of(keys)) continue;
    one.second.remove_if([&](const storage::key_change& change, const earlier_progress& before) {
      if (!keys.contains(change.key)) return false;
      widen(all, change.key, change.key, before);
      lost_bytes_ += change.cost();
      return true;
    });
  }
  auto range = ranges.begin();
  for (const auto& one : all)
    lost_.add(std::move(*range++), one.second.before);
  meetings_.clear(); // A lost range is compared with a later state than theirs.
  count_queues();
}

void index_backlog::lose_if(
    const std::function<bool(const std::string&, const storage::key_change&)>& is_lost) {
  losses all;
  for (auto& one : queues_)
    one.second.remove_if([&](const storage::key_change& change, const earlier_progress& before) {
      if (is_lost(one.first, change)) widen(all, change.key, change.key, before);
      return false;
    });
  lose(std::move(all));
}

void index_backlog::lose_queue(change_queue& queue) {
  losses all;
  queue.each_run([this](std::string_view key) { return end_of_section(section_of(key)); },
                 [&](const std::string& first, const std::string& last, const earlier_progress& before) {
                   widen(all, first, last, before);
                 });
  lost_bytes_ += queue.bytes();
  std::ranges::move(queue.release(), std::back_inserter(to_free_));
  lose(std::move(all));
}

bool index_backlog::free_some() {
  if (!to_free_.empty()) to_free_.pop_back();
  return !to_free_.empty();
}

void index_backlog::use(collection_table collections,
                        const std::function<bool(std::string_view)>& is_outdated) {
  collections_ = std::move(collections);
  for (const auto& one : queues_)
    begun_before_ = std::max(begun_before_, one.second.begun());
  lose_if([&](const std::string& queue, const storage::key_change& change) {
    return queue_of(change.key) != queue || (change.embedding && is_outdated(change.key));
  });
}

void index_backlog::lose_all() {
  for (auto& one : queues_)
    lose_queue(one.second);
  std::string start;
  for (const auto& row : collections_.rows()) {
    const auto& prefix = row->settings.prefix;
    if (start < prefix) lost_.add({start, prefix}, fetched_);
    start = prefix_end(prefix);
    lost_.add({prefix, start}, fetched_);
  }
  if (!start.empty() || collections_.empty()) lost_.add({start, ""}, fetched_);
  unknown_since_ = older(unknown_since_, fetched_);
  meetings_.clear();
}

void index_backlog::add(std::vector<storage::key_change> changes, const earlier_progress& before,
                        const change_queue::ticket& of) {
  for (auto& change : changes) {
    if (!lost_.empty() && lost_.contains(change.key)) {
      lost_bytes_ += change.cost();
      continue;
    }
    auto& queue = queues_[queue_of(change.key)];
    const auto bytes = queue.bytes();
    waiting_ += queue.empty() ? 1 : 0;
    added_bytes_ += change.cost();
    queue.add(std::move(change), before, of);
    bytes_ += queue.bytes() - bytes;
  }
}

void index_backlog::add(std::vector<storage::key_change> changes, const change_queue::ticket& of) {
  add(std::move(changes), fetched_, of);
  // The portion of a scan is small, but may be one value of any size. Losing it would only fetch it again.
  while (!of && bytes_ > limits_.bytes_max) {
    lose_queue(
        std::ranges::max_element(queues_, {}, [](const auto& one) { return one.second.bytes(); })->second);
    ++overflows_;
  }
}

void index_backlog::add_compared(const key_ranges::range& keys, std::vector<storage::key_change> states,
                                 const change_queue::ticket& of) {
  add(std::move(states), older(lost_.remove(keys), fetched_), of);
  if (lost_.empty()) {
    lost_bytes_ = 0;
    unknown_since_ = nullptr;
  }
  compared_last_ = keys.end;
  is_comparing_ = true;
  meetings_.clear();
}

void index_backlog::limit_vectors(revision_t of_all, const storage::vector_revisions& by_model) {
  if (of_all >= fetched_->vectors && by_model.empty()) return;
  auto lower = *fetched_;
  lower.vectors = std::min(lower.vectors, of_all);
  if (!of_all && by_model.empty()) lower.other_vectors = {};
  for (const auto& [alias, revision] : by_model) {
    auto& known = lower.by_model.try_emplace(alias, lower.other_vectors).first->second;
    known = std::min(known, revision);
  }
  fetched_ = std::make_shared<const index_progress>(std::move(lower));
}

void index_backlog::close(index_progress reached) {
  fetched_ = std::make_shared<const index_progress>(std::move(reached));
  is_comparing_ = false;
  std::erase_if(meetings_, [](const auto& one) { return one.expired(); });
  const auto kept_border = meetings_.empty() ? index_t{} : meetings_.back().lock()->at;
  for (auto& one : queues_)
    one.second.close(fetched_->applied, kept_border);
  count_queues();
  const auto oldest = progress().applied;
  std::erase_if(queues_,
                [oldest](const auto& one) { return one.second.empty() && one.second.begun() <= oldest; });
}

std::optional<key_ranges::range> index_backlog::next_lost() const {
  return lost_.empty() ? std::nullopt : std::optional{lost_.next_after(compared_last_)};
}

bool index_backlog::is_ready(const std::string& queue) const {
  const auto found = queues_.find(queue);
  if (found == queues_.end()) return false;
  index_t limit{UINT64_MAX};
  for (const auto& one : meetings_)
    if (const auto point = one.lock(); point && point->at < limit && has_keys_among(queue, point->keys))
      limit = point->at;
  return found->second.has_group_upto(limit);
}

std::vector<std::string> index_backlog::ready_queues() const {
  std::vector<std::string> ready;
  for (const auto& one : queues_)
    if (is_ready(one.first)) ready.push_back(one.first);
  return ready;
}

std::size_t index_backlog::bytes_in(const std::string& queue) const {
  const auto found = queues_.find(queue);
  return found != queues_.end() ? found->second.bytes() : 0;
}

index_backlog::step index_backlog::take(const std::string& queue, std::size_t bytes_max) {
  if (!is_ready(queue)) return {};
  auto& from = queues_.find(queue)->second;
  const auto bytes = from.bytes();
  step next{from.take(bytes_max)};
  next.ends_group = !from.is_within_group();
  bytes_ -= bytes - from.bytes();
  waiting_ -= from.empty() ? 1 : 0;
  return next;
}

earlier_progress index_backlog::oldest_of(const key_ranges& keys) const {
  earlier_progress oldest;
  for (const auto& range : keys.ranges())
    oldest = older(oldest, lost_.progress_of(range));
  for (const auto& one : queues_)
    oldest = older(oldest, one.second.progress_of(keys));
  return oldest;
}

index_progress index_backlog::capped(const earlier_progress& oldest) const {
  if (!oldest) return *fetched_;
  auto then = *oldest;
  then.ready = fetched_->ready;
  then.vectors = std::min(then.vectors, fetched_->vectors);
  then.other_vectors = std::min(then.other_vectors, fetched_->other_vectors);
  for (const auto& [alias, revision] : fetched_->by_model) {
    auto& known = then.by_model.try_emplace(alias, then.other_vectors).first->second;
    known = std::min(known, revision);
  }
  return then;
}

index_progress index_backlog::progress_of(const key_ranges& keys) const {
  return capped(deliberately(bug::search_skips_own_change) ? nullptr : oldest_of(keys));
}

index_progress index_backlog::progress() const {
  auto oldest = lost_.progress_of({});
  for (const auto& one : queues_)
    oldest = older(oldest, one.second.progress());
  return capped(oldest);
}

bool index_backlog::is_whole(const key_ranges& keys, meeting& kept) {
  const auto oldest = oldest_of(keys);
  if (!oldest) return true;
  auto begun = begun_before_;
  std::size_t queues = 0;
  for (const auto& [name, queue] : queues_) {
    if (!has_keys_among(name, keys)) continue;
    begun = std::max(begun, queue.begun());
    ++queues;
  }
  if (begun <= oldest->applied) return true;
  // One queue is whole between any two of its groups, but several may never be by chance.
  const auto is_kept = [&](const auto& one) { return kept && one.lock() == kept; };
  const auto is_lost = [this](const auto& range) { return has_lost(range); };
  if (queues <= 1 || is_comparing_ || std::ranges::any_of(meetings_, is_kept) ||
      std::ranges::any_of(keys.ranges(), is_lost))
    return false;
  const bool has_hoped_in_vain =
      kept && (oldest->applied >= kept->at || added_bytes_ - kept->added_bytes > limits_.congested_bytes / 4);
  if (!kept || has_hoped_in_vain)
    kept = std::make_shared<const meeting_point>(meeting_point{keys, fetched_->applied, added_bytes_});
  if (has_hoped_in_vain) meetings_.push_back(kept);
  return false;
}

std::vector<std::string> index_backlog::congested() const {
  std::set<std::string> found;
  for (const auto& [name, queue] : queues_)
    if (queue.bytes() >= limits_.congested_bytes) found.insert(name);
  lost_.each_start([&](const std::string& start) { found.insert(queue_of(start)); });
  return {found.begin(), found.end()};
}

key_ranges index_backlog::keys_of(const std::vector<std::string>& queues) const {
  std::vector<key_ranges::range> ranges;
  for (const auto& queue : queues)
    if (!queue.empty()) ranges.push_back({queue, prefix_end(queue)});
  if (queues.empty() || !queues.front().empty()) return key_ranges::union_of(std::move(ranges));
  std::optional<std::string> start{""};
  for (const auto& row : collections_.rows()) {
    if (row->settings.prefix.empty()) continue;
    ranges.push_back({start.value(), row->settings.prefix});
    if (start = prefix_end(row->settings.prefix); start->empty()) start.reset();
  }
  if (start) ranges.push_back({*start, ""});
  return key_ranges::union_of(std::move(ranges));
}

} // namespace troupe
