# tests/long/nemesis/run starts real nodes; the client of its threads that speak CAF is built here.
add_executable(nemesis_client caf_client.cpp caf_transactions.cpp)
target_link_libraries(nemesis_client PRIVATE troupe::client troupe::checkers troupe_warnings)
troupe_test_tool(nemesis_client)
troupe_precompile(nemesis_client values_tests)
