#pragma once

// Joining RocksDB's small tables. Each snapshot adds tables, however little was written, and an erasure may
// leave one value in a table. Without this, the number of files would follow the history of the store.

#include "values/rocksdb_tables.hpp"

namespace troupe {

/// Joins the small tables in and beside this range. Tables that meet damage or a full disk stay as they are,
/// which is no error.
result<void> join_small_tables(rocksdb_tables& db, number_range changed = {});

} // namespace troupe
