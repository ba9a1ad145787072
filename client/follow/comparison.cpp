#include "client/follow/comparison.hpp"

#include "formats/import/stored_values.hpp"

#include <algorithm>

namespace troupe::follow {

comparison::stored_record comparison::hashed(std::string_view key, std::string_view value,
                                             std::string_view vectors) {
  const auto hashes = importer::hashes_of(key, value);
  return {hashes.key,
          vectors.empty() ? hashes.content : hashes.content + importer::hashes_of(key, vectors).content};
}

std::optional<std::size_t> comparison::place_of(const stored_record& wanted) const {
  const auto found = std::ranges::lower_bound(stored_, wanted.key, {}, &stored_record::key);
  if (found == stored_.end() || found->key != wanted.key) return std::nullopt;
  return static_cast<std::size_t>(found - stored_.begin());
}

result<differences> comparison::pass_over_rows(bool writes) {
  has_row_.assign(stored_.size(), false);
  differences found;
  const std::string what = stored_.empty() ? "copying" : writes ? "repairing" : "comparing";
  const auto read = from_.read_all([&](const record& row) -> result<void> {
    tell_(what, found.created + found.updated + found.unchanged);
    auto operations = to_.operations_for(row);
    if (!operations) return operations.error();
    const auto* embedding = std::get_if<put_embedding_operation>(&operations->back());
    const auto wanted = hashed(std::get<put_operation>(operations->front()).key, row.json,
                               embedding != nullptr ? embedding->vectors.view() : "");
    const auto place = place_of(wanted);
    const bool is_stored = place && stored_[*place].content == wanted.content;
    if (place) has_row_[*place] = true;
    ++(is_stored ? found.unchanged : place ? found.updated : found.created);
    return writes && !is_stored ? to_.put(*std::move(operations)) : result<void>{};
  });
  if (!read) return read.error();
  found.deleted = static_cast<std::uint64_t>(std::ranges::count(has_row_, false));
  return found;
}

result<differences> comparison::count() {
  stored_.clear();
  const auto read = to_.each_stored(false, [&](const key_value& one, std::string_view vectors) {
    tell_("reading the collection", stored_.size());
    stored_.push_back(hashed(one.key, one.type == media_type::json ? one.value.view() : "", vectors));
    return result<void>{};
  });
  if (!read) return read.error();
  std::ranges::sort(stored_, {}, &stored_record::key);
  return stored_.empty() ? differences{} : pass_over_rows(false);
}

result<differences> comparison::repair(const guard& allows) {
  auto found = count();
  if (!found) return found;
  if (auto allowed = allows(*found); !allowed) return allowed.error();
  if (stored_.empty() || found->created + found->updated > 0) found = pass_over_rows(true);
  if (!found || found->deleted == 0) return found;
  if (auto allowed = allows(*found); !allowed) return allowed.error();
  std::uint64_t seen = 0;
  const auto erased = to_.each_stored(true, [&](const key_value& one, std::string_view) {
    tell_("deleting", ++seen);
    const auto place = place_of(hashed(one.key, {}, {}));
    return place && !has_row_[*place] ? to_.erase(one.key) : result<void>{};
  });
  if (!erased) return erased.error();
  return found;
}

} // namespace troupe::follow
