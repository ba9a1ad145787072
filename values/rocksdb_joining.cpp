#include "values/rocksdb_joining.hpp"

#include <algorithm>

namespace troupe {

namespace {

constexpr std::size_t joined_tables_min = 4;
constexpr std::size_t joined_tables_max = 64;
/// So many tables on each side of a change are looked at.
constexpr std::ptrdiff_t neighbours_seen = 16;

/// Each erasure rewrites the tables of sizes that it touches, so those stay smaller.
std::uint64_t joined_bytes_max(table_kind kind) {
  return kind == table_kind::values ? 4 << 20 : 512 << 10;
}

/// Returns how many of the first tables to join, or 0. None of them may have more than half of their bytes,
/// so that a value is rewritten only when its table doubles.
std::size_t tables_to_join(std::span<const std::uint64_t> bytes, std::uint64_t bytes_max) {
  std::size_t chosen = 0;
  std::uint64_t sum = 0;
  std::uint64_t largest = 0;
  for (std::size_t count = 1; count <= std::min(bytes.size(), joined_tables_max); ++count) {
    sum += bytes[count - 1];
    largest = std::max(largest, bytes[count - 1]);
    if (sum > bytes_max) break;
    if (count >= joined_tables_min && 2 * largest <= sum) chosen = count;
  }
  return chosen;
}

/// The work of a rewrite follows the bytes before compression. A damaged table counts as too large.
std::uint64_t bytes_to_rewrite(const rocksdb_tables& db, table_kind kind, const table_file& table) {
  if (kind == table_kind::sizes || table.bytes > joined_bytes_max(kind)) return table.bytes;
  std::uint64_t bytes = 0;
  const auto counted = db.scan(table_kind::sizes, table.numbers, [&](auto, const rocksdb::Slice& size) {
    bytes += number_of_key(size);
    return bytes <= joined_bytes_max(kind);
  });
  return counted ? std::max(bytes, table.bytes) : joined_bytes_max(kind) + 1;
}

result<void> join_tables_of(rocksdb_tables& db, table_kind kind, number_range changed) {
  const auto all = db.tables(kind);
  const auto first = std::ranges::find_if(all, [&](auto& one) { return one.numbers.last >= changed.first; });
  const auto end = std::ranges::find_if(all, [&](auto& one) { return one.numbers.first > changed.last; });
  const std::span tables{first - std::min(neighbours_seen, first - all.begin()),
                         end + std::min(neighbours_seen, all.end() - end)};
  std::vector<std::uint64_t> bytes;
  for (const auto& table : tables)
    bytes.push_back(table.bytes);
  const auto choose = [&](std::size_t from) {
    return tables_to_join(std::span{bytes}.subspan(from), joined_bytes_max(kind));
  };
  std::size_t measured = 0;
  for (std::size_t next = 0; next < tables.size(); ++next) {
    // The sizes of the files rule out most tables, without reading anything.
    for (measured = std::max(measured, next); measured < next + choose(next); ++measured)
      bytes[measured] = bytes_to_rewrite(db, kind, tables[measured]);
    const auto count = choose(next);
    if (count == 0) continue;
    auto joined = db.rewrite(kind, tables.subspan(next, count), {});
    if (joined) next += count - 1;
    if (joined || joined.error().code == errc::corrupt) continue;
    return joined.error().code == errc::disk_full ? result<void>{} : joined;
  }
  return {};
}

} // namespace

result<void> join_small_tables(rocksdb_tables& db, number_range changed) {
  if (db.has_overlays()) return {};
  if (auto joined = join_tables_of(db, table_kind::values, changed); !joined) return joined;
  return join_tables_of(db, table_kind::sizes, changed);
}

} // namespace troupe
