#include "tests/checkers/check.hpp"

#include <algorithm>
#include <iterator>
#include <limits>
#include <map>
#include <string>
#include <string_view>

namespace troupe::checkers {

namespace {

/// What the writes of a history say about whether one key exists.
class key_existence {
public:
  void add(const operation& write, bool puts) {
    if (write.outcome == outcome_kind::ok && write.revision != 0) {
      by_revision_.insert_or_assign(write.revision, puts);
      return;
    }
    auto& since = puts ? put_since_ : deleted_since_;
    since = std::min(since, write.called);
  }

  bool must_exist(const operation& count) const { return put_last(count) && count.returned < deleted_since_; }
  bool may_exist(const operation& count) const { return put_last(count) || count.returned >= put_since_; }

private:
  bool put_last(const operation& count) const {
    const auto later = by_revision_.upper_bound(count.revision);
    return later != by_revision_.begin() && std::prev(later)->second;
  }

  std::map<std::uint64_t, bool> by_revision_; ///< true: put; false: deleted
  // The first calls of writes whose revision is not known.
  std::int64_t put_since_ = std::numeric_limits<std::int64_t>::max();
  std::int64_t deleted_since_ = std::numeric_limits<std::int64_t>::max();
};

} // namespace

report check_range_counts(const history& h) {
  std::map<std::string_view, key_existence> keys;
  for (const auto& op : h.operations)
    if (op.outcome != outcome_kind::failed && op.matched)
      for (const auto& c : op.writes)
        keys[c.key].add(op, c.value.has_value());
  report r;
  for (std::size_t i = 0; i < h.operations.size(); ++i) {
    const auto& op = h.operations[i];
    if (!is_count(op.kind) || op.outcome != outcome_kind::ok) continue;
    std::uint64_t least = 0;
    std::uint64_t most = 0;
    for (auto key = keys.lower_bound(op.word); key != keys.end() && key->first.starts_with(op.word); ++key) {
      least += key->second.must_exist(op) ? 1U : 0U;
      most += key->second.may_exist(op) ? 1U : 0U;
    }
    if (op.count < least || op.count > most)
      r.add(
          {"count", "the range had " + std::to_string(least) + " to " + std::to_string(most) + " keys", {i}});
  }
  return r;
}

} // namespace troupe::checkers
