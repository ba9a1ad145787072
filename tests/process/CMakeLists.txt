# The tests of this folder are pytest's (tests/run starts them); what they preload into the servers is built here.
add_subdirectory(${PROJECT_SOURCE_DIR}/tests/preload ${PROJECT_BINARY_DIR}/tests/preload)

# What most tests of real processes run. tests/run builds this first, and the rest beside them.
add_custom_target(for_first_tests)
add_dependencies(for_first_tests packaged dropunsynced manycores shiftedclock silentnames slowsync)

add_custom_target(for_process_tests)
add_dependencies(for_process_tests for_first_tests check_history client_live client_reader client_writer nemesis_client
  print_search_parameters print_settings)
