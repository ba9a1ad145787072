#include "backup/find_moment.hpp"

#include <algorithm>
#include <tuple>
#include <utility>

namespace troupe::backup {

namespace {

struct entry_date {
  index_t index;
  std::int64_t unix_ms = 0;
  bool of_name = false; ///< which was made after the commit, whatever it says

  friend bool operator<(const entry_date& a, const entry_date& b) {
    return std::tie(a.index, a.of_name, a.unix_ms) < std::tie(b.index, b.of_name, b.unix_ms);
  }
};

result<void> add_dates(const archive_access& from, const archived& log, std::int64_t unix_ms,
                       std::vector<entry_date>& dates) {
  auto reader = object_reader::open(from, log);
  if (!reader) return reader.error();
  for (;;) {
    const auto record = reader->next();
    if (!record) return record.error();
    if (!*record) return {};
    const auto entries = decode_entries(**record, log.name());
    if (!entries) return entries.error();
    for (const auto& one : *entries)
      // An estimate may be far too late.
      if (!one.estimated || one.unix_ms <= unix_ms) dates.push_back({one.what.index, one.unix_ms});
  }
}

/// Whether a date next to `cut` is out of order with another on its side.
bool is_contradicted(const std::vector<entry_date>& dates, std::size_t cut) {
  for (std::size_t i = 0; i < dates.size(); ++i)
    if ((i < cut ? dates[i].unix_ms - dates[cut - 1].unix_ms : dates[cut].unix_ms - dates[i].unix_ms) >
        usual_skew_ms)
      return true;
  return false;
}

} // namespace

result<found_moment> find_moment(const archive_access& from, const std::vector<archived>& objects,
                                 std::int64_t unix_ms) {
  found_moment found;
  std::vector<entry_date> dates;
  auto previous_ms = unix_ms;
  for (const auto& one : objects) {
    dates.push_back({one.last, one.unix_ms, true});
    if (one.is_full() || one.is_empty()) continue;
    const auto began_ms = std::exchange(previous_ms, one.unix_ms);
    if (one.unix_ms <= unix_ms || (unix_ms < began_ms && began_ms <= one.unix_ms)) continue;
    if (const auto added = add_dates(from, one, unix_ms, dates); !added) {
      if (!is_of_one_object(added.error())) return added.error();
      found.warnings.push_back(added.error().detail + "; it may hold writes from before that time");
    }
  }
  std::sort(dates.begin(), dates.end());
  std::size_t cut = 0;
  for (std::size_t i = 0; i < dates.size(); ++i)
    if (dates[i].unix_ms <= unix_ms && (cut == 0 || dates[i].unix_ms >= dates[cut - 1].unix_ms)) cut = i + 1;
  if (cut > 0) found.committed = dates[cut - 1].index;
  while (cut < dates.size() && dates[cut].unix_ms <= unix_ms)
    ++cut;
  if (is_contradicted(dates, cut))
    found.warnings.emplace_back("the leader's clock was wrong near that time, so some writes have a wrong "
                                "date; check the revision, or choose one with --to-revision");
  return found;
}

} // namespace troupe::backup
