troupe_library(storage FOLDERS folder log snapshots state state/operations PRECOMPILED values
  LINKS troupe::base troupe::command absl::btree ${XXHASH_LIBRARY})
# Release builds keep assert() alive; absl's ordered containers would then check every comparison in both directions.
if(CMAKE_BUILD_TYPE STREQUAL Release)
  set_source_files_properties(state/embedding_table.cpp state/idempotency_table.cpp state/key_space.cpp
    state/key_counts.cpp state/range_count.cpp PROPERTIES COMPILE_DEFINITIONS NDEBUG SKIP_PRECOMPILE_HEADERS ON)
endif()
