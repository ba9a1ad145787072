troupe_unit(keys HOT state/change_feed state/key_* state/proposal_table state/range_* state/session_table)
troupe_unit(apply HOT state/*_transaction state/operations/* state/state_machine state/state_machine_apply state/work
  log/frame log/segment_writer log/wal log/wal_map)
troupe_unit(tables state/*)
troupe_library(storage FOLDERS folder log snapshots state state/operations PRECOMPILED values
  LINKS troupe::base troupe::command absl::btree ${XXHASH_LIBRARY})
