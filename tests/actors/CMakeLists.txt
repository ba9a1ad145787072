# Three programs, because CAF's headers are heavy: one actor at a time, those that search, and whole nodes.
troupe_test(actors_test
  SOURCES access_gate_test.cpp backup_test.cpp client_endpoint_test.cpp commit_timer_test.cpp copied_folder_test.cpp disk_stall_test.cpp helpers_test.cpp joining_test.cpp key_expiry_test.cpp leader_transfers_test.cpp lease_clock_test.cpp link_manager_test.cpp log_reader_test.cpp
          member_changes_test.cpp memory_policy_test.cpp missing_link_test.cpp peer_identity_test.cpp peer_link_dial_test.cpp peer_link_test.cpp raft_reads_test.cpp raft_writes_test.cpp snapshot_policy_test.cpp
          snapshotter_test.cpp storage_test.cpp supervisor_test.cpp ticker_test.cpp wal_writer_test.cpp watch_hub_test.cpp watch_table_test.cpp
  LINKS troupe::actors)
target_precompile_headers(actors_test PRIVATE <caf/all.hpp> <gtest/gtest.h>)

troupe_test(actors_search_test
  SOURCES embed_worker_test.cpp embedder_test.cpp indexer_test.cpp kept_results_test.cpp pending_searches_test.cpp
  LINKS troupe::actors)
target_precompile_headers(actors_search_test REUSE_FROM actors_test)

troupe_test(actors_node_test SOURCES cluster_test.cpp lost_log_test.cpp members_test.cpp node_test.cpp resource_limit_test.cpp search_cluster_test.cpp upgrade_test.cpp write_path_test.cpp LINKS troupe::node_data TIMEOUT 240)
target_precompile_headers(actors_node_test REUSE_FROM actors_test)
