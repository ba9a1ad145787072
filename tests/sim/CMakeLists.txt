# Whole clusters of real actors, deterministic: docs/internals/testing.md.
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
add_executable(cluster_simulation ${sources} ../long/nemesis/caf_transactions.cpp)
troupe_link_program(cluster_simulation troupe::node_data troupe::checkers tomlplusplus::tomlplusplus)
target_compile_definitions(cluster_simulation PRIVATE TROUPE_SCENARIOS="${CMAKE_CURRENT_SOURCE_DIR}")
set_target_properties(cluster_simulation PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
troupe_merge(cluster_simulation)
troupe_precompile(cluster_simulation caf)
# The budget is suite.hpp's.
add_test(NAME cluster_simulation COMMAND cluster_simulation --budget)
set_tests_properties(cluster_simulation PROPERTIES TIMEOUT 900)
add_test(NAME cluster_simulation_is_deterministic COMMAND cluster_simulation --seeds 8 --twice)
set_tests_properties(cluster_simulation_is_deterministic PROPERTIES TIMEOUT 300)
