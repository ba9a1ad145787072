#include "storage/state/change_feed.hpp"

#include "command/limits.hpp"

#include <algorithm>

namespace troupe::storage {

namespace {

constexpr std::size_t changes_max = limits::operations_max + limits::deleted_range_keys_max;
static_assert(change_feed::records_max > changes_max);
static_assert(change_feed::bytes_max > limits::command_bytes_max + limits::deleted_range_bytes_max +
                                           changes_max * sizeof(change_feed::record));

} // namespace

std::size_t change_feed::charge(const record& r) {
  return sizeof r + (r.key.is_short() ? 0 : r.key.view().size());
}

void change_feed::add(index_t index, revision_t revision, std::string_view key, std::size_t keys) {
  bytes_ += charge(records_.emplace_back(record{index, revision, compact_key{key}}));
  const auto records_allowed = std::max(keys, keys_within_bounds) / (keys_within_bounds / records_max);
  while (records_.size() > records_allowed || bytes_ > records_allowed * (bytes_max / records_max)) {
    // The remaining records of that entry are skipped from now on, and removed later.
    floor_ = records_.front().index;
    if (unindexed_.empty() || !unindexed_.contains(records_.front().key.view())) indexed_floor_ = floor_;
    revision_floor_ = records_.front().revision;
    bytes_ -= charge(records_.front());
    records_.pop_front();
  }
}

void change_feed::use(const collection_table& collections) {
  std::vector<std::string> prefixes;
  for (const auto& row : collections.rows())
    if (!row->settings.index) prefixes.push_back(row->settings.prefix);
  unindexed_ = key_ranges{std::move(prefixes)};
  collections_version_ = collections.version();
  indexed_floor_ = floor_;
}

void change_feed::add_drop(index_t index, const std::string& prefix) {
  std::erase_if(drops_, [this](const auto& one) { return one.second <= floor_; });
  drops_[prefix] = index;
}

std::vector<std::string> change_feed::drops_between(index_t after, index_t upto) const {
  std::vector<std::string> prefixes;
  for (const auto& [prefix, index] : drops_)
    if (index > after && index <= upto) prefixes.push_back(prefix);
  return prefixes;
}

change_feed::position change_feed::first_after(index_t after) const {
  return std::upper_bound(records_.begin(), records_.end(), after,
                          [](index_t i, const record& r) { return i < r.index; });
}

change_feed::position change_feed::first_after(revision_t after) const {
  return std::upper_bound(records_.begin(), records_.end(), after,
                          [](revision_t at, const record& r) { return at < r.revision; });
}

} // namespace troupe::storage
