#include "values/rocksdb_erasure.hpp"

#include <algorithm>

namespace troupe {

namespace {

/// After these failures the files are as they were.
bool concerns_one_table(const error& why) {
  return why.code == errc::disk_full || why.code == errc::corrupt;
}

/// What an erasure leaves of one table of values.
struct table_share {
  table_file table;
  std::uint64_t kept_bytes = 0; ///< These bytes, and the next, are counted before compression.
  std::uint64_t erased_bytes = 0;

  /// Estimates the size of the rewritten table.
  std::uint64_t space_needed() const {
    constexpr std::uint64_t metadata_bytes = 8 << 10;
    const auto share = static_cast<double>(kept_bytes) / static_cast<double>(kept_bytes + erased_bytes);
    return static_cast<std::uint64_t>(share * static_cast<double>(table.bytes)) + metadata_bytes;
  }
};

/// Removes some numbers, which ascend. The values go before their sizes, because a start finds garbage only
/// by its size.
class table_erasure {
public:
  table_erasure(rocksdb_tables& db, std::span<const std::uint64_t> numbers) : db_(db), numbers_(numbers) {}

  result<void> run() {
    const number_range range{numbers_.front(), numbers_.back()};
    auto shares = remove_unneeded(range);
    if (shares && db_.has_overlays()) {
      if (auto merged = merge_overlays_in(table_kind::values, range); !merged) return merged;
      shares = remove_unneeded(range);
    }
    if (!shares) return shares.error();
    if (auto done = rewrite_values(*std::move(shares)); !done) return done;
    if (auto done = rewrite_sizes(range); !done) return done;
    return first_failure_;
  }

  /// Removes the tables of values of which nothing is left, without reading them. Returns the others, but for
  /// the overlays.
  result<std::vector<table_share>> remove_unneeded(number_range range) {
    std::vector<table_share> needed;
    std::vector<table_file> unneeded;
    for (auto& table : db_.tables(table_kind::values, range)) {
      if (table.is_overlay) continue;
      table_share share{table};
      const auto counted = db_.scan(table_kind::sizes, table.numbers, [&](auto number, const auto& size) {
        (is_erased(number) ? share.erased_bytes : share.kept_bytes) += number_of_key(size);
        return true;
      });
      if (!counted) return counted.error();
      if (share.kept_bytes == 0)
        unneeded.push_back(std::move(table));
      else
        needed.push_back(std::move(share));
    }
    if (auto removed = db_.remove(table_kind::values, unneeded); !removed) return removed.error();
    return needed;
  }

  /// Merges the overlays, from the oldest on, until none overlaps the range.
  result<void> merge_overlays_in(table_kind kind, number_range range) {
    for (;;) {
      const auto all = db_.has_overlays() ? db_.tables(kind) : std::vector<table_file>{};
      if (std::ranges::none_of(all, [&](auto& one) { return one.is_overlay && one.numbers.overlaps(range); }))
        return {};
      const auto erased = kind == table_kind::values ? numbers_ : std::span<const std::uint64_t>{};
      auto merged = db_.rewrite(kind, std::span{all}.first(1), erased);
      if (!merged && merged.error().code == errc::corrupt && kind == table_kind::values)
        merged = merge_with_damaged(all.front());
      if (!merged) return merged;
    }
  }

private:
  bool is_erased(std::uint64_t number) const { return std::ranges::binary_search(numbers_, number); }

  /// Joins the tables if there is plenty of space. Otherwise it takes one at a time, beginning with the one
  /// that needs the least, since each frees space for the next.
  result<void> rewrite_values(std::vector<table_share> shares) {
    std::vector<table_file> all;
    std::uint64_t needed = 0;
    for (const auto& share : shares) {
      all.push_back(share.table);
      needed += share.space_needed();
    }
    std::erase_if(shares, [](const table_share& share) { return share.erased_bytes == 0; });
    if (!shares.empty() && all.size() > 1 && needed < free_bytes_in(db_.directory()) / 2)
      if (auto joined = db_.rewrite(table_kind::values, all, numbers_);
          joined || !concerns_one_table(joined.error()))
        return joined;
    std::ranges::stable_sort(shares, {}, &table_share::space_needed);
    for (const auto& share : shares) {
      auto done = rewrite_one(share);
      if (done) continue;
      if (!concerns_one_table(done.error()) || !db_.is_writable()) return done;
      left_.push_back(share.table.numbers);
      if (first_failure_) first_failure_ = std::move(done);
    }
    return {};
  }

