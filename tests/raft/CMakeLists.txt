add_executable(raft_simulation
  simulation/checker.cpp simulation/raft_coverage.cpp simulation/disk.cpp simulation/main.cpp simulation/raft_network.cpp
  simulation/raft_node.cpp simulation/raft_world.cpp)
target_link_libraries(raft_simulation PRIVATE troupe::raft troupe_warnings)
troupe_optimise_less(raft_simulation)
set_target_properties(raft_simulation PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
troupe_add_test(raft_simulation extended raft_simulation --seeds 1000 --seed 1)
# The control: clocks that differ by more than the lease allows for, and the stale read that has to come of it.
# About one history in 400 has one, and the run ends there.
troupe_add_test(raft_simulation_control extended raft_simulation --seeds 10000 --seed 1 --slowest-clock 100)

troupe_test(raft_test SOURCES *_test.cpp SUPPORT raft_stage.cpp LINKS troupe::raft)
