# GoogleTest programs.

# The tests that start threads. In all others the thread sanitizer can find nothing: the pure directories start none.
add_custom_target(threaded_tests)
# What tests/run builds without --all. The tests of other programs have the label "extended".
add_custom_target(quick_tests)

# troupe_test(<name> SOURCES <patterns> [EXCEPT <files>] [SUPPORT <files>] LINKS ... [WITH_CAF] [LABEL <label>]):
# a program under <build>/tests, registered in CTest as one test of that name. A file belongs to the first call whose
# patterns match it. SUPPORT names sources without tests. The environment variable TROUPE_SOURCE_DIR is the path of the
# checkout. The label "deadlines" is for tests that wait for sockets or threads, and the default WITH_CAF.
#
# With TROUPE_TEST_PER_FILE each file is a program instead: tests/net/openapi_test.cpp is net_openapi_test.
function(troupe_test name)
  cmake_parse_arguments(arg "WITH_CAF" "LABEL" "SOURCES;EXCEPT;SUPPORT;LINKS" ${ARGN})
  file(GLOB sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${arg_SOURCES})
  get_directory_property(taken TROUPE_TEST_SOURCES)
  list(REMOVE_ITEM sources ${taken} ${arg_EXCEPT})
  set_property(DIRECTORY APPEND PROPERTY TROUPE_TEST_SOURCES ${sources})
  if(TROUPE_SANITIZE STREQUAL thread)
    troupe_keep_threaded(sources)
  endif()
  if(NOT sources)
    return()
  endif()

  set(headers values_tests)
  if(arg_WITH_CAF)
    set(headers caf_tests)
    list(APPEND arg_LABEL deadlines)
  endif()
  if(NOT TROUPE_TEST_PER_FILE)
    troupe_test_program(${name} "${arg_SUPPORT};${sources}" "${arg_LINKS}" ${headers} "${arg_LABEL}")
    return()
  endif()
  if(arg_SUPPORT)
    troupe_library(${name}_support SOURCES ${arg_SUPPORT} LINKS ${arg_LINKS} GTest::gtest)
    list(APPEND arg_LINKS troupe::${name}_support)
  endif()
  cmake_path(GET CMAKE_CURRENT_SOURCE_DIR FILENAME directory)
  foreach(source ${sources})
    cmake_path(GET source STEM stem)
    troupe_test_program(${directory}_${stem} ${source} "${arg_LINKS}" ${headers} "${arg_LABEL}")
  endforeach()
endfunction()

function(troupe_keep_threaded list)
  set(threaded)
  foreach(source ${${list}})
    file(STRINGS ${source} threads REGEX "^#include <(thread|future|pthread.h)>")
    if(threads)
      list(APPEND threaded ${source})
    endif()
  endforeach()
  set(${list} ${threaded} PARENT_SCOPE)
endfunction()

function(troupe_test_program name sources links headers label)
  add_executable(${name} ${sources})
  target_link_libraries(${name} PRIVATE ${links} GTest::gtest GTest::gmock GTest::gtest_main troupe_warnings)
  troupe_test_tool(${name})
  troupe_precompile(${name} ${headers})
  troupe_merge(${name} 64) # bounds the compiler's memory
  add_dependencies(threaded_tests ${name})
  if(NOT label STREQUAL extended)
    add_dependencies(quick_tests ${name})
  endif()
  troupe_add_test(${name} "${label}" ${name})
endfunction()

# troupe_add_test(<name> <label> <command>...): registers a command in CTest. The timeout only ends a test that hangs.
# tests/run gives most of these tests the lowest priority, so they can take many times as long as they do alone.
function(troupe_add_test name label)
  add_test(NAME ${name} COMMAND ${ARGN})
  set_tests_properties(${name} PROPERTIES TIMEOUT 1800 LABELS "${label}" ENVIRONMENT "TROUPE_SOURCE_DIR=${PROJECT_SOURCE_DIR}")
endfunction()

# troupe_test_tool(<target>): puts a program of the tests under <build>/tests, and compiles its own sources without
# optimisation, which would take longer than it saves. The libraries under test stay as the preset builds them.
function(troupe_test_tool target)
  set_target_properties(${target} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
  target_compile_options(${target} PRIVATE -O0)
  target_compile_definitions(${target} PRIVATE ${TROUPE_UNOPTIMISED_CAF})
endfunction()
