#include "search/engine/corpus.hpp"

namespace troupe::search {

namespace {

std::uint64_t content_of(const corpus_row& row) {
  constexpr std::uint64_t document_bytes = 32;
  if (!row.present()) return 0;
  return document_bytes + (row.type() == media_type::bytes ? 0 : row.value().size());
}

} // namespace

doc_id corpus::reserve(std::string_view key) {
  if (free_.empty()) grow_in_order(by_hash_);
  return *by_hash_.lazy_emplace(key, [&](const auto& insert) {
    auto d = static_cast<doc_id>(rows_.size());
    if (free_.empty()) {
      rows_.push_back(corpus_row{key});
    } else {
      d = free_.back();
      free_.pop_back();
      rows_[d] = corpus_row{key};
    }
    key_bytes_ += rows_[d].heap_bytes();
    insert(d);
    const auto place = by_key_.insert(by_key_.end(), d); // snapshots and imports bring keys in order
    in_key_order_ =
        d == in_key_order_ && std::next(place) == by_key_.end() ? d + 1 : std::min(in_key_order_, d);
  });
}

void corpus::make_room(std::size_t documents) {
  by_hash_.reserve(documents);
}

doc_id corpus::put(std::string_view key, blob value, media_type type, revision_t mod_revision) {
  const auto d = reserve(key);
  put(d, std::move(value), type, mod_revision);
  return d;
}

void corpus::put(doc_id d, blob value, media_type type, revision_t mod_revision) {
  present_ += rows_[d].present() ? 0 : 1;
  content_bytes_ -= content_of(rows_[d]);
  rows_[d].set(std::move(value), type, mod_revision);
  content_bytes_ += content_of(rows_[d]);
  content_peak_ = std::max(content_peak_, content_bytes_);
}

void corpus::release(doc_id d) {
  present_ -= rows_[d].present() ? 1 : 0;
  by_hash_.erase(d);
  by_key_.erase(d);
  key_bytes_ -= rows_[d].heap_bytes();
  content_bytes_ -= content_of(rows_[d]);
  rows_[d] = {};
  push_tightly(free_, d);
}

void corpus::shrink() {
  std::size_t used = 0;
  for (const auto d : by_key_)
    used = std::max(used, d + std::size_t{1});
  rows_.truncate(used);
  std::erase_if(free_, [used](doc_id d) { return d >= used; });
  free_.shrink_to_fit();
  by_hash_.rehash(0);
  content_peak_ = content_bytes_;
}

std::uint64_t corpus::memory_bytes() const {
  constexpr std::size_t tree_entry_bytes = 6; // its nodes are half to completely full
  return rows_.memory_bytes() + key_bytes_ + by_hash_.capacity() * (sizeof(doc_id) + 1) +
         by_key_.size() * tree_entry_bytes + capacity_bytes(free_);
}

std::optional<doc_id> corpus::place_of(std::string_view key) const {
  auto found = by_hash_.find(key);
  if (found == by_hash_.end()) return std::nullopt;
  return *found;
}

std::optional<doc_id> corpus::find(std::string_view key) const {
  auto d = place_of(key);
  if (!d || !rows_[*d].present()) return std::nullopt;
  return d;
}

doc_set corpus::with_keys(const key_ranges& keys, const pace& pacing) const {
  doc_set found(limit());
  for (auto& [start, end] : keys.ranges()) {
    const auto last = end.empty() ? by_key_.end() : by_key_.lower_bound(std::string_view{end});
    for (auto at = by_key_.lower_bound(std::string_view{start}); at != last; ++at) {
      pacing.spend(20);
      if (present_ == by_key_.size() || rows_[*at].present()) found.insert(*at);
    }
  }
  return found;
}

void corpus::each_among(const doc_set& among, const key_ranges::range& keys, const pace& pacing,
                        const std::function<bool(doc_id)>& use) const {
  if (!keys.end.empty() && keys.start >= keys.end) return;
  const auto last = keys.end.empty() ? by_key_.end() : by_key_.lower_bound(std::string_view{keys.end});
  auto at = by_key_.lower_bound(std::string_view{keys.start});
  // It walks the keys until that has cost about as much as ordering the members would.
  constexpr std::size_t steps_for_member = 4;
  for (auto steps = steps_for_member * among.size(); at != last && steps > 0; ++at, --steps) {
    pacing.spend(10);
    if (among.contains(*at) && contains(*at) && !use(*at)) return;
  }
  if (at == last) return;
  std::vector<std::pair<std::string_view, doc_id>> left;
  among.each([&, first = rows_[*at].key()](doc_id d) {
    pacing.spend(30);
    if (!contains(d)) return;
    const auto key = rows_[d].key();
    if (key >= first && (keys.end.empty() || key < keys.end)) left.emplace_back(key, d);
  });
  const auto later = pacing.comparing(std::greater{});
  for (std::make_heap(left.begin(), left.end(), later); !left.empty(); left.pop_back()) {
    std::pop_heap(left.begin(), left.end(), later);
    if (!use(left.back().second)) return;
  }
}

std::vector<doc_id> corpus::first_with_keys(const key_ranges& keys, std::size_t most) const {
  std::vector<doc_id> found;
  for (auto& [start, end] : keys.ranges())
    for (auto at = by_key_.lower_bound(std::string_view{start}); at != by_key_.end(); ++at) {
      if (found.size() == most) return found;
      if (!end.empty() && rows_[*at].key() >= end) break;
      if (rows_[*at].present()) found.push_back(*at);
    }
  return found;
}

} // namespace troupe::search
