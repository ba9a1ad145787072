troupe_test(client_progress_test SOURCES progress_meter_test.cpp
  SUPPORT ${PROJECT_SOURCE_DIR}/client/cli/progress_meter.cpp LINKS troupe::files)
troupe_test(client_follow_test SOURCES follow_*_test.cpp LINKS troupe::follow)
troupe_test(client_test SOURCES *_test.cpp EXCEPT live_test.cpp LINKS troupe::client troupe::command_line troupe::storage WITH_CAF)

# Needs real nodes: test_live.py runs it.
add_executable(client_live live_test.cpp)
target_link_libraries(client_live PRIVATE troupe::client troupe_warnings GTest::gtest_main)
troupe_test_tool(client_live)
troupe_precompile(client_live caf_tests)

foreach(program reader writer)
  add_executable(client_${program} ${program}.cpp)
  target_link_libraries(client_${program} PRIVATE troupe::client troupe_warnings)
  troupe_test_tool(client_${program})
  troupe_precompile(client_${program} caf_tests)
endforeach()
add_dependencies(quick_tests client_live client_writer)
