# Counts say something about the optimised build only.
if(TROUPE_SANITIZE OR TROUPE_PURE_ONLY OR NOT CMAKE_BUILD_TYPE STREQUAL Release)
  return()
endif()
find_package(Python3 REQUIRED COMPONENTS Interpreter)

add_executable(instructions_of operations.cpp replicas.cpp)
# What the counts depend on. Boost, Abseil, ICU and Snowball come with the same Debian release as the C library, which the program names.
string(STRIP "${CMAKE_CXX_FLAGS} ${CMAKE_CXX_FLAGS_RELEASE}" flags)
set(built_with "${CMAKE_CXX_COMPILER_ID} ${CMAKE_CXX_COMPILER_VERSION} ${flags}, ${CMAKE_SYSTEM_PROCESSOR}")
if(TROUPE_MOLD)
  string(APPEND built_with ", mold")
endif()
target_compile_definitions(instructions_of PRIVATE "TROUPE_BUILT_WITH=\"${built_with}\"")
troupe_link_program(instructions_of troupe::raft troupe::search troupe::storage troupe::serving)
set_target_properties(instructions_of PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
add_test(NAME instructions COMMAND ${Python3_EXECUTABLE} -B ${PROJECT_SOURCE_DIR}/tests/instructions --build ${PROJECT_BINARY_DIR})
set_tests_properties(instructions PROPERTIES TIMEOUT 300 SKIP_RETURN_CODE 77)
