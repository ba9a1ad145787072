troupe_library(values FOLDERS . PRECOMPILED values LINKS troupe::command absl::btree absl::flat_hash_map ${ROCKSDB_LIBRARY})
