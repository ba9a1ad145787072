#include "backup/retention.hpp"

#include <algorithm>

namespace troupe::backup {

void retention::plan(std::vector<archived> full_backups, std::int64_t unix_ms) {
  if (has_work()) return;
  full_backups_ = std::move(full_backups);
  std::erase_if(damaged_, [this](const std::string& name) {
    return std::ranges::count(full_backups_, name, &archived::name) == 0;
  });
  for (const auto& base : retention_bases(full_backups_, unix_ms, keep_ms_, keep_count_))
    if ((has_leftovers_ || base != full_backups_.front()) && !is_damaged(base)) bases_.push_back(base);
}

void retention::stop() {
  bases_.clear();
  reader_.reset();
  expired_.clear();
}

result<void> retention::step() {
  if (expired_.empty()) {
    auto checked = check_base();
    if (!checked && checked.error().code == errc::corrupt) {
      damaged_.insert(bases_.front().name());
      bases_.pop_front();
      reader_.reset();
    } else if (!checked) {
      stop();
    }
    return checked;
  }
  auto removed = store_.remove(expired_.front().name());
  expired_.pop_front();
  has_leftovers_ = !removed;
  if (!removed) stop();
  return removed;
}

result<void> retention::check_base() {
  if (!reader_) {
    auto opened = object_reader::open(store_, bases_.front());
    if (!opened) return opened.error();
    reader_ = std::move(*opened);
  }
  const auto more = reader_->skip();
  if (!more) return more.error();
  if (*more) return {};
  const auto base = bases_.front();
  stop();
  return expire_before(base);
}

/// Full backups go first: logs without one are harmless, and the next round removes them.
result<void> retention::expire_before(const archived& base) {
  const auto logs = list_logs(store_, base.cluster, index_t{});
  if (!logs) return logs.error();
  has_leftovers_ = false;
  for (const auto* objects : {&std::as_const(full_backups_), &*logs})
    for (const auto& one : *objects)
      if (ends_before(one, base)) expired_.push_back(one);
  return {};
}

} // namespace troupe::backup
