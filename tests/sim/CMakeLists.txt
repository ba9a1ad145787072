# Whole clusters of real actors, deterministic: docs/internals/testing.md.
file(GLOB sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.cpp)
list(REMOVE_ITEM sources main.cpp)
troupe_unit(options options) # Only this one has a path in it, so another checkout finds the rest in the compiler cache.
troupe_library(simulation SOURCES ${sources} ../long/nemesis/caf_transactions.cpp PRECOMPILED caf
  LINKS troupe::node_data troupe::checkers tomlplusplus::tomlplusplus)
target_compile_definitions(troupe_simulation PRIVATE TROUPE_SCENARIOS="${CMAKE_CURRENT_SOURCE_DIR}")

function(simulation_program name)
  troupe_program(${name} SOURCES ${ARGN} PRECOMPILED caf LINKS troupe::simulation)
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests UNITY_BUILD OFF)
endfunction()

simulation_program(cluster_simulation main.cpp)
# The budget is suite.hpp's.
troupe_add_test(cluster_simulation extended cluster_simulation --budget)
troupe_add_test(cluster_simulation_is_deterministic extended cluster_simulation --seeds 8 --twice)

# The sources that know of deliberate bugs are compiled once more, with the bugs. Their functions replace those of the
# libraries in this one program, because the linker keeps the first definition.
set(units)
foreach(folder base raft storage backup actors node tests/sim)
  file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE ${PROJECT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/${folder}/*.cpp)
  set(text "#define TROUPE_DELIBERATE_BUGS\n")
  foreach(source ${sources})
    file(STRINGS ${PROJECT_SOURCE_DIR}/${source} knows_bugs REGEX "^#include \"base/deliberate_bug.hpp\"" LIMIT_COUNT 1)
    if(knows_bugs)
      string(APPEND text "#include \"${source}\"\n")
    endif()
  endforeach()
  file(CONFIGURE OUTPUT with_bugs/${folder}.cpp CONTENT "${text}")
  list(APPEND units ${CMAKE_CURRENT_BINARY_DIR}/with_bugs/${folder}.cpp)
endforeach()
simulation_program(cluster_simulation_with_bugs ${units})
target_link_options(cluster_simulation_with_bugs PRIVATE LINKER:--allow-multiple-definition)
set_target_properties(cluster_simulation_with_bugs PROPERTIES EXCLUDE_FROM_ALL ON)