  result<void> rewrite_one(const table_share& share) {
    if (const auto free = free_bytes_in(db_.directory()); share.space_needed() > free)
      return error{errc::disk_full, db_.directory() + ": erasing values needs " +
                                        std::to_string(share.space_needed() >> 10) + " KiB of space, and " +
                                        std::to_string(free >> 10) + " KiB are free"};
    auto done = db_.rewrite(table_kind::values, {&share.table, 1}, numbers_);
    if (done || done.error().code != errc::corrupt) return done;
    if (auto replaced = replace_damaged(share.table); !replaced) return replaced;
    return merge_overlays_in(table_kind::values, share.table.numbers);
  }

  /// RocksDB rewrites a table only if it can read all of it. This reads just the values that stay, and puts
  /// them into an overlay. It fails if one of them is damaged, and then leaves the table as it is.
  result<void> replace_damaged(const table_file& table) {
    std::vector<numbered_value> kept;
    result<void> read;
    auto done = db_.scan(table_kind::sizes, table.numbers, [&](std::uint64_t number, const auto&) {
      if (is_erased(number)) return true;
      const auto found = db_.find(number);
      if (!found) read = found.error();
      if (found && *found) kept.emplace_back(number, **found);
      return found.has_value();
    });
    if (done) done = read;
    if (done && !kept.empty()) done = db_.add(kept, false);
    return done ? db_.remove(table_kind::values, {&table, 1}) : done;
  }

  result<void> merge_with_damaged(const table_file& overlay) {
    for (const auto& below : db_.tables(table_kind::values, overlay.numbers)) {
      if (below.is_overlay) continue;
      if (auto replaced = replace_damaged(below); !replaced) return replaced;
    }
    return db_.rewrite(table_kind::values, {&overlay, 1}, numbers_);
  }

  result<void> rewrite_sizes(number_range range) {
    std::vector<std::uint64_t> gone;
    std::ranges::copy_if(numbers_, std::back_inserter(gone), [&](std::uint64_t number) {
      return std::ranges::none_of(left_, [&](const number_range& one) { return one.contains(number); });
    });
    if (gone.empty()) return {};
    if (auto merged = merge_overlays_in(table_kind::sizes, range); !merged) return merged;
    const auto tables = db_.tables(table_kind::sizes, range);
    return tables.empty() ? result<void>{} : db_.rewrite(table_kind::sizes, tables, gone);
  }

  rocksdb_tables& db_;
  std::span<const std::uint64_t> numbers_;
  std::vector<number_range> left_; ///< These tables could not be rewritten, so their sizes stay too.
  result<void> first_failure_;
};

} // namespace

result<void> erase_from(rocksdb_tables& db, std::span<const std::uint64_t> numbers) {
  return numbers.empty() ? result<void>{} : table_erasure{db, numbers}.run();
}

result<void> merge_overlays(rocksdb_tables& db) {
  if (!db.has_overlays()) return {};
  const auto ends_all = [&](const auto& step) {
    return !step && (!concerns_one_table(step.error()) || !db.is_writable());
  };
  table_erasure erasure{db, {}};
  // This needs no space, and may free enough for the merges.
  for (const auto& table : db.tables(table_kind::values))
    if (table.is_overlay)
      if (const auto removed = erasure.remove_unneeded(table.numbers); ends_all(removed))
        return removed.error();
  for (const auto kind : {table_kind::values, table_kind::sizes})
    if (auto merged = erasure.merge_overlays_in(kind, {}); ends_all(merged)) return merged;
  return {};
}

} // namespace troupe
