#pragma once

// Erasing values from RocksDB's tables, in steps that get by with little free space and with damaged garbage.

#include "values/rocksdb_tables.hpp"

namespace troupe {

/// Does what value_store::erase() promises. A table that cannot be rewritten does not hold up the others.
result<void> erase_from(rocksdb_tables& db, std::span<const std::uint64_t> numbers);

/// Merges the overlays with the tables below them, which frees the values that they hide. Overlays come from
/// version 0.5.0, which erased by writing deletions, and from an interrupted erasure. One that meets damage
/// or a full disk stays, and is no error, since reads see through it.
result<void> merge_overlays(rocksdb_tables& db);

} // namespace troupe
