# All targets are created by these functions, so that warnings and include directories are the same
# everywhere.

add_library(troupe_warnings INTERFACE)
target_compile_options(troupe_warnings INTERFACE -Wall -Wextra -Wpedantic -Werror -Wnon-virtual-dtor -Woverloaded-virtual
                                                 -Wimplicit-fallthrough)
# g++ 12 emits false warnings when a variant or optional is moved in inlined code (GCC bugs 80635, 105562).
# ccache supports gcc's precompiled headers only with -fpch-preprocess, which clang does not have.
target_compile_options(troupe_warnings INTERFACE $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized -fpch-preprocess>)
# A unity build includes the source files, so g++ takes what they define for the content of headers.
target_compile_options(troupe_warnings INTERFACE $<$<AND:$<CXX_COMPILER_ID:GNU>,$<BOOL:${CMAKE_UNITY_BUILD}>>:-Wno-subobject-linkage>)
# clang 14 does not notice that a generic lambda uses `this` to call a member.
target_compile_options(troupe_warnings INTERFACE $<$<CXX_COMPILER_ID:Clang>:-Wno-unused-lambda-capture>)

# troupe_library(<name> [FOLDERS ...] [SOURCES ...] LINKS ...): a static library named troupe_<name>, built
# from all .cpp files in the folders and from the listed sources. Without either it is header-only. New files
# in a folder are found automatically.
function(troupe_library name)
  cmake_parse_arguments(arg "" "" "FOLDERS;SOURCES;LINKS" ${ARGN})
  foreach(folder ${arg_FOLDERS})
    file(GLOB found CONFIGURE_DEPENDS ${folder}/*.cpp)
    list(APPEND arg_SOURCES ${found})
  endforeach()
  if(arg_SOURCES)
    add_library(troupe_${name} STATIC ${arg_SOURCES})
    target_link_libraries(troupe_${name} PUBLIC ${arg_LINKS} PRIVATE troupe_warnings)
    target_include_directories(troupe_${name} PUBLIC ${PROJECT_SOURCE_DIR})
  else()
    add_library(troupe_${name} INTERFACE)
    target_link_libraries(troupe_${name} INTERFACE ${arg_LINKS})
    target_include_directories(troupe_${name} INTERFACE ${PROJECT_SOURCE_DIR})
  endif()
  add_library(troupe::${name} ALIAS troupe_${name})
endfunction()

# troupe_program(<name> SOURCES ... LINKS ...): an executable under <build>/bin.
function(troupe_program name)
  cmake_parse_arguments(arg "" "" "SOURCES;LINKS" ${ARGN})
  add_executable(${name} ${arg_SOURCES})
  target_link_libraries(${name} PRIVATE ${arg_LINKS} troupe_warnings)
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
endfunction()

# The test programs that start threads, which also have the label "threads". In all others the thread sanitizer can find
# nothing: the pure folders start none.
add_custom_target(threaded_tests)

# troupe_test(<name> SOURCES ... LINKS ...): a GoogleTest program under <build>/tests, registered in CTest as
# one test of that name. The environment variable TROUPE_SOURCE_DIR is the path of the checkout; ENVIRONMENT
# adds further variables.
function(troupe_test name)
  cmake_parse_arguments(arg "" "TIMEOUT" "SOURCES;LINKS;ARGS;ENVIRONMENT" ${ARGN})
  if(NOT arg_TIMEOUT)
    set(arg_TIMEOUT 120)
  endif()
  add_executable(${name} ${arg_SOURCES})
  target_link_libraries(${name} PRIVATE ${arg_LINKS} troupe_warnings GTest::gtest GTest::gmock GTest::gtest_main)
  set_target_properties(${name} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/tests)
  add_test(NAME ${name} COMMAND ${name} ${arg_ARGS})
  set_tests_properties(${name} PROPERTIES TIMEOUT ${arg_TIMEOUT} ENVIRONMENT
    "TROUPE_SOURCE_DIR=${PROJECT_SOURCE_DIR};${arg_ENVIRONMENT}")
  foreach(source ${arg_SOURCES})
    file(STRINGS ${source} threads REGEX "^#include <(thread|future|pthread.h)>")
    if(threads)
      set_tests_properties(${name} PROPERTIES LABELS threads)
      add_dependencies(threaded_tests ${name})
    endif()
  endforeach()
endfunction()
