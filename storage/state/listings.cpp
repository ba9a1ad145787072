#include "storage/state/listings.hpp"

#include "storage/state/key_counts.hpp"
#include "storage/state/key_space.hpp"

#include <algorithm>

namespace troupe::storage {

namespace {

/// The room on a page. Its first entry always fits.
class page_room {
public:
  page_room(std::size_t limit, std::size_t bytes_max) : limit_(limit), bytes_max_(bytes_max) {}

  bool take(std::size_t bytes) {
    if (entries_ != 0 && (entries_ >= limit_ || bytes_ + bytes > bytes_max_)) return false;
    ++entries_;
    bytes_ += bytes;
    return true;
  }

private:
  std::size_t limit_;
  std::size_t bytes_max_;
  std::size_t entries_ = 0;
  std::size_t bytes_ = 0;
};

/// Empty if the key belongs to none.
std::string_view directory_of(std::string_view key, const directory_query& q) {
  const auto found = q.delimiter.empty() ? std::string_view::npos : key.find(q.delimiter, q.prefix_bytes);
  return found == std::string_view::npos ? std::string_view{} : key.substr(0, found + q.delimiter.size());
}

} // namespace

query_result list_directories(const key_space& keys, const directory_query& q, std::size_t work) {
  query_result page{.revision = keys.revision(), .compacted = keys.oldest_readable(), .items = {}};
  if (!q.end.empty() && q.start >= q.end) return page;
  const auto& counts = keys.counts();
  const auto& map = counts.keys();
  const auto place_of_end = [&](std::string_view end) {
    return end.empty() ? map.end() : map.lower_bound(key_probe{end});
  };
  const auto last = place_of_end(q.end);
  auto slot = map.lower_bound(key_probe{q.start});
  page_room room{q.limit, q.bytes_max};
  for (std::size_t spent = 0, deleted = 0; slot != last && (spent == 0 || spent < work); ++spent) {
    const auto key = slot->key.view();
    if (slot->newest->tombstone()) {
      const bool skips = ++deleted % key_counts::skip_period == 0;
      slot = skips ? counts.skip_deleted(slot, last, keys.revision()) : std::next(slot);
    } else if (const auto directory = directory_of(key, q); directory.empty()) {
      if (!room.take(key.size() + (q.keys_only ? 0 : slot->newest->value.size()))) break;
      page.items.push_back(as_key_value(key, *slot->newest, !q.keys_only));
      ++slot;
    } else {
      if (!room.take(directory.size())) break;
      std::string start{key};
      auto end = q.end;
      narrow_to_prefix(start, end, directory);
      const auto inside = counts.tally(start, end);
      page.directories.push_back({std::string{directory}, inside.existing});
      spent += std::min<std::uint64_t>(inside.slots, 2 * key_counts::partition_slots_max);
      slot = place_of_end(end);
    }
  }
  page.more = slot != last;
  if (page.more) page.next_start = slot->key.view();
  return page;
}

query_result list_versions(const key_space& keys, const versions_query& q) {
  query_result page{.revision = keys.revision(), .compacted = keys.oldest_readable(), .items = {}};
  page_room room{q.limit, q.bytes_max};
  for (const auto* v = keys.versions_of(q.key); v; v = v->older) {
    const bool oldest = v->mod_revision <= keys.oldest_readable();
    const bool is_change = !v->tombstone() || (!oldest && !ends_nothing(*v));
    if (is_change && (!q.before || v->mod_revision < *q.before)) {
      page.more = !room.take(q.key.size() + (q.keys_only || v->tombstone() ? 0 : v->value.size()));
      if (page.more) break;
      if (v->tombstone())
        page.deletions.push_back({v->mod_revision, v->expired()});
      else
        page.items.push_back(as_key_value(q.key, *v, !q.keys_only));
    }
    if (oldest) break;
  }
  return page;
}

std::size_t add_former_versions(const key_space& keys, std::string_view key, revision_t first,
                                revision_t last, std::vector<key_value>& out) {
  const auto full = out.size() + former_versions_max - 1;
  std::size_t visited = 0;
  for (const auto* v = keys.versions_of(key); v; v = v->older, ++visited) {
    const bool oldest = v->mod_revision <= std::max(first, keys.oldest_readable());
    if (!v->tombstone() && v->mod_revision <= last && (oldest || out.size() < full))
      out.push_back(as_key_value(key, *v));
    if (oldest) break;
  }
  return visited;
}

} // namespace troupe::storage
